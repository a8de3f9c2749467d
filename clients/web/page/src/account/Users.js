// The administrators' list of users: invitations, links, rights and removal.
import { useSignal } from '@preact/signals';
import { useAnswer } from '../dashboard/answers.js';
import { Ago } from '../dashboard/formats.js';
import { Answered, Page } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { Button } from '../parts/Button.js';
import { Dialog, question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Menu } from '../parts/Menu.js';
import { withCode } from '../parts/refusals.js';
import { sentence } from '../parts/sentence.js';
import { attempt, showToast } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { CredentialsDialog, revokeCredentials } from './Credentials.js';
import { RightsDialog } from './RightsDialog.js';
import { roleOf } from './roles.js';
import { PANAL, pathOfUser, session } from './session.js';

/**
 * @typedef {import('./roles.js').Access & { Name: string, Version: { Index: number }, Identity?: object, LoginKeys?: number }} User
 * @typedef {import('./Credentials.js').Credential} Credential
 * @typedef {{ name: string, Url: string, earlier: Credential[] }} Link `earlier`: the user's other links that still work
 */

/** A link from this page is sent to somebody who may not read it at once. */
const LINK_SECONDS = 24 * 3600;
const POLL_MS = 10_000;

/** @param {{ link: Link, onClose: () => void, children: unknown }} properties */
function LinkDialog({ link, onClose, children }) {
    async function copy() {
        await navigator.clipboard.writeText(link.Url);
        showToast(say('account.copied'), 'good');
    }
    const earlier = useSignal(link.earlier);
    const revokeEarlier = () => revokeCredentials(link.name, earlier.value).then(() => (earlier.value = []));
    const title = say('account.linkFor', { name: link.name });
    return html`<${Dialog} title=${title} onClose=${onClose}>
        <p class="soft">${say('account.linkHow', { name: link.name })}</p>
        <input class="input mono" readonly aria-label=${title} value=${link.Url} onFocus=${(/** @type {any} */ event) => event.currentTarget.select()} />
        ${earlier.value.length > 0 &&
        html`<div class="notice warn earlier-links">
            <p>${say('account.earlierLinks', { count: earlier.value.length })}</p>
            <${Button} label=${say('account.revokeEarlier')} onClick=${() => attempt(revokeEarlier)} />
        </div>`}
        ${children}
        <footer>
            <${Button} label=${say('picture.close')} onClick=${onClose} />
            <${Button} kind="main" icon="copy" label=${say('account.copy')} onClick=${() => attempt(copy)} />
        </footer>
    <//>`;
}

/** @param {User} user */
function describeStacks({ Rights: { Admin, Deploy = [], View = [] } }) {
    const viewed = View.filter((stack) => !Deploy.includes(stack)).map((stack) => (Deploy.length ? say('account.onlyViews', { stack }) : stack));
    return Admin ? say('account.all') : [...Deploy, ...viewed].join(', ');
}

/** @param {import('./RightsDialog.js').Warning} warning */
const renderWarning = ({ text, isTranslated }) => (isTranslated ? html`<p>${withCode(text)}</p>` : sentence(text));

/** Says how a user gets in. @param {User} user */
function describeAccess({ Identity, Key, LoginKeys }) {
    const ways = [say(Identity ? 'account.access.provider' : 'account.access.browser'), Key.Fingerprint && say('account.access.key'), LoginKeys && say('account.access.login', { count: LoginKeys })];
    return ways.filter(Boolean).join(', ');
}

/** @param {User} user */
function renderExpiry({ Key: { ExpiresAt } }) {
    if (!ExpiresAt) return say('account.never');
    return Date.parse(ExpiresAt) < Date.now() ? html`<span class="mark bad">${say('account.expired')}</span>` : html`<${Ago} at=${ExpiresAt} />`;
}

