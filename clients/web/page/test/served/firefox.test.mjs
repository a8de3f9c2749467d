// The three ways to sign in, in Firefox, which verifies the certificates, and is behind a proxy as in a school.
import { strict as assert } from 'node:assert';
import { after, test } from 'node:test';
import { launchFirefox } from '../firefox.mjs';
import { NAME } from './laptop.mjs';
import { CLIENT_SECRET, PROVIDERS_CA, serve, startProvider, trustProviders } from './provider.mjs';
import { createLink, createUser, panal, swarm } from './swarm.mjs';

const hosts = { [NAME]: swarm.address, 'blog.example.test': swarm.address, [swarm.host]: swarm.host };
const firefox = await launchFirefox(hosts, [await panal('route ca'), PROVIDERS_CA]);
after(firefox.close);

/** Waits until the dashboard shows a task, which arrives over its WebSocket. */
const awaitTask = () => firefox.find('//*[contains(@class, "dashboard") and not(@data-freshness="stale")]//*[contains(text(), "blog_web.1")]');
/** @param {string} user */
async function signOut(user) {
    await firefox.click(user);
    await firefox.click('Sign out');
    await firefox.find('//h1[.="Sign in"]');
}

test('a link signs in, and adds a passkey', async () => {
    await createUser('fiona', { View: ['blog'] });
    await firefox.goto(await createLink('fiona'));
    await firefox.click('Sign in');
    await firefox.click('Add a passkey');
    await firefox.find('//a[normalize-space()="fiona"]');

    await firefox.goto(swarm.origin + '/cluster/services/blog_web');
    await awaitTask();
    const cookies = await firefox.cookies();
    assert.deepEqual(cookies.map(({ name, secure, httpOnly, sameSite }) => [name, secure, httpOnly, sameSite]), [['__Host-panal', true, true, 'Strict']]);
    assert.equal(await firefox.evaluate('return getComputedStyle(document.body, "::before").content'), 'none', 'the page takes Firefox for too old');
});

test("a sibling site can link to the dashboard, but cannot use the user's session", async () => {
    await firefox.goto('https://blog.example.test');
    const opens = `return new Promise((resolve) => Object.assign(new WebSocket('wss://${NAME}/api/cluster/live'), { onopen: () => resolve(true), onerror: () => resolve(false) }))`;
    assert.equal(await firefox.evaluate(opens), false);

    await firefox.evaluate(`location.assign('${swarm.origin}/cluster/services/blog_web')`);
    await awaitTask();
    assert.equal(await firefox.evaluate(opens), true);
});

test('the passkey signs in', async () => {
    await signOut('fiona');
    assert.deepEqual(await firefox.cookies(), []);

    await firefox.goto(swarm.origin + '/cluster/services/blog_web');
    await firefox.click('Sign in with a passkey');

    await awaitTask();
    await signOut('fiona');
});

test('the OIDC provider signs in, and the browser returns to its page', async (context) => {
    const provider = await startProvider({ fred: { preferred_username: 'fred', groups: ['support'] } });
    context.after(() => (provider.stop(), serve('--oidc-issuer ""')));
    await trustProviders();
    assert.match(await serve(`--oidc-issuer ${provider.issuer} --oidc-client-id panal --oidc-client-secret-file - --oidc-role support:view=blog`, CLIENT_SECRET), /exit 0/);

    await firefox.goto(swarm.origin + '/cluster/services/blog_web');
    await firefox.click('Sign in with ' + swarm.host);
    await firefox.submit('account', 'fred');

    await awaitTask();
    assert.equal(await firefox.evaluate('return location.pathname'), '/cluster/services/blog_web');
    await signOut('fred');
});
