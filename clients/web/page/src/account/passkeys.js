// Creates and uses passkeys. The JSON forms of WebAuthn are converted here, because older phones lack the browser's own functions.
import { ask, askOnce } from '../server.js';
import { say } from '../words.js';
import { checkSession, PANAL, renewal, session, signIn } from './session.js';

/** Whether this browser can use passkeys. Those inside some chat apps cannot. */
export const hasPasskeys = 'PublicKeyCredential' in globalThis;

/** @param {string} text in base64url */
const decode = (text) => Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (character) => character.charCodeAt(0));
/** @param {ArrayBuffer} bytes */
const encode = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes))).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
/** @param {{ id: string }} entity */
const decodeId = (entity) => ({ ...entity, id: decode(entity.id) });

/** @param {any} credential @param {string[]} fields the binary fields of the authenticator's response */
function serialize({ id, type, response }, fields) {
    const encoded = fields.filter((field) => response[field]).map((field) => [field, encode(response[field])]);
    return { id, rawId: id, type, response: Object.fromEntries(encoded), clientExtensionResults: {} };
}

/** Names a new passkey after the kind of this device. */
const nameDevice = () => ['iPhone', 'iPad', 'Android', 'Windows', 'Mac', 'Linux'].find((name) => navigator.userAgent.includes(name)) ?? 'Passkey';

/** Creates a passkey for the signed-in user. */
export async function addPasskey() {
    const options = await ask('POST', PANAL + '/passkeys/options');
    const publicKey = { ...options, challenge: decode(options.challenge), user: decodeId(options.user), excludeCredentials: options.excludeCredentials?.map(decodeId) };
    const credential = await navigator.credentials.create({ publicKey });
    await ask('POST', `${PANAL}/passkeys?name=${nameDevice()}`, serialize(credential, ['clientDataJSON', 'attestationObject']));
    await checkSession();
}

/** Signs in with a passkey that the user chooses in the browser's dialog. Only the same user's passkey renews a sign-in. */
export async function signInWithPasskey() {
    const options = await askOnce('POST', '/api/sign-in/passkey/options');
    const credential = await navigator.credentials.get({ publicKey: { ...options, challenge: decode(options.challenge) } });
    const proof = serialize(credential, ['clientDataJSON', 'authenticatorData', 'signature', 'userHandle']);
    if (renewal.value && new TextDecoder().decode(decode(proof.response.userHandle ?? '')) !== session.value?.UserId) throw new Error(say('account.passkeyOfOther'));
    await signIn('passkey', proof);
}
