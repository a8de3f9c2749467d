// A deployer's site on a sibling name, which a signed-in administrator visits.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { awaitLive, createLink, createUser, panal, runInside, signIn, swarm } from './swarm.mjs';

await createUser('nora', { Admin: true });
const { page } = await signIn('nora', { isAsShipped: true });
const site = await page.context().newPage();
await site.goto('https://blog.example.test');
const API = swarm.origin + '/api/cluster';

/** @param {import('playwright-core').Page} from @param {string} url @param {object} data */
const post = (from, url, data) => from.evaluate(([target, body]) => fetch(target, { method: 'POST', mode: 'no-cors', credentials: 'include', referrerPolicy: 'origin', body: new Blob([body]) }).then((response) => response.text(), String), [url, JSON.stringify(data)]);

test("it cannot post, though the same request works from the dashboard's page", async () => {
    await post(site, API + '/engine/panal/users/planted/create', { Rights: { Admin: true } });
    const response = await post(page, API + '/engine/panal/users/intended/create', { Rights: { Admin: true } });

    assert.deepEqual((await panal('user ls')).match(/planted|intended/g), ['intended'], response);
});

test('it cannot open a shell', { timeout: 90_000 }, async () => {
    const task = await panal('service ps -q --no-trunc --filter desired-state=running bank_web');
    /** @param {import('playwright-core').Page} from @param {string} file */
    const touch = (from, file) =>
        from.evaluate(
            ([url, name]) =>
                new Promise((resolve) => {
                    const socket = new WebSocket(url);
                    socket.onopen = () => socket.send(new TextEncoder().encode(`: >/tmp/${name}; exit\n`));
                    socket.onclose = () => resolve(null);
                }),
            [`${API.replace('https', 'wss')}/tasks/${task}/terminals/a`, file],
        );

    await touch(site, 'by-neighbour');
    await touch(page, 'by-dashboard');

    assert.equal(await runInside('one', 'docker exec $(docker ps -qf name=bank_web) sh -c "echo /tmp/by-*"'), '/tmp/by-dashboard');
});

test('it cannot read, embed or frame anything, nor keep a window', async () => {
    const icon = swarm.origin + (await page.locator('link[rel=icon]').getAttribute('href'));
    const outcomes = await site.evaluate(
        async ([api, src]) => {
            const attempts = [fetch(api, { credentials: 'include' }), fetch(api, { credentials: 'include', mode: 'no-cors' }), Object.assign(new Image(), { src }).decode()];
            return (await Promise.allSettled(attempts)).map(({ status }) => status);
        },
        [API, icon],
    );
    assert.deepEqual(outcomes, ['rejected', 'rejected', 'rejected']);
    await site.evaluate((src) => new Promise((onload) => document.body.append(Object.assign(document.createElement('iframe'), { src, onload }))), swarm.origin);
    assert.notEqual(await site.frames()[1].evaluate(() => location.origin), swarm.origin);

    const [popup, handle] = await Promise.all([page.context().waitForEvent('page'), site.evaluateHandle((url) => ({ window: open(url) }), swarm.origin)]);
    await awaitLive(popup);
    assert.equal(await handle.evaluate(({ window }) => window?.closed), true);
    await popup.close();
});

test('neither its link nor its cookies replace the session', async () => {
    await createUser('mallory', { Deploy: ['blog'] });
    await post(site, swarm.origin + '/api/sign-in/link', { Token: (await createLink('mallory')).split('#link=')[1] });
    await site.evaluate(() => {
        const cookies = ['__Host-panal=x', '__host-panal=x', '=__Host-panal=x', '\u2000__Host-panal=x', 'a="', 'b=, __Host-panal=x', 'c=' + 'c'.repeat(4000), 'd=' + 'd'.repeat(4000)];
        for (const cookie of cookies) document.cookie = cookie + '; Domain=example.test; Path=/; Secure';
    });

    await page.reload();

    await awaitLive(page);
    assert.equal(await page.locator('.account-link').innerText(), 'nora');
});
