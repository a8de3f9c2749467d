// A real OpenID Connect provider for the tests: npm's oidc-provider, with a form that asks only for the account.
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:https';
// @ts-expect-error The package has no types.
import Provider from 'oidc-provider';

/** The client secret, with characters that Basic authentication must encode. */
export const CLIENT_SECRET = 'a+secret: 100%/of=the&tests';

/**
 * Starts a provider with the client `panal`. Names and groups are only in its userinfo.
 *
 * @param {{ address: string, key: string, cert: string }} tls where it listens, and its key and certificate in PEM
 * @param {string} redirectUri
 * @param {Record<string, { preferred_username: string, groups: string[] }>} accounts by subject; the caller may change them
 */
export async function startProvider(tls, redirectUri, accounts) {
    const server = createServer(tls).listen(0, tls.address);
    await once(server, 'listening');
    const issuer = `https://${tls.address}:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
    const createWithNewKey = () =>
        new Provider(issuer, {
            clients: [{ client_id: 'panal', client_secret: CLIENT_SECRET, redirect_uris: [redirectUri] }],
            jwks: { keys: [{ ...generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' }), kid: randomUUID() }] },
            claims: { openid: ['sub'], profile: ['preferred_username'], groups: ['groups'] },
            pkce: { required: () => true },
            features: { devInteractions: { enabled: false } },
            findAccount: (/** @type {unknown} */ _, /** @type {string} */ sub) => ({ accountId: sub, claims: () => ({ sub, ...accounts[sub] }) }),
        });
    let provider = createWithNewKey();
    let secondsAgo = 0;

    server.on('request', async (request, response) => {
        const url = new URL(request.url ?? '', issuer);
        if (url.pathname === '/favicon.ico') return response.end();
        if (!url.pathname.startsWith('/interaction/')) return provider.callback()(request, response);
        const accountId = url.searchParams.get('account');
        if (accountId === null) return response.setHeader('Content-Type', 'text/html').end('<form><input name="account"></form>');
        if (!accounts[accountId]) return provider.interactionFinished(request, response, { error: 'access_denied' });
        const grant = new provider.Grant({ accountId, clientId: 'panal' });
        grant.addOIDCScope('openid profile groups');
        const login = { accountId, ts: Math.floor(Date.now() / 1000) - secondsAgo };
        return provider.interactionFinished(request, response, { login, consent: { grantId: await grant.save() } });
    });
    return {
        issuer,
        /** Replaces the key that signs ID tokens. */
        rotateKey: () => void (provider = createWithNewKey()),
        /** Dates the following authentications back. @param {number} seconds */
        backdate: (seconds) => void (secondsAgo = seconds),
        stop: () => server.close().closeAllConnections(),
    };
}
