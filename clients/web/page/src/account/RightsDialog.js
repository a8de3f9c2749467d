// The form that invites a user, or changes a user's role, grants, quotas and expiry.
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { Dialog, question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { describeReason } from '../parts/refusals.js';
import { isVersionConflict } from '../picture/engine.js';
import { isTranslatable } from '../picture/reasons.js';
import { navigate } from '../route.js';
import { ask, findReason, Refusal } from '../server.js';
import { say } from '../words.js';
import { applyForm, FEATURES, FIELDS, GRANTS, listChanges, NEW_USER, readForm, roleOf, ROLES, takesAway } from './roles.js';
import { pathOfUser, session } from './session.js';
import { useAction } from './Ways.js';

/** @typedef {import('./Users.js').User} User */
/** @typedef {{ text: string, isTranslated: boolean }} Warning */

/** The fields that the form shows before "More grants and quotas" is opened. */
const BASIC = ['role', 'deploy', 'view', 'names', 'lastDay'];

/** Says what a field has now. @param {string} name @param {string} text */
function describeField(name, text) {
    const value = name === 'role' ? say('account.role.' + text) : name.startsWith('feature.') ? say(text ? 'account.yes' : 'account.no') : text || '–';
    return `${say('account.' + name)}: ${value}`;
}

/**
 * Stores a user. A request without a response may have been carried out.
 *
 * @param {string} name @param {User | undefined} stored @param {import('./roles.js').Access} access
 * @returns {Promise<string[]>} the leader's warnings
 */
async function store(name, stored, access) {
    try {
        return (await ask('POST', pathOfUser(name) + (stored ? '/update?version=' + stored.Version.Index : '/create'), access)).Warnings ?? [];
    } catch (failure) {
        if (failure instanceof Refusal && [0, 502, 504].includes(failure.status)) throw new Error(say('account.maybeSaved', { name }), { cause: failure });
        throw failure;
    }
}

/** @param {string} text a warning of the leader @returns {Promise<Warning>} */
async function describeWarning(text) {
    const reason = await findReason(text);
    return isTranslatable(reason) ? { text: describeReason(reason), isTranslated: true } : { text, isTranslated: false };
}

/**
 * Renders the form. If somebody else changes the user meanwhile, the form shows that change beside the edits.
 *
 * @param {{ user?: User, stacks: string[], onSaved: (name: string, warnings: Warning[]) => void, onClose: () => void }} properties
 */
export function RightsDialog({ user, stacks, onSaved, onClose }) {
    const stored = useSignal(user);
    const before = stored.value ?? NEW_USER;
    const texts = useSignal(readForm(before));
    const othersChanges = useSignal(/** @type {string[] | null} */ (null));
    const action = useAction();
    const after = applyForm(before, texts.value);
    const { role } = texts.value;

    /** @param {string} name */
    async function mergeWithStored(name) {
        const current = await ask('GET', pathOfUser(name));
        const [previous, next] = [readForm(before), readForm(current)];
        othersChanges.value = listChanges(previous, next).map((field) => describeField(field, next[field]));
        texts.value = { ...next, ...Object.fromEntries(listChanges(previous, texts.value).map((field) => [field, texts.value[field]])) };
        stored.value = current;
    }

    /** @param {string} name */
    async function save(name) {
        if (user && !listChanges(readForm(before), texts.value).length) return onClose();
        const { Admin, Deploy = [], View = [] } = after.Rights;
        if (!Admin && !(role === 'viewer' ? View : Deploy).length) throw new Error(say('account.noStackNamed'));
        const isDemotion = before.Rights.Admin && !Admin && name === session.value?.User;
        if (isDemotion && !(await question({ title: say('account.demoteSelf'), text: say('account.demoteSelfWhat'), action: say('account.save'), danger: true }))) return;
        const known = [...stacks, ...(before.Rights.Deploy ?? []), ...(before.Rights.View ?? [])];
        const unknown = [...new Set([...Deploy, ...View])].filter((stack) => !stack.endsWith('*') && !known.includes(stack));
        try {
            const warnings = await Promise.all((await store(name, stored.value, after)).map(describeWarning));
            onSaved(name, [
                ...unknown.map((stack) => ({ text: say('account.noSuchStack', { stack }), isTranslated: true })),
                ...warnings,
            ]);
            if (isDemotion) await navigate('/cluster');
        } catch (failure) {
            if (!isVersionConflict(failure)) throw failure;
            await mergeWithStored(name);
        }
    }

    /** @param {Event & { target: HTMLInputElement }} event */
    function edit({ target: { name, type, checked, value } }) {
        texts.value = { ...texts.value, [name]: type === 'checkbox' && !checked ? '' : value };
    }
    /** @param {string} name @param {object} [rules] @param {Record<string, string>} [hintValues] */
    const renderField = (name, rules, hintValues) =>
        FIELDS[name].roles.includes(role) &&
        html`<label class="field" key=${name}>
            <span>${say('account.' + name)}</span>
            <input class="input" name=${name} value=${texts.value[name]} onInput=${edit} autocomplete="off" autocapitalize="none" ...${rules} />
            <small class="soft">${say('account.hint.' + name, hintValues)}</small>
        </label>`;
    const examples = { stacks: stacks.slice(0, 8).join(', ') || 'shop, blog' };
    const hasMore = listChanges(readForm(NEW_USER), readForm(user ?? NEW_USER)).some((name) => !BASIC.includes(name));
    const submit = (/** @type {FormData} */ form) => action.run(() => save(user?.Name ?? String(form.get('name'))));
    return html`<${Dialog} title=${user ? say('account.rightsOf', { name: user.Name }) : say('account.inviteTitle')} onClose=${onClose} onSubmit=${submit}>
        ${!user &&
        html`<label class="field">
            <span>${say('account.name')}</span>
            <input class="input" name="name" required pattern=${'[a-z0-9][a-z0-9_.\\-]{0,63}'} autocomplete="off" autocapitalize="none" />
            <small class="soft">${say('account.hint.name')}</small>
        </label>`}
        <label class="field">
            <span>${say('account.role')}</span>
            <select class="input" name="role" value=${role} onInput=${edit}>${ROLES.map((key) => html`<option value=${key}>${say('account.role.' + key)}</option>`)}</select>
            <small class="soft">${say('account.roleWhat.' + role)}</small>
        </label>
        ${['deploy', 'view', 'names'].map((name) => renderField(name, {}, examples))}
        ${role === 'deployer' &&
        html`<details class="more-rights" open=${hasMore}>
            <summary>${say('account.moreRights')}</summary>
            <div>
                ${Object.keys(GRANTS).filter((name) => !BASIC.includes(name)).map((name) => renderField(name))}
                <fieldset>
                    <legend>${say('account.grant')}</legend>
                    ${FEATURES.map((word) => html`<label class="check"><input type="checkbox" name=${'feature.' + word} value="on" checked=${Boolean(texts.value['feature.' + word])} onInput=${edit} /><span>${say('account.feature.' + word)} <code class="soft">${word}</code></span></label>`)}
                </fieldset>
                ${renderField('tasks', { type: 'number', min: 0, required: true })}
                ${renderField('cpus', { type: 'number', min: 0, step: 'any' })}
                ${renderField('memory', { pattern: '\\d+(\\.\\d+)? ?([kKmMgGtT](i?[bB])?)?' })}
            </div>
        </details>`}
        ${renderField('lastDay', { type: 'date', max: '9998-12-31', required: Boolean(before.Key.Fingerprint) })}
        ${othersChanges.value && html`<div class="notice warn anywhere" role="alert"><p>${say('account.changedMeanwhile', { name: user?.Name ?? '' })}</p>${othersChanges.value.map((change) => html`<p>${change}</p>`)}</div>`}
        ${user && roleOf(before.Rights) !== 'viewer' && takesAway(before.Rights, after.Rights) && html`<p class="notice warn" role="status">${say('account.endsShells', { name: user.Name })}</p>`}
        ${action.notice}
        <footer>
            <${Button} label=${say('parts.cancel')} onClick=${onClose} />
            <${Button} type="submit" kind="main" busy=${action.isBusy} label=${say(user ? 'account.save' : 'account.createLink')} />
        </footer>
    <//>`;
}
