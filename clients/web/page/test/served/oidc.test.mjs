// Signing in through a real OpenID Connect provider, whose certificate the managers trust.
import { strict as assert } from 'node:assert';
import { after, test } from 'node:test';
import { eventually } from '../browser.mjs';
import { approve, createLaptop, NAME } from './laptop.mjs';
import { profiles } from './profiles.mjs';
import { CLIENT_SECRET, serve, startProvider, trustProviders } from './provider.mjs';
import { awaitLive, createUser, inspect, openDevice, panal, runInside, swarm } from './swarm.mjs';

/** @typedef {import('playwright-core').Page} Page */

const accounts = {
    viewer: { preferred_username: 'vito', groups: ['/support'] },
    deployer: { preferred_username: 'Dora@example.test', groups: ['bloggers', 'other'] },
    admin: { preferred_username: 'olga', groups: ['ops'] },
    guest: { preferred_username: 'gus', groups: ['/guests/ops'] },
};
const provider = await startProvider(accounts);
after(() => void provider.stop());

const ROLES = `--oidc-role ops:admin --oidc-role support:view=blog --oidc-role 'bloggers:deploy=blog names=blog.example.test max-tasks=7'`;
const configure = (issuer = provider.issuer, secret = CLIENT_SECRET) =>
    serve(`--oidc-issuer ${issuer} --oidc-client-id panal --oidc-client-secret-file - ${ROLES}`, secret);

/** Presses the provider's button, and fills in the provider's form. @param {Page} page @param {string} account */
async function authenticate(page, account) {
    await page.getByRole('button', { name: swarm.host }).click();
    await page.locator('[name=account]').fill(account);
    await page.keyboard.press('Enter');
}

/** Tries to sign in on a new device. @param {string} account */
async function visit(account, path = '/', locale = 'en-GB') {
    const device = await openDevice({ locale });
    await device.page.goto(path);
    await authenticate(device.page, account);
    return device;
}

/** Sends a request to the Engine API from a page. @param {Page} page @param {string} path */
const ask = (page, path, method = 'GET') =>
    page.evaluate(([path, method]) => fetch('/api/cluster/engine' + path, { method }).then(async (response) => ({ status: response.status, body: await response.json() })), [path, method]);

/** The signed-in pages, by account. @type {Record<string, Page>} */
const pages = {};

test('a provider that is untrusted, silent or another one, and a wrong secret, are refused', async () => {
    assert.match(await configure(), /unknown authority.*\nexit 1/);
    await trustProviders();
    assert.match(await configure('https://127.0.0.1:1'), /does not respond.*\nexit 1/);
    assert.match(await configure(provider.issuer + '/'), /has another issuer.*\nexit 1/);
    assert.match(await configure(provider.issuer, 'wrong'), /refuses the client.*\nexit 1/);
    assert.match(await serve('--oidc-role ops:root'), /write GROUP:RIGHTS/);
    assert.doesNotMatch(await runInside('one', 'panal dashboard status'), /Provider/);
});

test('serving again keeps the provider, and nothing shows the secret', async () => {
    assert.match(await configure(), /Redirect URI: https:\S+\/sign-in\/oidc\n.*exit 0/s);
    assert.match(await serve(''), /client panal,.*bloggers:deploy=blog names=blog.example.test max-tasks=7/s);
    const responses = await runInside('one', 'curl -sf --unix-socket /run/panal/docker.sock "http://panal/{panal/dashboard,panal/audit,swarm,info}"');
    assert.ok(responses.includes(provider.issuer) && !responses.includes(CLIENT_SECRET.slice(0, 8)));
});

test('a viewer, a deployer and an administrator get their roles, and no local user', async () => {
    await createUser('vito', { Admin: true });
    for (const [account, name, role] of [['viewer', 'vito-2', 'view=blog'], ['deployer', 'dora', 'deploy=blog'], ['admin', 'olga', 'admin']]) {
        provider.rotateKey();
        const { page } = await visit(account, '/cluster/account');
        pages[account] = page;
        await page.getByRole('heading', { name, exact: true }).waitFor();
        assert.match(await panal('user ls'), new RegExp(`^${name} +${role}( |$)`, 'm'));
        assert.equal((await ask(page, '/services/blog_web')).status, 200);
        assert.equal((await ask(page, '/services/bank_web')).status, account === 'admin' ? 200 : 404);
    }
    assert.match(await panal('audit --filter user=dora'), /sign-in/);
});

test('an account gets no link, passkey or key file', async () => {
    await assert.rejects(panal('user link olga'), /only through the identity provider/);
    await assert.rejects(panal('user update olga --new-key'), /rights of its groups/);
    assert.equal((await ask(pages.admin, '/panal/passkeys/options', 'POST')).status, 403);
});

test("the provider's refusal, and an account without a role, are explained", async () => {
    const { page, click, close } = await visit('nobody', '/', 'es');
    await page.getByText('access_denied').waitFor();
    await click('Volver');
    await authenticate(page, 'guest');
    await page.getByText('none of its groups (/guests/ops)').waitFor();
    await inspect(page, 'oidc-refused');
    assert.doesNotMatch(await panal('user ls'), /gus/);
    await close();
});

