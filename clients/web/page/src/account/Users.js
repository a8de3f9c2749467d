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
import { sentence } from '../parts/sentence.js';
import { attempt, showToast } from '../parts/toasts.js';
import { isVersionConflict } from '../picture/engine.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { applyForm, DEFAULT_RIGHTS, roleOf } from './roles.js';
import { PANAL, session } from './session.js';
import { useAction } from './Ways.js';

/**
 * @typedef {{ Name: string, Version: { Index: number }, Rights: import('./roles.js').UserRights, Identity?: object, Key: { Fingerprint?: string, ExpiresAt?: string } }} User
 * @typedef {{ name: string, Url: string, ExpiresAt: string }} Link
 */

/** A link from this page is sent to somebody who may not read it at once. */
const LINK_SECONDS = 24 * 3600;
const POLL_MS = 10_000;

const pathOf = (/** @type {string} */ name) => `${PANAL}/users/${encodeURIComponent(name)}`;

/** @param {{ name: string, values?: string[], hint: string, required?: boolean, pattern?: string }} properties */
function Field({ name, values, hint, ...rules }) {
    return html`<label class="field">
        <span>${say('account.' + name)}</span>
        <input class="input" name=${name} defaultValue=${values?.join(', ')} autocomplete="off" autocapitalize="none" ...${rules} />
        <small class="soft">${hint}</small>
    </label>`;
}

/**
 * Renders the form that creates a user, or changes a user's rights.
 *
 * @param {{ user?: User, stacks: string[], onSaved: (name: string, warnings: string[]) => void, onClose: () => void }} properties
 */
function RightsDialog({ user, stacks, onSaved, onClose }) {
    const rights = user?.Rights ?? DEFAULT_RIGHTS;
    const role = useSignal(roleOf(rights));
    const action = useAction();
    /** @param {FormData} form */
    async function save(form) {
        const name = user?.Name ?? String(form.get('name'));
        const changed = applyForm(rights, form);
        const named = [...changed.Deploy, ...changed.View];
        if (!changed.Admin && !named.length) throw new Error(say('account.noStackNamed'));
        const isDemotion = rights.Admin && !changed.Admin && name === session.value?.User;
        if (isDemotion && !(await question({ title: say('account.demoteSelf'), text: say('account.demoteSelfWhat'), action: say('account.save'), danger: true }))) return;
        const response = await ask('POST', pathOf(name) + (user ? '/update?version=' + user.Version.Index : '/create'), { Rights: changed, Key: user?.Key }).catch((failure) => {
            throw isVersionConflict(failure) ? new Error(say('account.changedMeanwhile', { name })) : failure;
        });
        const unknown = named.filter((stack) => !stack.endsWith('*') && !stacks.includes(stack) && ![...(rights.Deploy ?? []), ...(rights.View ?? [])].includes(stack));
        onSaved(name, [...unknown.map((stack) => say('account.noSuchStack', { stack })), ...(response.Warnings ?? [])]);
    }
    const hint = say('account.stacksHint', { stacks: stacks.slice(0, 8).join(', ') || 'shop, blog' });
    return html`<${Dialog} title=${user ? say('account.rightsOf', { name: user.Name }) : say('account.inviteTitle')} onClose=${onClose} onSubmit=${(/** @type {FormData} */ form) => action.run(() => save(form))}>
        ${!user && html`<${Field} name="name" required pattern=${'[a-z0-9][a-z0-9_.\\-]{0,63}'} hint=${say('account.nameHint')} />`}
        <label class="field">
            <span>${say('account.role')}</span>
            <select class="input" name="role" value=${role.value} onChange=${(/** @type {any} */ event) => (role.value = event.currentTarget.value)}>
                ${['viewer', 'deployer', 'admin'].map((key) => html`<option value=${key}>${say('account.role.' + key)}</option>`)}
            </select>
            <small class="soft">${say('account.roleWhat.' + role.value)}</small>
        </label>
        ${role.value === 'deployer' && html`<${Field} key="deploy" name="deploy" required values=${rights.Deploy} hint=${hint} />`}
        ${role.value !== 'admin' && html`<${Field} key="view" name="view" required=${role.value === 'viewer'} values=${rights.View} hint=${hint} />`}
        ${role.value === 'deployer' && html`<${Field} key="names" name="names" values=${rights.Grants?.Names} hint=${say('account.namesHint')} />`}
        ${action.notice}
        <footer>
            <${Button} label=${say('parts.cancel')} onClick=${onClose} />
            <${Button} type="submit" kind="main" busy=${action.isBusy} label=${say(user ? 'account.save' : 'account.createLink')} />
        </footer>
    <//>`;
}

