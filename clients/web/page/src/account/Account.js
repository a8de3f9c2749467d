// The signed-in user's page: rights, passkeys, and signing out.
import { useEffect } from 'preact/hooks';
import { useAnswer } from '../dashboard/answers.js';
import { Ago } from '../dashboard/formats.js';
import { Answered, Facts, Page, Section } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { Keys } from './Keys.js';
import { addPasskey, hasPasskeys } from './passkeys.js';
import { roleOf } from './roles.js';
import { checkSession, PANAL, session, signOut } from './session.js';
import { useAction } from './Ways.js';

/** @typedef {import('./session.js').Passkey} Passkey */

/** Renders the user's name in the header, as a link to the account. */
export const AccountLink = () => html`<a class="button quiet account-link" href="/cluster/account" aria-label=${session.value?.User}><${Icon} name="person" /><span class="clip">${session.value?.User}</span></a>`;

/** @param {Passkey} passkey */
async function removePasskey({ Id, Name }) {
    if (!(await question({ title: say('account.removePasskey', { name: Name }), text: say('account.removePasskeyWhat'), action: say('account.remove'), danger: true }))) return;
    await attempt(() => ask('DELETE', `${PANAL}/passkeys/${encodeURIComponent(Id)}`));
    await checkSession();
}

/** @param {{ passkeys: Passkey[], mayAdd: boolean }} properties */
function Passkeys({ passkeys, mayAdd }) {
    const action = useAction();
    /** @type {import('../dashboard/Table.js').Column<Passkey>[]} */
    const columns = [
        { label: say('account.name'), cell: (passkey) => passkey.Name },
        { label: say('account.created'), cell: (passkey) => html`<${Ago} at=${passkey.CreatedAt} />` },
        { label: '', isNumber: true, cell: (passkey) => html`<${Button} small icon="bin" label=${say('account.remove')} onClick=${() => removePasskey(passkey)} />` },
    ];
    const add = mayAdd && hasPasskeys && html`<${Button} icon="add" busy=${action.isBusy} label=${say('account.addPasskey')} onClick=${() => action.run(addPasskey)} />`;
    return html`<${Section} title=${say('account.passkeys')} actions=${add}>
        ${action.notice}
        <${Table} label=${say('account.passkeys')} rows=${passkeys} columns=${columns} keyOf=${(/** @type {Passkey} */ passkey) => passkey.Id} empty=${say('account.passkeyWhy')} />
    <//>`;
}

/** Renders who is signed in. @param {{ cluster: import('../dashboard/Dashboard.js').Cluster }} properties */
export function Account({ cluster }) {
    const identity = useAnswer(PANAL + '/whoami', [cluster.live.connected.value]);
    useEffect(() => void checkSession(), []);
    const current = session.value;
    if (!current) return null;
    /** @param {import('./roles.js').UserRights} rights */
    const listFacts = (rights) => [
        [say('account.role'), say('account.role.' + roleOf(rights))],
        [say('account.deploy'), rights.Admin ? say('account.all') : rights.Deploy?.join(', ')],
        [say('account.view'), rights.View?.join(', ')],
        [say('account.names'), rights.Grants?.Names?.join(', ')],
        [say('account.signedIn'), html`<${Ago} at=${current.SignedInAt} />, ${say('account.by.' + current.Method)}`],
        [say('account.sessionEnds'), html`<${Ago} at=${current.ExpiresAt} />`],
    ];
    return html`<${Page} title=${current.User} actions=${html`<${Button} icon="power" label=${say('account.signOut')} onClick=${() => attempt(signOut)} />`}>
        <${Answered} answer=${identity}>${(/** @type {any} */ user) => html`<${Facts} of=${listFacts(user.Rights)} />`}<//>
        ${(current.MayAddPasskey || current.Passkeys.length > 0) && html`<${Passkeys} passkeys=${current.Passkeys} mayAdd=${current.MayAddPasskey} />`}
        <${Keys} keys=${current.Keys} />
    <//>`;
}
