// The page to which the OIDC provider sends the browser back.
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { Loading } from '../dashboard/Page.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { describeFailure, withCode } from '../parts/refusals.js';
import { say } from '../words.js';
import { finishVisit, returnToPage } from './provider.js';
import { SignInCard } from './SignIn.js';

/** Finishes the sign-in, or renders why it has failed. */
export function ProviderReturn() {
    const reason = useSignal('');
    useEffect(() => void finishVisit().catch((failure) => (reason.value = describeFailure(failure))), []);
    if (!reason.value) return html`<main><${Loading} /></main>`;
    return html`<${SignInCard} title=${say('account.providerFailed')}>
        <p class="notice bad anywhere" role="alert">${withCode(reason.value)}</p>
        <${Button} kind="main" label=${say('account.goBack')} onClick=${returnToPage} />
    <//>`;
}
