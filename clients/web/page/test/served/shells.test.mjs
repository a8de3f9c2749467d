// A deployer's shell in a task, while the browser is away.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { eventually } from '../browser.mjs';
import { createUser, panal, runInside, signIn } from './swarm.mjs';

const inTask = (/** @type {string} */ script) => runInside('one', `docker exec $(docker ps -q -f name=blog_web.1) sh -c '${script}'`);

/** Signs a new deployer in, and starts a command in a shell, whose process is then in `/tmp/pid`. @param {import('node:test').TestContext} context @param {string} command */
async function startShell(context, command) {
    await createUser('selma', { Deploy: ['blog', 'notes'], Grants: { Names: ['blog.example.test'] } });
    await inTask('rm -f /tmp/pid /tmp/done');
    const { page, click, close } = await signIn('selma');
    context.after(close);
    const shows = (/** @type {string} */ text) => page.locator('.xterm-rows', { hasText: text }).waitFor();
    await page.goto('/cluster/services/blog_web');
    const opening = page.waitForEvent('websocket', (socket) => socket.url().includes('/terminals/'));
    await click('Shell in blog_web.1');
    await shows('#');
    await page.keyboard.type(`echo $$ >/tmp/pid; ${command}\n`);
    await inTask('until [ -s /tmp/pid ]; do sleep 0.1; done');
    return { page, click, shows, url: (await opening).url() };
}

const awaitShellsEnd = () => eventually(() => inTask('ls /proc/$(cat /tmp/pid)/status 2>/dev/null; true'), (found) => !found);

test('a command outlasts a minute offline and a reload, and ends when its dialog is closed', async (context) => {
    const { page, click, shows } = await startShell(context, 'sleep 62; touch /tmp/done; echo $((6 * 7))x; sleep 900');

    await page.context().setOffline(true);
    // Chromium keeps open sockets while it plays offline. This event makes the page replace them.
    await page.evaluate(() => dispatchEvent(new Event('online')));
    await page.locator('.terminal-lost').waitFor();
    await eventually(() => inTask('sleep 2; ls /tmp'), (files) => files.includes('done'));
    await page.context().setOffline(false);

    await shows('42x');
    await page.reload();
    await click('Shell in blog_web.1');
    await shows('42x');
    await click('Close');
    await awaitShellsEnd();
});

test('a shell that waits for its browser belongs to that session, and ends with the right to it', async (context) => {
    const { page, url } = await startShell(context, 'sleep 900');
    await page.goto('/licences.txt');
    const other = await signIn('selma');
    context.after(other.close);
    /** Returns the first message of a request to resume the shell. @param {import('playwright-core').Page} tab */
    const resume = (tab) =>
        tab.evaluate((address) => new Promise((done, fail) => {
            const socket = new WebSocket(address + '&resume=true');
            socket.onerror = () => fail(new Error('refused'));
            socket.onmessage = ({ data }) => {
                done(data);
                socket.close();
            };
        }), url);

    assert.equal(await resume(other.page), '{"gone":true}');
    assert.equal(await resume(page), '{"reset":true}');

    await panal('user update selma --deploy-rm blog');

    await awaitShellsEnd();
    await eventually(() => resume(page), (message) => message === '{"gone":true}');
});
