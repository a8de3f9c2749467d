// A session's page: its map, the width of its terminals, and what it does with errors and unsaved text.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { screen, type } from '../browser.mjs';
import { api, choose, click, confirm, follow, page, run, session } from '../shared.mjs';

async function openTerminal() {
    await page.goto(session);
    await page.locator('.machine-name', { hasText: 'manager1' }).click();
}

test('the map groups by stack, shows a crash loop, is searched, and leads to the pages', async (context) => {
    const idle = Array.from({ length: 12 }, (_, at) => `idle${at}: {image: busybox, deploy: {replicas: 0}}`);
    const crashing = 'crashing: {image: busybox, command: [sh, -c, exit 3], deploy: {restart_policy: {delay: 100ms}}}';
    context.after(() => run('docker stack rm map'));
    await run(`echo 'services: {${[crashing, ...idle].join(', ')}}' | docker stack deploy --detach --resolve-image never -c - map`);
    await openTerminal();
    await page.locator('.picture-troubles .bad', { hasText: 'map_crashing · crash loop: exited with status 3' }).waitFor();

    await page.getByRole('searchbox', { name: 'Find a service or stack' }).fill('map_cr');
    await page.locator('.services button', { hasText: 'idle1' }).first().waitFor({ state: 'detached' });
    assert.deepEqual(await page.locator('.services-stack > p, .service-name').allTextContents(), ['map', 'crashing']);
    await page.locator('.services button').click();
    await follow('Open its page');
    await page.getByRole('heading', { name: 'map_crashing', level: 1 }).waitFor();
});

test("beside a lesson and below the map, docker's tables fit the terminal", async (context) => {
    await openTerminal();
    await click('Lesson');
    context.after(() => page.goto(session));
    await page.locator('.lesson').waitFor();
    await page.locator('.map .column').first().waitFor();
    await page.waitForFunction(() => (document.querySelector('.pane.chosen .xterm-screen')?.clientWidth ?? Infinity) < 1026);
    await type(page, 'clear; echo columns=$(stty size | cut -d" " -f2)', /columns=\d+/);
    // As many as `docker service ps nginx_server` has with a failed task.
    assert.ok(Number((await screen(page)).match(/columns=(\d+)/)?.[1]) >= 143, await screen(page));
});

test('the editor asks before it loses text, and a new file replaces none', async () => {
    await run('printf kept > /root/map.txt');
    await page.goto(session + '/cluster');
    await follow('Terminals');
    await choose('More for manager1', 'Files and editor');
    await click('New file');
    await page.getByLabel('Path').fill('/root/map.txt');
    await confirm('Create');
    await page.locator('.cm-content', { hasText: 'kept' }).click();
    await page.keyboard.insertText(' and typed');
    const typed = page.locator('.cm-content', { hasText: 'kept and typed' });

    for (const leave of [() => choose('More for terminals', 'Close this tab'), () => follow('Dashboard'), () => page.evaluate(() => history.back())]) {
        await leave();
        await confirm('Cancel');
        await page.waitForURL('**' + session);
        await typed.waitFor();
    }
    const dialogOpened = page.waitForEvent('dialog');
    await page.evaluate(() => void setTimeout(() => location.reload()));
    await (await dialogOpened).dismiss();
    await typed.waitFor();

    await choose('More for terminals', 'Close this tab');
    await confirm('Discard them');
    await page.locator('.files').waitFor({ state: 'detached' });
    assert.equal(await run('cat /root/map.txt && rm /root/map.txt'), 'kept');
    await follow('Dashboard');
    await page.waitForURL('**/cluster');
});

test('an error shows no key, and goes away', async (context) => {
    const other = await page.context().browser()?.newContext({ locale: 'en-GB', viewport: { width: 390, height: 780 } });
    assert.ok(other);
    context.after(() => other.close());
    // The clock of a context cannot be given back, so this one is its own.
    const phone = await other.newPage();
    await phone.clock.install();
    await phone.route('**/extend', (route) => route.fulfill({ status: 409, json: { message: `${api}/extend is refused` } }));
    await phone.goto(new URL(session, page.url()).href);
    await phone.getByRole('button', { name: 'Extend' }).click();
    assert.equal(await phone.locator('.toast.bad p').textContent(), '/api/sessions/…/extend is refused');
    await phone.clock.fastForward(13_000);
    await phone.locator('.toast').waitFor({ state: 'detached' });
});

test('a phone has the link to the dashboard too', async (context) => {
    context.after(() => page.setViewportSize({ width: 1366, height: 768 }));
    await page.setViewportSize({ width: 390, height: 780 });
    await page.goto(session);
    await follow('Dashboard');
    await page.locator('.dashboard').waitFor();
});
