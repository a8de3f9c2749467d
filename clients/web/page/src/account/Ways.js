// The ways to sign in, which the sign-in page and the dialog for a recent sign-in share.
import './words.js';
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { Dialog } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { describeFailure, withCode } from '../parts/refusals.js';
import { say } from '../words.js';
import { hasPasskeys, signInWithPasskey } from './passkeys.js';
import { visitProvider } from './provider.js';
import { outage, provider, renewal, session, signIn, statusOf, tokenOfLink } from './session.js';

/** Renders a translation, with the text between backticks as code. @param {string} key @param {Record<string, string>} [values] */
export const sayWithCode = (key, values) => withCode(say(key, values));

/** @param {unknown} failure @param {string} unauthorized */
function explain(failure, unauthorized) {
    if (failure instanceof DOMException) return say(failure.name === 'InvalidStateError' ? 'account.passkeyExists' : 'account.passkeyCancelled');
    return withCode(statusOf(failure) === 401 ? say(unauthorized) : describeFailure(failure));
}

/**
 * Runs an action for a button or form, and keeps its failure as a notice.
 *
 * @param {string} [unauthorized] the key of the text for status 401
 */
export function useAction(unauthorized = 'account.ended') {
    const isBusy = useSignal(false);
    const failure = useSignal(/** @type {unknown} */ (null));
    return {
        isBusy: isBusy.value,
        status: statusOf(failure.value),
        isUnauthorized: statusOf(failure.value) === 401,
        notice: failure.value && html`<p class="notice bad anywhere" role="alert">${explain(failure.value, unauthorized)}</p>`,
        /** @param {() => Promise<unknown>} work */
        async run(work) {
            isBusy.value = true;
            failure.value = null;
            await work().catch((reason) => (failure.value = reason));
            isBusy.value = false;
        },
    };
}

/** Renders why the swarm cannot be used at the moment, if so. */
export const Outage = () => outage.value && html`<p class="stale-notice notice warn" role="alert">${sayWithCode('account.outage.' + outage.value)}</p>`;

/** Renders the buttons for a passkey and for the identity provider. @param {{ offersPasskey?: boolean }} properties */
export function Ways({ offersPasskey = true }) {
    const action = useAction('account.passkeyRefused');
    const mustBeRecent = Boolean(renewal.value) || location.pathname === '/login';
    return html`${action.notice}
    ${hasPasskeys && offersPasskey && html`<${Button} kind="main" icon="lock" busy=${action.isBusy} label=${say('account.withPasskey')} onClick=${() => action.run(signInWithPasskey)} />`}
    ${provider.value && html`<${Button} label=${say('account.withProvider', { provider: provider.value })} onClick=${() => action.run(() => visitProvider(mustBeRecent))} />`}`;
}

/** Renders the dialog that asks for a new sign-in before an action that needs a recent one. */
export function Renewal() {
    const action = useAction('account.linkRefused');
    const cancel = () => renewal.value?.(false);
    const redeem = (/** @type {FormData} */ form) => action.run(() => signIn('link', { Token: tokenOfLink(String(form.get('link'))), UserId: session.value?.UserId }));
    const takesLink = session.value?.Method !== 'oidc';
    return html`<${Dialog} title=${say('account.renew')} onClose=${cancel} onSubmit=${redeem}>
        <p class="soft">${say('account.renewWhy')}</p>
        <${Ways} offersPasskey=${Boolean(session.value?.Passkeys.length)} />
        ${takesLink &&
        html`<label class="field">
            <span>${say('account.pasteLink')}</span>
            <input class="input" name="link" required pattern=".*#link=.+" autocomplete="off" />
            <small class="soft">${sayWithCode('account.pasteLinkHow', { name: session.value?.User ?? '' })}</small>
        </label>`}
        ${action.notice}
        <footer>
            <${Button} label=${say('parts.cancel')} onClick=${cancel} />
            ${takesLink && html`<${Button} type="submit" busy=${action.isBusy} label=${say('account.useLink')} />`}
        </footer>
    <//>`;
}
