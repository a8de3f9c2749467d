// An administrator's list of all that lets one user in: links, sessions, passkeys and keys.
import { useAnswer } from '../dashboard/answers.js';
import { Ago } from '../dashboard/formats.js';
import { Answered } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { Button } from '../parts/Button.js';
import { Dialog, question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { pathOfUser } from './session.js';

/** @typedef {{ Id: string, Type: string, Name: string, CreatedAt?: string, ExpiresAt?: string }} Credential */

/** Ends some of a user's credentials. @param {string} name @param {Credential[]} credentials */
export const revokeCredentials = (name, credentials) => ask('POST', `${pathOfUser(name)}/revoke?id=${credentials.map(({ Id }) => encodeURIComponent(Id))}`);

/** @param {Credential} credential */
const describe = ({ Type, Name }) => [say('account.type.' + Type), Type === 'session' ? say('account.by.' + Name) : Name].filter(Boolean).join(' ');

/** Renders a user's credentials, each of which can be revoked. @param {{ user: import('./Users.js').User, onClose: () => void }} properties */
export function CredentialsDialog({ user, onClose }) {
    const credentials = useAnswer(pathOfUser(user.Name) + '/credentials');
    const { Fingerprint, ExpiresAt } = user.Key;
    const keyFile = Fingerprint ? [{ Id: Fingerprint.slice(0, 12), Type: 'key-file', Name: '', ExpiresAt }] : [];
    /** @param {Credential} credential */
    async function revoke(credential) {
        if (!(await question({ title: say('account.revokeOne', { credential: describe(credential) }), text: say('account.revokeOneWhat'), action: say('account.revoke'), danger: true }))) return;
        await attempt(() => revokeCredentials(user.Name, [credential]));
        credentials.again();
    }
    /** @type {import('../dashboard/Table.js').Column<Credential>[]} */
    const columns = [
        { label: say('account.access'), cell: (credential) => html`<span class="anywhere">${describe(credential)}</span><code class="soft below">${credential.Id}</code>` },
        { label: say('account.since'), cell: (credential) => html`<${Ago} at=${credential.CreatedAt ?? ''} />` },
        { label: say('account.expires'), cell: (credential) => (credential.ExpiresAt ? html`<${Ago} at=${credential.ExpiresAt} />` : say('account.never')) },
        { label: '', isNumber: true, cell: (credential) => credential.Type !== 'key-file' && html`<${Button} small bare icon="bin" label=${say('account.revoke')} onClick=${() => revoke(credential)} />` },
    ];
    const title = say('account.credentialsOf', { name: user.Name });
    return html`<${Dialog} class="credentials" title=${title} onClose=${onClose}>
        <${Answered} answer=${credentials}>${(/** @type {Credential[]} */ rows) => html`<${Table} label=${title} rows=${[...keyFile, ...rows]} columns=${columns} keyOf=${(/** @type {Credential} */ credential) => credential.Id} empty=${say('account.noCredentials')} />`}<//>
        ${Fingerprint && html`<p class="soft">${say('account.keyFileHow')}</p>`}
        <footer><${Button} label=${say('picture.close')} onClick=${onClose} /></footer>
    <//>`;
}
