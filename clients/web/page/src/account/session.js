// The browser's session in the served dashboard. Only the server sees the cookie, so the page asks who is signed in.
import { batch, signal } from '@preact/signals';
import { dismissQuestion } from '../parts/dialogs.js';
import { askOnce, isServed, Refusal, sessionHandlers } from '../server.js';

/** The prefix of the daemon's own routes. */
export const PANAL = '/api/cluster/engine/panal';
const RETRY_MS = 2000;

/** Returns the path of a user in the API. @param {string} name */
export const pathOfUser = (name) => `${PANAL}/users/${encodeURIComponent(name)}`;

/**
 * @typedef {{ Id: string, Name: string, CreatedAt: string }} Passkey
 * @typedef {{ Id: string, Name: string, ExpiresAt: string }} Key
 * @typedef {{ User: string, UserId: string, Method: string, SignedInAt: string, ExpiresAt: string, MayAddPasskey: boolean, IsRecent: boolean, Passkeys: Passkey[], Keys: Key[] }} BrowserSession
 */

/** The session; null if nobody is signed in, and undefined until the server has said which. */
export const session = signal(/** @type {BrowserSession | null | undefined} */ (undefined));
/** Whether this page had a session that ended without the user's doing. */
export const hasEnded = signal(false);
/** Why the session cannot be checked now; empty if it can. An outage signs nobody out. */
export const outage = signal(/** @type {'' | 'leader' | 'busy' | 'server'} */ (''));
/** The name of the identity provider; empty without one. */
export const provider = signal('');
/** Ends the open request to sign in again; null without such a request. */
export const renewal = signal(/** @type {((isRenewed: boolean) => void) | null} */ (null));

/** Returns the HTTP status of a failure, or 0. @param {unknown} failure */
export const statusOf = (failure) => (failure instanceof Refusal ? failure.status : 0);

async function readProvider() {
    provider.value = (await askOnce('GET', '/api/sign-in')).Provider ?? '';
}

/** @returns {Promise<BrowserSession | null>} */
async function readSession() {
    try {
        return await askOnce('GET', PANAL + '/session');
    } catch (failure) {
        if (statusOf(failure) !== 401) throw failure;
        await readProvider();
        return null;
    }
}

let latestCheck = 0;
/** Whether a check is under way or scheduled. */
let isChecking = false;

/** Reads the session, and keeps trying during an outage. Only the latest check counts, because the cookie may have changed. */
export async function checkSession() {
    const check = ++latestCheck;
    isChecking = true;
    try {
        const current = await readSession();
        if (check !== latestCheck) return;
        isChecking = false;
        batch(() => {
            if (current?.UserId !== session.value?.UserId) {
                renewal.value?.(false);
                dismissQuestion();
            }
            hasEnded.value = !current && (hasEnded.value || Boolean(session.value));
            session.value = current;
            outage.value = '';
        });
    } catch (failure) {
        if (check !== latestCheck) return;
        // HAProxy also responds with 503 while the daemon restarts, but not in JSON.
        const isLeaderless = failure instanceof Refusal && failure.status === 503 && failure.isJson;
        outage.value = isLeaderless ? 'leader' : statusOf(failure) === 429 ? 'busy' : 'server';
        setTimeout(() => check === latestCheck && checkSession(), RETRY_MS);
    }
}

/** Signs in, and resumes an action that waits for the same user. @param {'link' | 'passkey'} way @param {object} proof */
export async function signIn(way, proof) {
    const previous = session.value?.User;
    const { User } = await askOnce('POST', '/api/sign-in/' + way, proof);
    renewal.value?.(User === previous);
    await checkSession();
}

/** Ends the session, and loads the page anew, so that nothing of the cluster stays in the tab. */
export async function signOut() {
    await askOnce('DELETE', '/api/sign-in');
    location.replace('/');
}

/** Returns the token in a sign-in link, or an empty string. @param {string} link */
export const tokenOfLink = (link) => link.match(/#link=([^&\s]+)/)?.[1] ?? '';

if (isServed) {
    sessionHandlers.check = () => void (isChecking || checkSession());
    sessionHandlers.renew = async () => {
        await readProvider();
        renewal.value?.(false);
        return new Promise((resolve) => {
            renewal.value = (isRenewed) => {
                renewal.value = null;
                resolve(isRenewed);
            };
        });
    };
    // Another tab may have signed in or out.
    document.addEventListener('visibilitychange', () => document.hidden || sessionHandlers.check());
    checkSession();
}
