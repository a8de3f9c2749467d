import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { eventually, handsOn, openBrowser, type } from '../browser.mjs';
import { page, run, session } from '../shared.mjs';

test('the terminal shows its last column whole', async (context) => {
    context.after(() => page.setViewportSize({ width: 1366, height: 768 }));
    for (const width of [1280, 1366, 1440]) {
        await page.setViewportSize({ width, height: 768 });
        await page.goto(session);
        await type(page, `clear; printf "%0$COLUMNS"'d\\n' ${width}`, new RegExp(`0{50}${width}`));
        const hidden = await page.locator('.pane.chosen .xterm-rows > div').first().evaluate((row) => {
            const edges = [row, /** @type {Element} */ (row.closest('.terminal-place'))].map((element) => element.getBoundingClientRect().right);
            return (row.lastElementChild?.getBoundingClientRect().right ?? Infinity) - Math.min(innerWidth, ...edges);
        });
        assert.ok(hidden < 1, `${hidden} px are cut off at ${width} px`);
    }
});

test("a phone's shell has the focus, outlasts the network and a reload, and ends with its dialog", async (context) => {
    await run('docker service create --quiet --name shelled --constraint node.role==manager --stop-signal KILL busybox sleep 900');
    context.after(() => run('docker service rm shelled'));
    const inTask = (/** @type {string} */ script) => run(`docker exec $(docker ps -q -f name=shelled) sh -c '${script}'`);
    const phone = await openBrowser({ isMobile: true, hasTouch: true, viewport: { width: 390, height: 720 } });
    context.after(phone.close);
    phone.expects(/ERR_INTERNET_DISCONNECTED/);
    const { click, confirm } = handsOn(phone.page);
    const shows = (/** @type {string} */ text) => phone.page.locator('.task-shell .xterm-rows', { hasText: text }).waitFor();
    /** Loses the connection, and gets it back after some work. @param {() => Promise<unknown>} work */
    async function whileOffline(work) {
        await phone.page.context().setOffline(true);
        // Chromium keeps open sockets while it plays offline. This event makes the page replace them.
        await phone.page.evaluate(() => dispatchEvent(new Event('online')));
        await phone.page.locator('.terminal-lost').waitFor();
        await work();
        await phone.page.context().setOffline(false);
    }
    await phone.page.goto(session + '/cluster/services/shelled');
    await click(/^Shell in/);
    await shows('#');
    await phone.page.keyboard.type('echo $$ >/pid; until [ -e /go ]; do sleep 1; done; echo $((6 * 7))x\n');
    await inTask('until [ -s /pid ]; do sleep 0.1; done');

    await whileOffline(async () => {});
    await phone.page.locator('.terminal-lost').waitFor({ state: 'detached' });
    await phone.page.reload();
    await inTask('touch /go');
    await click(/^Shell in/);
    await shows('42x');

    const awaitEnd = () => eventually(() => inTask('ls /proc/$(cat /pid)/status 2>/dev/null; true'), (found) => !found);
    await whileOffline(() => inTask('kill -9 $(cat /pid); rm /go').then(awaitEnd));
    await shows('The shell ended');
    await shows('42x');
    await phone.page.keyboard.press('Enter');
    await phone.page.locator('.task-shell .xterm-rows', { hasText: '#', hasNotText: '42x' }).waitFor();
    await phone.page.keyboard.type('echo $$ >/pid; echo $((7 * 7))x; sleep 900\n');
    await shows('49x');
    await confirm('Close');
    await awaitEnd();

    await phone.page.goto(session);
    await phone.page.locator('.areas').getByRole('button', { name: 'Machines' }).click();
    await phone.page.locator('.machine-name', { hasText: 'worker1' }).click();
    await phone.page.getByRole('tabpanel', { name: 'worker1' }).locator('textarea:focus').waitFor({ state: 'attached' });
});