/** @param {{ link: Link, onClose: () => void, children: unknown }} properties */
function LinkDialog({ link, onClose, children }) {
    async function copy() {
        await navigator.clipboard.writeText(link.Url);
        showToast(say('account.copied'), 'good');
    }
    const title = say('account.linkFor', { name: link.name });
    return html`<${Dialog} title=${title} onClose=${onClose}>
        <p class="soft">${say('account.linkHow', { name: link.name })}</p>
        <input class="input mono" readonly aria-label=${title} value=${link.Url} onFocus=${(/** @type {any} */ event) => event.currentTarget.select()} />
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

/** Renders the users. @param {{ cluster: import('../dashboard/Dashboard.js').Cluster }} properties */
export function Users({ cluster }) {
    const users = useAnswer(PANAL + '/users', [], POLL_MS);
    const form = useSignal(/** @type {{ user?: User } | null} */ (null));
    const link = useSignal(/** @type {Link | null} */ (null));
    const createLink = (/** @type {string} */ name) => attempt(async () => (link.value = { name, ...(await ask('POST', `${pathOf(name)}/link?expires=${LINK_SECONDS}`)) }));
    const saved = useSignal({ name: '', warnings: /** @type {string[]} */ ([]) });
    const renderWarnings = () => saved.value.warnings.length > 0 && html`<div class="notice warn anywhere" role="alert">${saved.value.warnings.map(sentence)}</div>`;
    /** @param {string} name @param {string[]} warnings */
    function onSaved(name, warnings) {
        saved.value = { name, warnings };
        if (!form.value?.user) createLink(name);
        form.value = null;
        users.again();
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
        { label: say('account.newLink'), icon: 'link', disabled: Boolean(user.Identity), onSelect: () => createLink(user.Name) },
        { label: say('account.changeRights'), icon: 'wrench', disabled: Boolean(user.Identity), onSelect: () => (form.value = { user }) },
        { label: say('account.revokeAll'), icon: 'power', onSelect: () => confirmAndSend(user.Name, 'revoke', () => ask('POST', pathOf(user.Name) + '/revoke?all=1')) },
        { label: say('account.remove') + '…', icon: 'bin', danger: true, onSelect: () => confirmAndSend(user.Name, 'remove', () => ask('DELETE', pathOf(user.Name))) },
    ];
    /** @type {import('../dashboard/Table.js').Column<User>[]} */
    const columns = [
        { label: say('account.name'), value: (user) => user.Name, cell: (user) => html`<b class="anywhere">${user.Name}</b>` },
        { label: say('account.role'), value: (user) => say('account.role.' + roleOf(user.Rights)) },
        { label: say('dashboard.section.stacks'), value: describeStacks },
        { label: say('account.access'), isMinor: true, value: (user) => say('account.access.' + (user.Identity ? 'provider' : user.Key.Fingerprint ? 'key' : 'browser')) },
        { label: say('account.expires'), isMinor: true, value: (user) => user.Key.ExpiresAt ?? '', cell: (user) => (user.Key.ExpiresAt ? html`<${Ago} at=${user.Key.ExpiresAt} />` : say('account.never')) },
        { label: '', isNumber: true, cell: (user) => html`<span class="row-actions"><${Menu} icon="more" bare small kind="quiet" label=${say('account.actionsFor', { name: user.Name })} items=${listActions(user)} /></span>` },
    ];
    const stacks = [...new Set([...cluster.picture.services.values()].map((service) => service.stack))].filter(Boolean).sort();
    const title = say('dashboard.section.users');
    return html`<${Page} title=${title} actions=${html`<${Button} kind="main" icon="add" label=${say('account.invite')} onClick=${() => (form.value = {})} />`}>
        ${!link.value && renderWarnings()}
        <${Answered} answer=${users}>${(/** @type {User[]} */ rows) => html`<${Table} label=${title} rows=${rows} columns=${columns} keyOf=${(/** @type {User} */ user) => user.Name} empty=${say('account.noUsers')} />`}<//>
        ${form.value && html`<${RightsDialog} user=${form.value.user} stacks=${stacks} onSaved=${onSaved} onClose=${() => ((form.value = null), users.again())} />`}
        ${link.value && html`<${LinkDialog} link=${link.value} onClose=${() => (link.value = null)}>${link.value.name === saved.value.name && renderWarnings()}<//>`}
    <//>`;
}
