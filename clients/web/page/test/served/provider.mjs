// A real OpenID Connect provider for the tests: npm's oidc-provider with a product's profile, and a form that asks only for the account.
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
// @ts-expect-error The package has no types.
import Provider from 'oidc-provider';
import { NAME } from './laptop.mjs';
import { CLAIMS, profiles } from './profiles.mjs';
import { runInside, swarm } from './swarm.mjs';

/** @typedef {import('./profiles.mjs').Profile} Profile */

/** The client secret, with characters that Basic authentication must encode. */
export const CLIENT_SECRET = 'a+secret: 100%/of=the&tests, long enough for HS256';
const REDIRECT_URI = swarm.origin + '/sign-in/oidc';

/** Creates a CA, and the providers' key and certificate, in PEM. */
function createCertificates() {
    const cwd = mkdtempSync(tmpdir() + '/panal-provider-');
    /** @param {string} options */
    const create = (options) => execFileSync('openssl', `req -x509 -newkey rsa:2048 -nodes ${options}`.split(' '), { cwd, stdio: 'pipe' });
    const names = `IP:${swarm.host},DNS:${new URL(profiles.google.issuer).host}`;
    create(`-keyout ca-key -out ca -subj /CN=${randomUUID()}`);
    create(`-keyout key -out cert -subj /CN=provider -CA ca -CAkey ca-key -addext basicConstraints=CA:FALSE -addext subjectAltName=${names}`);
    const [ca, key, cert] = ['ca', 'key', 'cert'].map((file) => readFileSync(`${cwd}/${file}`, 'utf8'));
    rmSync(cwd, { recursive: true });
    return { ca, key, cert };
}

const { ca, ...tls } = createCertificates();
/** The certificate of the providers' CA. */
export const PROVIDERS_CA = ca;

/** Makes the managers trust the providers' CA. */
export async function trustProviders() {
    for (const name of Object.keys(swarm.managers)) await runInside(name, `mkdir -p /etc/ssl/certs; echo '${ca}' >/etc/ssl/certs/provider.pem`);
}

/** Runs `dashboard serve`, and returns its output, followed by `exit STATUS`. @param {string} options */
export const serve = (options, input = '') => runInside('one', `echo '${input}' | panal dashboard serve ${NAME} ${options} 2>&1; echo exit $?`);

/** Creates the library's provider, with a new key. @param {string} issuer @param {Profile} profile @param {Record<string, import('./profiles.mjs').Account>} accounts */
function createProvider(issuer, profile, accounts) {
    const provider = new Provider(issuer, {
        clients: [{ client_id: 'panal', client_secret: CLIENT_SECRET, grant_types: ['authorization_code', 'refresh_token'], redirect_uris: [REDIRECT_URI], id_token_signed_response_alg: profile.hs256 ? 'HS256' : 'RS256' }],
        jwks: { keys: [{ ...generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' }), kid: randomUUID() }] },
        enabledJWA: { idTokenSigningAlgValues: profile.hs256 === 'only' ? ['HS256'] : ['RS256', 'HS256'] },
        scopes: ['openid', ...profile.scopes],
        claims: { openid: CLAIMS, profile: [], email: [] },
        conformIdTokenClaims: false,
        pkce: { required: () => true },
        features: { devInteractions: { enabled: false } },
        issueRefreshToken: () => profile.accessSeconds !== undefined,
        rotateRefreshToken: true,
        ttl: { AccessToken: profile.accessSeconds ?? 3600 },
        findAccount: (/** @type {unknown} */ _, /** @type {string} */ sub) => accounts[sub] && ({
            accountId: sub,
            claims: (/** @type {string} */ use, /** @type {string} */ scope) => ({ sub, ...profile.claims(accounts[sub], scope.split(' '), use === 'id_token') }),
        }),
    });
    provider.use(async (/** @type {any} */ context, /** @type {() => Promise<void>} */ next) => {
        await next();
        if (context.path === '/jwks' && profile.hs256 === 'only') context.body = {};
        const [status, error] = profile.errors?.[context.body?.error] ?? [];
        if (status) Object.assign(context, { body: { error }, status });
    });
    return provider;
}

/**
 * Starts a provider with the client `panal`, at the address by which the machines reach this host.
 *
 * @param {Record<string, import('./profiles.mjs').Account>} accounts by subject; the caller may change them
 * @param {Profile} profile
 */
export async function startProvider(accounts, profile = profiles.authelia) {
    const server = createServer(tls).listen(profile.issuer ? 443 : 0, swarm.host);
    await once(server, 'listening');
    const issuer = profile.issuer ?? `https://${swarm.host}:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
    const allowed = ['openid', ...(profile.allowed ?? profile.scopes)];
    let provider = createProvider(issuer, profile, accounts);
    let secondsAgo = 0;

    server.on('request', async (request, response) => {
        const url = new URL(request.url ?? '', issuer);
        if (url.pathname === '/favicon.ico') return response.end();
        if (url.pathname === '/auth') {
            if (url.searchParams.get('scope')?.split(' ').some((scope) => !allowed.includes(scope))) {
                return response.writeHead(302, { Location: `${REDIRECT_URI}?error=invalid_scope&state=${url.searchParams.get('state')}` }).end();
            }
            if (profile.ignoresMaxAge) url.searchParams.delete('max_age');
            request.url = url.pathname + url.search;
        }
        if (!url.pathname.startsWith('/interaction/')) return provider.callback()(request, response);
        const accountId = url.searchParams.get('account');
        if (accountId === null) return response.setHeader('Content-Type', 'text/html').end('<form><input name="account"></form>');
        if (!accounts[accountId]) return provider.interactionFinished(request, response, { error: 'access_denied' });
        const grant = new provider.Grant({ accountId, clientId: 'panal' });
        grant.addOIDCScope(allowed.join(' '));
        const login = { accountId, ts: Math.floor(Date.now() / 1000) - secondsAgo };
        return provider.interactionFinished(request, response, { login, consent: { grantId: await grant.save() } });
    });
    return {
        issuer,
        /** Replaces the key that signs ID tokens. */
        rotateKey: () => void (provider = createProvider(issuer, profile, accounts)),
        /** Dates the following authentications back. @param {number} seconds */
        backdate: (seconds) => void (secondsAgo = seconds),
        stop: () => server.close().closeAllConnections(),
    };
}
