// The entry point: renders the page that matches the URL.
import './parts/words.js';
import './files/words.js';
import './home/words.js';
import './session/words.js';
import './terminal/words.js';
import { render } from 'preact';
import { KeyApproval } from './account/Keys.js';
import { ProviderReturn } from './account/ProviderReturn.js';
import { SignedIn } from './account/SignIn.js';
import { Class } from './class/Class.js';
import { Dashboard } from './dashboard/Dashboard.js';
import { Home } from './home/Home.js';
import { Questions } from './parts/dialogs.js';
import { html } from './parts/html.js';
import { Toasts } from './parts/toasts.js';
import { path } from './route.js';
import { isServed } from './server.js';
import { SessionPage } from './session/SessionPage.js';

function Here() {
    const at = path.value;
    if (isServed && at === '/sign-in/oidc') return html`<${ProviderReturn} />`;
    if (isServed && at === '/login') return html`<${SignedIn}><${KeyApproval} /><//>`;
    if (isServed) return html`<${SignedIn}><${Dashboard} base="/cluster" scope="/api/cluster" /><//>`;
    const key = at.match(/^\/s\/([^/]+)/)?.[1];
    if (key && at.startsWith(`/s/${key}/cluster`)) return html`<${Dashboard} key=${key} base=${`/s/${key}/cluster`} scope=${'/api/sessions/' + key} back=${'/s/' + key} />`;
    if (key) return html`<${SessionPage} key=${key} sessionKey=${key} />`;
    if (at.startsWith('/cluster')) return html`<${Dashboard} base="/cluster" scope="/api/cluster" />`;
    if (at.startsWith('/class')) return html`<${Class} />`;
    return html`<${Home} />`;
}

render(html`<${Here} /><${Questions} /><${Toasts} />`, document.body);