test('a code works only with the cookie of its browser, at any manager, and once', async () => {
    const { page, close } = await openDevice();
    await page.route('**/api/sign-in/oidc', (route) => route.abort());
    await page.goto('/');
    const [request] = await Promise.all([page.waitForRequest('**/api/sign-in/oidc'), authenticate(page, 'viewer')]);
    const [{ name, value }] = await page.context().cookies(swarm.origin);
    await close();
    /** @param {string} path @param {string} cookie @param {object} body */
    const post = (path, cookie, body) =>
        runInside('one', `curl -sik --resolve ${NAME}:443:${swarm.managers.one} ${swarm.origin}/api/sign-in/${path} -H 'Origin: ${swarm.origin}' -b '${name}=${cookie}' --json '${JSON.stringify(body)}'`);
    const [, otherCookie] = (await post('oidc/begin', '', {})).match(/__Host-panal-oidc=([^;]+)/) ?? assert.fail('no cookie');

    assert.match(await post('oidc', '', { ...request.postDataJSON(), Secret: value }), /^\S+ 401/);
    assert.match(await post('oidc', otherCookie, request.postDataJSON()), /another browser/);
    assert.match(await post('oidc', value, request.postDataJSON()), /"User":"vito-2"/);
    assert.match(await post('oidc', value, request.postDataJSON()), /used already/);
});

test('a login needs a recent authentication, and its key ends with the session or the group', async () => {
    provider.backdate(3600);
    const { page } = await visit('deployer');
    await awaitLive(page);
    provider.backdate(0);
    assert.equal((await ask(page, '/panal/keys', 'POST')).status, 428);
    const laptop = await createLaptop();
    const { link, code, ended } = await laptop.beginLogin();
    await page.goto(link);
    await authenticate(page, 'deployer');
    await approve(page, code);
    const sessionEnd = (await ask(page, '/panal/session')).body.ExpiresAt.slice(0, 19);
    assert.match(await ended, new RegExp(`Logged in as dora until ${sessionEnd}.*exit 0`, 's'));
    assert.equal(await laptop.run('docker service ls --format {{.Name}}'), 'blog_web\nexit 0');

    accounts.deployer.groups = [];
    await (await visit('deployer')).page.getByText('names no groups').waitFor();

    await page.goto('/');
    assert.equal((await ask(page, '/services')).status, 401);
    assert.match(await laptop.run('docker service ls'), /unknown to this swarm/);
});

test('a removed account stays out until it is readmitted', async () => {
    await panal('user rm vito-2');
    const { page, click } = await visit('viewer');
    await page.getByText('user vito-2 was removed').waitFor();
    assert.match(await serve('--oidc-readmit vito-2'), /exit 0/);
    await click('Go back');
    await click('Sign in with ' + swarm.host);
    await awaitLive(page);
    pages.viewer = page;
});

test('while the provider is down, roles change at once, and removing it ends its users', async () => {
    provider.stop();
    assert.match(await serve('--oidc-role ops:view=blog'), /group support no longer has a role.*exit 0/s);
    assert.equal((await ask(pages.viewer, '/services')).status, 401);
    assert.equal((await ask(pages.admin, '/services/bank_web')).status, 404);
    assert.match(await serve('--oidc-issuer ""'), /exit 0/);
    await pages.admin.getByText('Your session has ended').waitFor();
});

test('an account that the provider disables or moves loses its session, its key and its rights without a sign-in', async (context) => {
    /** @type {Record<string, import('./profiles.mjs').Account>} */
    const staff = { leaver: { preferred_username: 'leo', groups: ['bloggers'] }, mover: { preferred_username: 'mia', groups: ['ops'] } };
    const refreshing = await startProvider(staff, { ...profiles.authelia, accessSeconds: 3 });
    context.after(() => void refreshing.stop());
    assert.match(await configure(refreshing.issuer), /exit 0/);
    const mover = (await visit('mover')).page;
    await awaitLive(mover);
    const leaver = (await visit('leaver')).page;
    await awaitLive(leaver);
    const laptop = await createLaptop();
    const { link, code, ended } = await laptop.beginLogin();
    await leaver.goto(link);
    await approve(leaver, code);
    assert.match(await ended, /exit 0/);
    const firstEnd = (await ask(leaver, '/panal/session')).body.ExpiresAt;
    await eventually(() => ask(leaver, '/panal/session'), ({ body }) => body.ExpiresAt !== firstEnd);
    assert.equal(await laptop.run('docker service ls --format {{.Name}}'), 'blog_web\nexit 0');

    delete staff.leaver;
    staff.mover.groups = ['support'];

    await eventually(() => ask(leaver, '/services'), ({ status }) => status === 401);
    assert.match(await laptop.run('docker service ls'), /unknown to this swarm/);
    await eventually(() => ask(mover, '/services/bank_web'), ({ status }) => status === 404);
    assert.match(await serve('--oidc-issuer ""'), /exit 0/);
});
