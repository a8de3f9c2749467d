// Links, passkeys and signing out, for each role.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { awaitLive, createLink, createUser, inspect, openDevice, sendTo, signIn, swarm } from './swarm.mjs';

for (const { name, rights, role, services, mayScale } of [
    { name: 'vera', rights: { View: ['bank'] }, role: 'Viewer', services: ['bank_web'], mayScale: false },
    { name: 'dana', rights: { Deploy: ['blog'], Grants: { Names: ['blog.example.test'] } }, role: 'Deployer', services: ['blog_web'], mayScale: true },
    { name: 'ana', rights: { Admin: true }, role: 'Administrator', services: ['bank_web', 'blog_web'], mayScale: true },
]) {
    test(`${role}: signs in by a link and then by a passkey, and sees only their part`, async (context) => {
        await createUser(name, rights);
        const { page, button, click, follow, close } = await openDevice();
        context.after(close);
        const look = (/** @type {string} */ what) => name === 'dana' && inspect(page, what);
        let received = '';
        page.on('websocket', (socket) => {
            received += socket.url();
            socket.on('framereceived', ({ payload }) => (received += payload));
        });
        /** @type {string[]} */
        const refused = [];
        page.on('response', (response) => response.status() > 401 && refused.push(`${response.status()} ${response.url()}`));

        await page.goto(await createLink(name));
        await button('Sign in').waitFor();
        assert.equal(page.url(), swarm.origin + '/cluster');
        assert.deepEqual(await page.context().cookies(), [], 'opening a link redeems nothing');
        await look('link');
        await page.reload();
        await click('Sign in');
        await button('Not now').waitFor();
        await look('passkey-offer');
        await click('Add a passkey');
        await follow(name);
        await page.getByText(role, { exact: true }).waitFor();
        await look('account');
        const [cookie] = await page.context().cookies();
        assert.deepEqual([cookie.name, cookie.secure, cookie.httpOnly, cookie.sameSite], ['__Host-panal', true, true, 'Strict']);
        const askOthers = () => Promise.all(Object.values(swarm.managers).map((address) => sendTo(address, '/api/cluster', { cookie })));
        assert.deepEqual(await askOthers(), [200, 200, 200]);
        await Promise.all([page.waitForEvent('load'), click('Sign out')]);
        assert.deepEqual(await askOthers(), [401, 401, 401]);

        await page.goto('/cluster/services/' + services[0]);
        await button('Sign in with a passkey').waitFor();
        await look('sign-in');
        await click('Sign in with a passkey');
        await page.getByText(services[0] + '.1').first().waitFor();
        assert.equal(await button('Scale…').count(), Number(mayScale));
        assert.equal(await page.getByRole('link', { name: 'Users', exact: true }).count(), Number(name === 'ana'));
        for (const link of await page.locator('.dashboard > nav a').all()) {
            await link.click();
            await link.and(page.locator('[aria-current=page]')).waitFor();
            await page.locator('.page-empty .spinner').first().waitFor({ state: 'detached' });
        }
        assert.deepEqual(['bank_web', 'blog_web', 'token='].filter((word) => received.includes(word)), services);
        assert.deepEqual(refused, []);
    });
}

test('a link works once, also at three managers together; then its page says what to do', async (context) => {
    const link = await createLink('vera');
    const body = { Token: link.split('#link=')[1] };
    const statuses = await Promise.all(Object.values(swarm.managers).map((address) => sendTo(address, '/api/sign-in/link', { body })));
    assert.deepEqual(statuses.sort(), [200, 401, 401]);

    const { page, button, click, close } = await openDevice({ locale: 'es' });
    context.after(close);
    await page.goto(link);
    await click('Iniciar sesión');
    await page.getByText('Pide otro a un administrador').waitFor();
    await inspect(page, 'used-link');
    await click('Iniciar sesión de otra forma');
    await button('Entrar con una llave de acceso').waitFor();
});

test('a removed passkey signs nobody in, and signing out reaches every tab', async (context) => {
    await createUser('vera', { View: ['bank'] });
    const { page, click, confirm, follow, close } = await signIn('vera');
    context.after(close);
    await follow('vera');
    await click('Add a passkey');
    await click('Remove');
    await confirm('Remove');
    await page.getByText('you need a new link each time').waitFor();
    const tab = await page.context().newPage();
    await tab.goto('/');
    await awaitLive(tab);

    await Promise.all([page.waitForEvent('load'), click('Sign out')]);

    await tab.getByText('Your session has ended').waitFor();
    await click('Sign in with a passkey');
    await page.getByText('did not accept this passkey').waitFor();
});

test("another user's passkey does not confirm a sign-in", async (context) => {
    await createUser('pia', { Admin: true });
    await createUser('pau', { View: ['bank'] });
    const devices = [await signIn('pia'), await signIn('pau')];
    context.after(() => Promise.all(devices.map((device) => device.close())));
    for (const device of devices) {
        await device.page.goto('/cluster/account');
        await device.click('Add a passkey');
        await device.page.getByRole('cell', { name: 'Linux' }).waitFor();
    }
    const { page, click, choose, confirm, follow } = devices[1];
    await page.goto(await createLink('pia'));
    await click('Sign in');
    await click('Not now');
    await follow('Users');
    // The daemon's response is replaced, because a session needs ten minutes to get it.
    await page.route(/pau\/link/, (route) => route.fulfill({ status: 428, json: { message: 'sign in again' } }));
    await choose('Actions for pau', 'New link');

    await confirm('Sign in with a passkey');

    await page.getByText('This passkey is of another user').waitFor();
    await page.reload();
    await page.getByRole('link', { name: 'pia', exact: true }).waitFor();
});
