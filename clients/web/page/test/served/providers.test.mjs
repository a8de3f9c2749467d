// Who gets in at each product, with the options that its users would write. The requests are those of the page's script.
import { strict as assert } from 'node:assert';
import { once } from 'node:events';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { AUTH0_ROLES, profiles } from './profiles.mjs';
import { CLIENT_SECRET, serve, startProvider, trustProviders } from './provider.mjs';
import { panal, runInside, swarm } from './swarm.mjs';

/** @typedef {import('./profiles.mjs').Account} Account */

await trustProviders();
after(() => serve('--oidc-issuer ""'));

/** @returns {Record<string, Account>} */
const createTeam = () => ({ member: { preferred_username: 'mia', groups: ['all', 'ops'] }, other: { preferred_username: 'otto', groups: ['all'] }, loner: { preferred_username: 'lou', groups: [] } });

/**
 * Starts a product for one test, and returns a function that makes it the swarm's provider.
 *
 * @param {import('node:test').TestContext} context @param {import('./profiles.mjs').Profile} profile @param {Record<string, Account>} accounts
 */
async function start(context, profile, accounts) {
    const provider = await startProvider(accounts, profile);
    context.after(provider.stop);
    return (/** @type {string} */ options, secret = CLIENT_SECRET) => serve(`--oidc-issuer ${provider.issuer} --oidc-client-id panal --oidc-client-secret-file - ${options}`, secret);
}

/** Signs in with new cookies, and returns the user's name or the refusal. @param {string} account @returns {Promise<string>} */
async function signIn(account, MustBeRecent = false) {
    /** @type {Map<string, string>} */
    const cookies = new Map();
    /** Sends a request to the dashboard, or to the provider whatever its name. @param {URL} url @param {object} [body] */
    async function send(url, body) {
        const host = url.origin === swarm.origin ? swarm.address : swarm.host;
        const headers = { Host: url.host, Cookie: [...cookies.values()].join('; '), ...(body && { Origin: swarm.origin }) };
        const options = { host, port: url.port, path: url.pathname + url.search, method: body ? 'POST' : 'GET', headers, rejectUnauthorized: false, agent: false };
        const [response] = await once(request(options).end(JSON.stringify(body)), 'response');
        for (const cookie of response.headers['set-cookie'] ?? []) cookies.set(cookie.split('=')[0], cookie.split(';')[0]);
        return { location: response.headers.location, body: await text(response) };
    }
    /** @param {string} path @param {object} body */
    const post = async (path, body) => JSON.parse((await send(new URL(path, swarm.origin), { ...body, MustBeRecent })).body);

    const begun = await post('/api/sign-in/oidc/begin', {});
    let url = new URL(begun.Url ?? assert.fail(begun.message));
    while (url.origin !== swarm.origin) {
        if (url.pathname.startsWith('/interaction/')) url.searchParams.set('account', account);
        const { location, body } = await send(url);
        url = new URL(location ?? assert.fail(body), url);
    }
    const result = await post('/api/sign-in/oidc', { Code: url.searchParams.get('code'), State: url.searchParams.get('state'), Error: url.searchParams.get('error') });
    return result.User ?? result.message;
}

for (const name of /** @type {const} */ (['pocketId', 'okta', 'authelia', 'keycloak', 'gitlab', 'entra'])) {
    test(`${name}: the defaults admit the members of a group, and nobody else`, async (context) => {
        const configure = await start(context, profiles[name], createTeam());
        assert.match(await configure('--oidc-role ops:admin'), /exit 0/);

        assert.equal(await signIn('member', true), 'mia');
        assert.match(await signIn('other'), /none of its groups \(\/?all\).*--oidc-role/);
        assert.match(await signIn('loner'), /names no groups.*add the account to a group/);
        assert.match(await panal('user ls'), /^mia +admin/m);
        assert.doesNotMatch(await panal('user ls'), /otto|lou/);
    });
}

