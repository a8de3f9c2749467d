// An administrator's pages: users and the audit log.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { eventually } from '../browser.mjs';
import { awaitLive, createLink, createUser, inspect, openDevice, panal, signIn } from './swarm.mjs';

await createUser('otto', { Admin: true });
const { page, click, choose, confirm, follow } = await signIn('otto');
const guest = await openDevice();

async function sendLinkToGuest() {
    await click('Copy');
    await page.getByText('The link is copied').waitFor();
    await guest.page.goto(await page.evaluate(() => navigator.clipboard.readText()));
    await confirm('Close');
    await guest.click('Sign in');
    await guest.click('Not now');
    await awaitLive(guest.page);
}

test('an invited user signs in with the copied link', async () => {
    await follow('Users');
    await click('Invite…');
    await confirm('Cancel');
    await click('Invite…');
    await page.getByLabel(/^Name/).fill('ines');
    await page.getByLabel(/^Role/).selectOption('Deployer');
    await page.getByLabel('Stacks to deploy').fill('blog');
    await page.getByLabel('Stacks to view').fill('bank');
    await page.getByLabel('Host names').fill('blog.example.test');
    await inspect(page, 'invite');
    await confirm('Create the link');
    await page.getByRole('dialog', { name: 'Link for ines' }).waitFor();
    await inspect(page, 'invite-link');
    await sendLinkToGuest();
    await inspect(page, 'users');
    await guest.follow('Services');
    await guest.page.getByRole('link', { name: 'bank_web' }).waitFor();
});

test("a lost right leaves the user's open page, and quotas stay", async () => {
    await panal('user update ines --max-tasks 7');
    await page.reload();
    await choose('Actions for ines', 'Change rights');
    await page.getByLabel('Stacks to view').fill('');
    await confirm('Save');
    await guest.page.getByRole('link', { name: 'bank_web' }).waitFor({ state: 'detached' });
    await guest.page.getByRole('link', { name: 'blog_web' }).waitFor();
    assert.match(await panal('user ls'), /ines.*max-tasks=7/);
});

test('an action that needs a recent sign-in waits for a link or a passkey', async () => {
    // The daemon's first response is replaced, because a session needs ten minutes to get it.
    const refuseOnce = (/** @type {RegExp} */ url) => page.route(url, (route) => route.fulfill({ status: 428, json: { message: 'sign in again' } }), { times: 1 });
    await follow('otto');
    await click('Add a passkey');
    await page.getByRole('cell', { name: 'Linux' }).waitFor();
    await follow('Users');
    await refuseOnce(/ines\/link/);
    await choose('Actions for ines', 'New link');
    await page.getByText('Confirm that it is you').waitFor();
    await inspect(page, 'recent-sign-in');
    await confirm('Cancel');
    await page.getByText('sign in again').waitFor();

    await refuseOnce(/ines\/revoke/);
    await choose('Actions for ines', 'Revoke');
    await confirm('Revoke');
    await page.getByLabel('Paste a new link').fill(await createLink('otto'));
    await confirm('Use the link');
    await guest.page.getByText('Your session has ended').waitFor();

    await refuseOnce(/ines\/link/);
    await choose('Actions for ines', 'New link');
    await confirm('Sign in with a passkey');
    await sendLinkToGuest();
});

test("a removed user's shell closes", async () => {
    await guest.page.goto('/cluster/services/blog_web');
    const opening = guest.page.waitForEvent('websocket', (socket) => socket.url().includes('/terminals/'));
    await guest.page.getByRole('button', { name: /shell/i }).first().click();
    await guest.page.locator('.xterm-rows').getByText('#').click({ force: true });
    await guest.page.keyboard.type('echo $((6 * 7))x\n');
    await guest.page.locator('.xterm-rows').getByText('42x').waitFor();
    // The page closes its own shell when it notices, so a second shell in a tab without the page shows what the server does.
    const tab = await guest.page.context().newPage();
    await tab.goto('/licences.txt');
    const shell = await tab.evaluateHandle((url) => new WebSocket(url), (await opening).url());
    await eventually(() => shell.evaluate((socket) => socket.readyState === WebSocket.OPEN), Boolean);

    await choose('Actions for ines', 'Remove');
    await confirm('Remove');

    await eventually(() => shell.evaluate((socket) => socket.readyState === WebSocket.CLOSED), Boolean);
    await guest.page.getByText('Your session has ended').waitFor();
});

test('the audit log says who did that', async () => {
    await follow('Audit log');
    await page.getByRole('row', { name: /ines.*exec/ }).first().waitFor();
    await inspect(page, 'audit');
    await page.getByLabel('User', { exact: true }).fill('otto');
    await page.getByLabel('Action', { exact: true }).fill('user.remove');
    await click('Show');
    await page.getByRole('row', { name: /exec/ }).first().waitFor({ state: 'detached' });
    await page.getByRole('row', { name: /otto user.remove ines/ }).first().waitFor();
    await page.getByLabel('Until').fill('2020-01-01');
    await click('Show');
    await page.getByText('No line matches').waitFor();
});
