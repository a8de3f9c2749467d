// The browser's visit to the OIDC provider. The page to return to stays in this tab, so no URL can choose it.
import { askOnce } from '../server.js';

const ATTEMPT = 'panal.oidc';

/** Leaves for the provider. @param {boolean} mustBeRecent whether an old session at the provider is not enough */
export async function visitProvider(mustBeRecent) {
    const { Url } = await askOnce('POST', '/api/sign-in/oidc/begin', { MustBeRecent: mustBeRecent });
    sessionStorage.setItem(ATTEMPT, JSON.stringify({ page: location.origin + location.pathname + location.search, mustBeRecent }));
    location.assign(Url);
}

/** @returns {{ page?: string, mustBeRecent?: boolean }} */
const readAttempt = () => JSON.parse(sessionStorage.getItem(ATTEMPT) ?? '{}');

/** Loads the page on which the sign-in began. */
export const returnToPage = () => location.replace(readAttempt().page ?? '/');

/** Exchanges the provider's response in the address bar for a session. */
export async function finishVisit() {
    const query = new URLSearchParams(location.search);
    history.replaceState(null, '', location.pathname);
    await askOnce('POST', '/api/sign-in/oidc', {
        Code: query.get('code'),
        State: query.get('state'),
        Error: [query.get('error'), query.get('error_description')].filter(Boolean).join(': '),
        MustBeRecent: readAttempt().mustBeRecent,
    });
    returnToPage();
}
