// The keys of `panal login`: the page that approves one, and their list on the account's page.
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { Ago } from '../dashboard/formats.js';
import { Section } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { ask, sessionHandlers } from '../server.js';
import { say } from '../words.js';
import { checkSession, PANAL, session } from './session.js';
import { SignInCard } from './SignIn.js';
import { sayWithCode, useAction } from './Ways.js';

/** @typedef {import('./session.js').Key} Key */

/** Renders the form that enrols the key in the URL. The code never comes from the URL, so that a click alone enrols nothing. */
export function KeyApproval() {
    const action = useAction();
    const isApproved = useSignal(false);
    const fingerprint = new URLSearchParams(location.search).get('key');
    // A visit to the provider would empty the form, so the sign-in comes first.
    useEffect(() => void (fingerprint && !session.value?.IsRecent && attempt(sessionHandlers.renew)), []);

    /** @param {SubmitEvent} event */
    function approve(event) {
        event.preventDefault();
        const fields = Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target)));
        action.run(() => ask('POST', PANAL + '/keys', { ...fields, Fingerprint: fingerprint }).then(() => (isApproved.value = true)));
    }
    return html`<${SignInCard} title=${say('account.login')}>
        ${isApproved.value || !fingerprint
            ? html`<p role="status">${sayWithCode(fingerprint ? 'account.loginDone' : 'account.keysHow', { host: location.host })}</p>`
            : html`<form onSubmit=${approve}>
                  <p class="notice warn">${sayWithCode('account.loginWarning', { name: session.value?.User ?? '' })}</p>
                  <label class="field"><span>${say('account.loginCode')}</span><input class="input" name="Code" required autocomplete="off" autocapitalize="characters" placeholder="XXXX-XXXX" /></label>
                  <label class="field"><span>${say('account.loginName')}</span><input class="input" name="Name" maxlength="64" autocomplete="off" /></label>
                  ${action.status === 400 ? html`<p class="notice bad" role="alert">${sayWithCode('account.loginWrongCode')}</p>` : action.notice}
                  <${Button} kind="main" type="submit" busy=${action.isBusy} label=${say('account.loginApprove')} />
              </form>`}
        <a class="button" href="/cluster/account">${say('account.toAccount')}</a>
    <//>`;
}

/** @param {Key} key */
async function removeKey({ Id, Name }) {
    if (!(await question({ title: say('account.removeKey', { name: Name || Id }), text: say('account.removeKeyWhat'), action: say('account.remove'), danger: true }))) return;
    await attempt(() => ask('DELETE', `${PANAL}/keys/${Id}`));
    await checkSession();
}

/** Renders the user's enrolled keys. @param {{ keys: Key[] }} properties */
export function Keys({ keys }) {
    /** @type {import('../dashboard/Table.js').Column<Key>[]} */
    const columns = [
        { label: say('account.name'), cell: (key) => html`<span>${key.Name} <code>${key.Id}</code></span>` },
        { label: say('account.keyExpires'), cell: (key) => html`<${Ago} at=${key.ExpiresAt} />` },
        { label: '', isNumber: true, cell: (key) => html`<${Button} small icon="bin" label=${say('account.remove')} onClick=${() => removeKey(key)} />` },
    ];
    return html`<${Section} title=${say('account.keys')}>
        <${Table} label=${say('account.keys')} rows=${keys} columns=${columns} keyOf=${(/** @type {Key} */ key) => key.Id} empty=${html`<span>${sayWithCode('account.keysHow', { host: location.host })}</span>`} />
    <//>`;
}