/** Renders the users. @param {{ cluster: import('../dashboard/Dashboard.js').Cluster }} properties */
export function Users({ cluster }) {
    const users = useAnswer(PANAL + '/users', [], POLL_MS);
    const form = useSignal(/** @type {{ user?: User } | null} */ (null));
    const link = useSignal(/** @type {Link | null} */ (null));
    const inspected = useSignal(/** @type {User | null} */ (null));
    /** @param {string} name */
    async function createLink(name) {
        const earlier = (await ask('GET', pathOfUser(name) + '/credentials')).filter((/** @type {Credential} */ { Type }) => Type === 'link');
        const { Url } = await ask('POST', `${pathOfUser(name)}/link?expires=${LINK_SECONDS}`);
        saved.value = { ...saved.value, lacksLink: saved.value.lacksLink && saved.value.name !== name };
        return (link.value = { name, Url, earlier });
    }
    const saved = useSignal(/** @type {{ name: string, warnings: import('./RightsDialog.js').Warning[], lacksLink?: boolean }} */ ({ name: '', warnings: [] }));
    const renderWarnings = () => saved.value.warnings.length > 0 && html`<div class="notice warn anywhere" role="alert">${saved.value.warnings.map(renderWarning)}</div>`;
    /** @param {string} name @param {import('./RightsDialog.js').Warning[]} warnings */
    async function onSaved(name, warnings) {
        const isNew = !form.value?.user;
        saved.value = { name, warnings };
        form.value = null;
        users.again();
        const lacksLink = isNew && !(await attempt(() => createLink(name)));
        if (lacksLink) saved.value = { name, warnings, lacksLink };
    }
    /** @param {string} name @param {'revoke' | 'remove'} verb @param {() => Promise<unknown>} request */
    async function confirmAndSend(name, verb, request) {
        const details = name === session.value?.User && html`<p class="notice warn">${say('account.isYou')}</p>`;
        if (!(await question({ title: say(`account.${verb}User`, { name }), text: say(`account.${verb}UserWhat`), details, action: say('account.' + verb), danger: true }))) return;
        await attempt(() => request().then(() => showToast(say(`account.${verb}Done`, { name }), 'good')));
        users.again();
    }
    /** The provider decides how its users sign in, and their rights. @param {User} user */
    const listActions = (user) => [
        { label: say('account.newLink'), icon: 'link', disabled: Boolean(user.Identity), onSelect: () => attempt(() => createLink(user.Name)) },
        { label: say('account.changeRights'), icon: 'wrench', disabled: Boolean(user.Identity), onSelect: () => (form.value = { user }) },
        { label: say('account.credentials'), icon: 'lock', onSelect: () => (inspected.value = user) },
        { label: say('account.revokeAll'), icon: 'power', onSelect: () => confirmAndSend(user.Name, 'revoke', () => ask('POST', pathOfUser(user.Name) + '/revoke?all=1')) },
        { label: say('account.remove') + '…', icon: 'bin', danger: true, onSelect: () => confirmAndSend(user.Name, 'remove', () => ask('DELETE', pathOfUser(user.Name))) },
    ];
    /** @type {import('../dashboard/Table.js').Column<User>[]} */
    const columns = [
        { label: say('account.name'), value: (user) => user.Name, cell: (user) => html`<b class="anywhere">${user.Name}</b>` },
        { label: say('account.role'), value: (user) => say('account.role.' + roleOf(user.Rights)), cell: (user) => html`${say('account.role.' + roleOf(user.Rights))}<span class="narrow soft anywhere">${describeStacks(user)}</span>` },
        { label: say('dashboard.section.stacks'), isMinor: true, value: describeStacks, cell: (user) => html`<span class="anywhere">${describeStacks(user)}</span>` },
        { label: say('account.access'), isMinor: true, value: describeAccess },
        { label: say('account.expires'), isMinor: true, value: (user) => user.Key.ExpiresAt ?? '', cell: renderExpiry },
        { label: '', isNumber: true, cell: (user) => html`<span class="row-actions"><${Menu} icon="more" bare small kind="quiet" label=${say('account.actionsFor', { name: user.Name })} items=${listActions(user)} /></span>` },
    ];
    const stacks = [...new Set([...cluster.picture.services.values()].map((service) => service.stack))].filter(Boolean).sort();
    const title = say('dashboard.section.users');
    return html`<${Page} title=${title} actions=${html`<${Button} kind="main" icon="add" label=${say('account.invite')} onClick=${() => (form.value = {})} />`}>
        ${saved.value.lacksLink && html`<p class="notice warn" role="alert">${say('account.createdWithoutLink', { name: saved.value.name })}</p>`}
        ${!link.value && renderWarnings()}
        <${Answered} answer=${users}>${(/** @type {User[]} */ rows) => html`<${Table} label=${title} rows=${rows} columns=${columns} keyOf=${(/** @type {User} */ user) => user.Name} empty=${say('account.noUsers')} />`}<//>
        ${form.value && html`<${RightsDialog} user=${form.value.user} stacks=${stacks} onSaved=${onSaved} onClose=${() => ((form.value = null), users.again())} />`}
        ${inspected.value && html`<${CredentialsDialog} user=${inspected.value} onClose=${() => ((inspected.value = null), users.again())} />`}
        ${link.value && html`<${LinkDialog} link=${link.value} onClose=${() => (link.value = null)}>${link.value.name === saved.value.name && renderWarnings()}<//>`}
    <//>`;
}