test('google: roles name addresses and managed domains, and a sign-in is recent', async (context) => {
    const name = new URL(profiles.google.issuer).host;
    for (const machine of Object.keys(swarm.managers)) {
        await runInside(machine, `echo '${swarm.host} ${name}' >>/etc/hosts; getent ahostsv4 ${name} | grep -q '^${swarm.host} '`);
    }
    const configure = await start(context, profiles.google, {
        owner: { email: 'gina@gmail.com', email_verified: true },
        employee: { email: 'emil@example.test', email_verified: true, hd: 'example.test' },
        unmanaged: { email: 'uma@example.test', email_verified: true },
        unverified: { email: 'gina@gmail.com', email_verified: false },
        outsider: { email: 'oleg@other.test', email_verified: true, hd: 'other.test' },
    });
    for (const group of ['ops', 'gmail.com']) assert.match(await configure(`--oidc-role ${group}:admin`), /name an address.*\nexit 1/);
    assert.match(await configure('--oidc-role Gina@gmail.com:admin --oidc-role example.test:view=blog'), /claim email, auth_time ignored.*exit 0/s);

    assert.equal(await signIn('owner', true), 'gina');
    assert.equal(await signIn('employee'), 'emil');
    assert.match(await signIn('unverified'), /has not verified your address/);
    for (const account of ['unmanaged', 'outsider']) assert.match(await signIn(account), /has no role here/);
    assert.match(await panal('user ls'), /^emil +view=blog.*^gina +admin/ms);
});

test('entra: too many groups refuse the sign-in, and keep the user', async (context) => {
    const team = createTeam();
    const configure = await start(context, profiles.entra, team);
    assert.match(await configure('--oidc-role ops:admin'), /exit 0/);
    assert.equal(await signIn('member'), 'mia');

    team.member = { ...team.member, groups: ['ops', ...Array.from({ length: 200 }, (_, at) => 'group' + at)], roles: ['ops'] };

    assert.match(await signIn('member'), /too many groups.*--oidc-groups-claim roles/);
    assert.match(await panal('user ls'), /^mia +admin/m);
    assert.match(await serve('--oidc-groups-claim roles'), /exit 0/);
    assert.equal(await signIn('member'), 'mia');
});

for (const name of /** @type {const} */ (['okta', 'entra'])) {
    test(`${name}: a role follows only a verified address`, async (context) => {
        const email = 'boss@example.test';
        const configure = await start(context, profiles[name], { boss: { email, email_verified: true }, claimant: { email, email_verified: false } });
        assert.match(await configure(`--oidc-groups-claim email --oidc-role ${email}:admin`), /exit 0/);

        assert.match(await signIn('claimant'), /has not verified your address/);
        assert.match(await signIn('boss'), name === 'okta' ? /^boss$/ : /has not verified your address/);
    });
}

test('auth0: a wrong secret is refused at setup, and roles come from a claim that is a URL', async (context) => {
    const configure = await start(context, profiles.auth0, createTeam());
    assert.match(await configure('--oidc-role ops:admin', 'wrong'), /refuses the client.*\nexit 1/);
    assert.match(await configure('--oidc-role ops:admin'), /exit 0/);
    assert.match(await signIn('member'), /names no groups.*--oidc-groups-claim/);

    assert.match(await serve('--oidc-groups-claim ' + AUTH0_ROLES), /exit 0/);

    assert.equal(await signIn('member'), 'mia');
});

test('HS256 is refused at setup, or at the sign-in if only the client has it', async (context) => {
    const configureKeyless = await start(context, profiles.authentikWithoutKey, {});
    assert.match(await configureKeyless('--oidc-role ops:admin'), /HS256: choose a signing key.*\nexit 1/);

    const configure = await start(context, { ...profiles.authelia, hs256: 'client' }, createTeam());
    assert.match(await configure('--oidc-role ops:admin'), /exit 0/);
    assert.match(await signIn('member'), /choose RS256/);
});

test('stored scopes stay, and a missing or refused scope is named', async (context) => {
    const configure = await start(context, profiles.pocketId, createTeam());
    assert.match(await configure('--oidc-role ops:admin --oidc-scopes profile,teams'), /refuses one of the scopes.*\nexit 1/);
    assert.match(await configure('--oidc-role ops:admin --oidc-scopes profile'), /exit 0/);
    assert.match(await configure(''), /scopes profile, claim groups.*exit 0/s);
    assert.match(await signIn('member'), /use --oidc-scopes profile,groups/);

    assert.match(await serve('--oidc-scopes teams'), /exit 0/);
    assert.match(await signIn('member'), /invalid_scope.*change --oidc-scopes/);
});
