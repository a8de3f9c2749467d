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

test('an action that needs a recent sign-in waits for the same user’s link or passkey', async () => {
    // The daemon's first response is replaced, because a session needs ten minutes to get it.
    const refuseOnce = (/** @type {RegExp} */ url) => page.route(url, (route) => route.fulfill({ status: 428, json: { message: 'this action needs a sign-in of the last ten minutes: sign in again' } }), { times: 1 });
    await follow('otto');
    await click('Add a passkey');
    await page.getByRole('cell', { name: 'Linux' }).waitFor();
    await follow('Users');
    await refuseOnce(/ines\/link/);
    await choose('Actions for ines', 'New link');
    await page.getByText('Confirm that it is you').waitFor();
    await inspect(page, 'recent-sign-in');
    await confirm('Cancel');
    await page.getByText('Nothing was done: this action needs a sign-in').waitFor();

    await refuseOnce(/ines\/revoke/);
    await choose('Actions for ines', 'Revoke');
    await confirm('Revoke');
    await page.getByLabel('Paste a new link').fill(await createLink('ines'));
    await confirm('Use the link');
    await page.getByText('This link is for another user').waitFor();
    assert.match(await panal('user credentials ines'), /^\w+ +link /m);
    await page.getByLabel('Paste a new link').fill(await createLink('otto'));
    await confirm('Use the link');
    await guest.page.getByText('Your session has ended').waitFor();

    await refuseOnce(/ines\/link/);
    await choose('Actions for ines', 'New link');
    await confirm('Sign in with a passkey');
    await sendLinkToGuest();
});

test("a new link names the earlier ones, and a user's sign-ins are revoked one by one", async () => {
    await createLink('ines');
    await choose('Actions for ines', 'New link');
    await page.getByText('Earlier links that still work: 1').waitFor();
    await inspect(page, 'earlier-links');
    await confirm('Revoke earlier links');
    await page.getByText('Earlier links that still work').waitFor({ state: 'detached' });
    await confirm('Close');

    await choose('Actions for ines', 'Sign-ins and keys');
    await page.getByRole('row', { name: /Session by a link/ }).waitFor();
    await inspect(page, 'credentials');
    await page.getByRole('row', { name: /Unused link/ }).getByRole('button').click();
    await page.getByRole('dialog', { name: /^Revoke/ }).getByRole('button', { name: 'Revoke' }).click();

    await page.getByRole('row', { name: /Unused link/ }).waitFor({ state: 'detached' });
    assert.deepEqual((await panal('user credentials ines')).match(/(?<=^[0-9a-f]+ +)\w+/gm), ['session']);
    await confirm('Close');
});

test('a shell outlasts new rights, and the form warns before it takes one away', async () => {
    await guest.page.goto('/cluster/services/blog_web');
    await guest.page.getByRole('button', { name: /shell/i }).first().click();
    await guest.page.locator('.xterm-rows').getByText('#').click({ force: true });
    await guest.page.keyboard.type('kept=$((6 * 7)); echo ${kept}x\n');
    await guest.page.locator('.xterm-rows').getByText('42x').waitFor();
    const warning = page.getByText('ends the open shells of ines');

    await choose('Actions for ines', 'Change rights');
    await page.getByLabel('Host names').fill('other.example.test');
    await warning.waitFor();
    await page.getByLabel('Host names').fill('blog.example.test, other.example.test');
    await warning.waitFor({ state: 'detached' });
    // The daemon ends the page's live data in the same pass in which it would end the shell.
    await Promise.all([guest.page.waitForEvent('websocket', (socket) => socket.url().endsWith('/live')), confirm('Save')]);
    await awaitLive(guest.page);

    await guest.page.keyboard.type('echo ${kept}y\n');
    await guest.page.locator('.xterm-rows').getByText('42y').waitFor();
    await guest.confirm('Close');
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
    assert.doesNotMatch(await panal('audit -n 5000'), /session\.inspect/);
    await page.getByLabel('User', { exact: true }).fill('TTO');
    await page.getByLabel('Action', { exact: true }).fill('Remove');
    await click('Show');
    await page.getByRole('row', { name: /exec/ }).first().waitFor({ state: 'detached' });
    await page.reload();
    await page.getByRole('row', { name: /\d\d:\d\d:\d\d .* otto user.remove ines/ }).first().waitFor();
    assert.equal(await page.getByRole('row', { name: /exec/ }).count(), 0);
    assert.equal(await page.getByLabel('User', { exact: true }).inputValue(), 'TTO');
    await page.getByLabel('Action', { exact: true }).fill('user.create');
    await click('Show');
    await page.getByRole('row', { name: /user.create ines .*View=bank, Deploy=blog, Names=blog.example.test/ }).first().waitFor();
    await page.getByLabel('Until').fill('2020-01-01');
    await click('Show');
    await page.getByText('No line matches').waitFor();
});

test('a long name leaves all columns of the audit log on a phone', async (context) => {
    const name = 'n'.repeat(64);
    await createUser(name, { View: ['blog'] });
    context.after(() => panal('user rm ' + name));
    await (await signIn(name)).close();
    await page.setViewportSize({ width: 360, height: 640 });
    await page.goto('/cluster/audit?object=nnn');
    await page.getByRole('row', { name: /sign-in/ }).first().waitFor();
    assert.ok(await page.locator('.list-rows').evaluate((rows) => rows.scrollWidth <= rows.clientWidth));
    await inspect(page, 'audit-long-name');
});

test("a question closes with its user's session", async () => {
    await createUser('ines', { View: ['blog'] });
    await page.goto('/cluster/users');
    await choose('Actions for ines', 'Remove');
    await page.getByRole('dialog').waitFor();

    await panal('user rm otto ines');

    await page.getByText('Your session has ended').waitFor();
    assert.equal(await page.getByRole('dialog').count(), 0);
});
