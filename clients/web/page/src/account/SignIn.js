// The pages before the served dashboard: a link's page, the offer of a passkey, and the sign-in.
import { signal } from '@preact/signals';
import { Fragment } from 'preact';
import { Loading } from '../dashboard/Page.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Cell } from '../parts/Icon.js';
import { Preferences } from '../parts/theme.js';
import { path } from '../route.js';
import { isServed } from '../server.js';
import { say } from '../words.js';
import { addPasskey, hasPasskeys } from './passkeys.js';
import { hasEnded, outage, renewal, session, signIn, statusOf, tokenOfLink } from './session.js';
import { Outage, Renewal, sayWithCode, useAction, Ways } from './Ways.js';

/** The token of the link that opened this page, until it is redeemed. */
const linkToken = signal('');
/** The key under which this tab keeps an unused token for a reload. */
const KEPT_TOKEN = 'panal.link';
const isPasskeyOffered = signal(false);

if (isServed && ['/', '/sign-in'].includes(location.pathname)) {
    // The token must stay neither in the address bar nor in the tab's history.
    if (tokenOfLink(location.hash)) sessionStorage.setItem(KEPT_TOKEN, tokenOfLink(location.hash));
    history.replaceState(null, '', '/cluster');
    path.value = location.pathname;
}
if (isServed) linkToken.value = sessionStorage.getItem(KEPT_TOKEN) ?? '';

function forgetLink() {
    sessionStorage.removeItem(KEPT_TOKEN);
    linkToken.value = '';
}

/** Renders a page that consists of one card. @param {{ title: string, children?: unknown }} properties */
export function SignInCard({ title, children }) {
    document.title = title + ' · Panal';
    return html`<header class="top sign-in-top">
            <span class="top-home"><${Cell} /></span><b>Panal</b>
            <code class="soft clip grow">${location.host}</code>
            <${Preferences} />
        </header>
        <main class="sign-in card"><h1>${title}</h1><${Outage} />${children}</main>`;
}

/** Redeems the link only after a click, so that a chat's preview does not use it up. */
function LinkPage() {
    const action = useAction('account.linkRefused');
    async function redeem() {
        await signIn('link', { Token: linkToken.value }).catch((failure) => {
            if (statusOf(failure) === 401) sessionStorage.removeItem(KEPT_TOKEN);
            throw failure;
        });
        isPasskeyOffered.value = hasPasskeys && Boolean(session.value?.MayAddPasskey);
        forgetLink();
    }
    const name = session.value?.User;
    return html`<${SignInCard} title=${say('account.welcome')}>
        ${action.notice || html`<p class="soft">${say('account.linkWhat')}</p>`}
        ${name && !action.isUnauthorized && !action.isBusy && html`<p class="notice warn">${say('account.linkReplaces', { name })}</p>`}
        ${!action.isUnauthorized && html`<${Button} kind="main" busy=${action.isBusy} label=${say('account.signIn')} onClick=${() => action.run(redeem)} />`}
        ${(name || action.isUnauthorized) && html`<${Button} label=${name ? say('account.stay', { name }) : say('account.otherWay')} onClick=${forgetLink} />`}
    <//>`;
}

/** @param {{ name: string }} properties */
function PasskeyOffer({ name }) {
    const action = useAction();
    const close = () => (isPasskeyOffered.value = false);
    return html`<${SignInCard} title=${say('account.signedInAs', { name })}>
        <p class="soft">${say('account.passkeyWhy')}</p>
        ${action.notice}
        <${Button} kind="main" icon="lock" busy=${action.isBusy} label=${say('account.addPasskey')} onClick=${() => action.run(() => addPasskey().then(close))} />
        <${Button} label=${say('account.notNow')} onClick=${close} />
    <//>`;
}

/**
 * Renders its children for a signed-in user, and otherwise the sign-in. The URL stays, so a deep link leads to its page.
 *
 * @param {{ children?: unknown }} properties
 */
export function SignedIn({ children }) {
    const current = session.value;
    if (current === undefined) return outage.value ? html`<${SignInCard} title=${say('account.unavailable')} />` : html`<main><${Loading} /></main>`;
    if (linkToken.value) return html`<${LinkPage} />`;
    if (!current) {
        return html`<${SignInCard} title=${say('account.signIn')}>
            ${hasEnded.value && html`<p class="notice" role="status">${say('account.ended')}</p>`}
            <${Ways} />
            <p class="soft">${sayWithCode('account.noPasskey')}</p>
        <//>`;
    }
    return html`<${Fragment} key=${current.UserId}>${isPasskeyOffered.value ? html`<${PasskeyOffer} name=${current.User} />` : children}<//>${renewal.value && html`<${Renewal} />`}`;
}
