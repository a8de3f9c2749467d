// A student who makes swarms by hand, in a session of three machines that are not named as the lessons' ones.
import { strict as assert } from 'node:assert';
import { after, afterEach, beforeEach, test } from 'node:test';
import { callsTo, eventually, handsOn, hasNoBarriers, openBrowser, screen, sees, type } from './browser.mjs';

const TIMEOUT_MS = 180_000;
const DRAIN_STEP = 1;
const MACHINES = ['node1', 'node2', 'node3'];

const browser = await openBrowser({ viewport: { width: 1600, height: 1000 } });
const { page } = browser;
const { button, click, choose, confirm } = handsOn(page);
page.setDefaultTimeout(TIMEOUT_MS);
const { key } = await browser.ask('POST', '/api/sessions', {});
const api = '/api/sessions/' + key;
const { run, until } = callsTo(browser, api);

const card = (/** @type {string} */ name) => page.locator('.machine', { hasText: name });
const map = page.locator('section.map');
/** Waits until the session rests with its machines in these states. @param {string[]} states */
const rests = (...states) => until('', (now) => now.state === 'ready' && String(now.machines.map((/** @type {Machine} */ machine) => machine.state)) === String(states));
/** Takes a machine out of any swarm, once its daemon responds. @param {string} name */
const leave = (name) => run('until docker info >/dev/null 2>&1; do sleep 0.2; done; docker swarm leave --force 2>&1 | grep -e "left the swarm" -e "not part of a swarm"', name);
/** @param {string} name @param {string} role @param {string} manager */
const join = async (name, role, manager) => run(await run(`docker swarm join-token ${role} | grep 'swarm join'`, manager), name);

/** Begins a lesson in the present machines. @param {RegExp} title */
async function beginLesson(title) {
    if ((await until('', Boolean)).lesson) await choose('More', 'Another lesson');
    else await page.locator('.top').getByRole('button', { name: 'Lesson', exact: true }).click();
    await click(title);
    await confirm('Begin');
}

for (let count = 1; count <= MACHINES.length; count++) {
    await browser.ask('POST', api + '/machines', {});
    await rests(...Array(count).fill('running'));
}

beforeEach(async () => {
    await page.goto('about:blank');
    await browser.ask('POST', api + '/start');
    await rests('running', 'running', 'running');
    await Promise.all(MACHINES.map(leave));
    await page.goto('/s/' + key);
});
afterEach(() => browser.hasNoErrors());
after(async () => {
    await page.goto('about:blank');
    await browser.ask('DELETE', api);
    await browser.close();
});

test('each of two swarms is shown, and neither after all machines have left', async () => {
    /** @param {string} name */
    async function create(name) {
        await run(`docker swarm init && docker service create -d --name of-${name} --replicas 0 --no-resolve-image busybox`, name);
        await card(name).getByText('Leader').waitFor();
    }
    await create('node1');
    await map.locator('.services').getByText('of-node1').waitFor();
    await create('node2');
    await join('node3', 'worker', 'node2');
    await card('node3').getByText('Worker').waitFor();
    await page.getByText('node2 manages another swarm').waitFor();
    await hasNoBarriers(page, 'two swarms');

    await click('Show that swarm');
    await map.locator('.services').getByText('of-node2').waitFor();
    await page.getByText('node1 manages another swarm').waitFor();
    assert.doesNotMatch(await map.innerText(), /node1/);
    assert.equal((await browser.ask('GET', api + '/engine/nodes')).length, 2);

    await Promise.all(['node2', 'node3'].map(leave));
    await map.locator('.services').getByText('of-node1').waitFor();
    await button('Show that swarm').waitFor({ state: 'detached' });

    await leave('node1');
    await map.getByText('There is no swarm yet').waitFor();
    await page.locator('.machine-head .mark').first().waitFor({ state: 'detached' });
    await page.reload();
    await map.getByText('There is no swarm yet').waitFor();
    await page.goto(`/s/${key}/cluster`);
    await page.getByText('There is no swarm yet').waitFor();
});

test('a swarm without a majority says so, and its machines keep their roles and ports', async () => {
    await run('docker swarm init && docker service create -d --name web --replicas 0 --publish 8000:80 --no-resolve-image busybox', 'node2');
    await join('node1', 'worker', 'node2');
    await join('node3', 'manager', 'node2');
    await map.getByText('2 of 2 managers').waitFor();

    await choose('Faults of node3', 'Cut the power');

    await map.getByRole('alert').getByText(/not have a leader|majority/).waitFor();
    assert.doesNotMatch(await map.innerText(), /rpc error/);
    await card('node2').getByText('Manager', { exact: true }).waitFor();
    await card('node1').getByText('Worker').waitFor();
    for (const name of ['node1', 'node2']) await card(name).getByRole('link', { name: '8000' }).waitFor();

    await click('Switch node3 on');
    await map.getByRole('alert').waitFor({ state: 'detached' });
    await page.locator('.machine').getByText('Leader').waitFor();
});

test('a lesson gets all its files although the page is reloaded while they are copied', async () => {
    // Writing into a pipe waits for a reader, and so holds the copying up.
    await run('mkdir -p /root/challenge && mkfifo /root/challenge/compose.yaml', 'node1');
    await beginLesson(/^The challenge/);
    await run(`until grep -qsa 'challenge/compos[e]' /proc/[0-9]*/cmdline; do sleep 0.1; done`, 'node1');

    await page.reload();
    await page.locator('.lesson-page').waitFor();
    await run('mv /root/challenge/compose.yaml /root/pipe && : <>/root/pipe', 'node1');

    await eventually(() => run('find /root/challenge -type f -size +0 | wc -l', 'node1'), (count) => count === '8\n');
});

test("a lesson's command for manager1 runs on the first manager, or says why not", async () => {
    await beginLesson(/^Services/);
    const command = page.locator('.lesson-page').getByRole('button', { name: /^Run docker node ls/ });
    const tick = command.locator('path[d="M3 8.5l3.5 3.5L13 4.5"]');
    await command.click();
    await page.locator('.toast', { hasText: 'There is no machine manager1' }).waitFor();
    assert.equal(await tick.count(), 0);

    await run('docker swarm init', 'node2');
    await command.getByText('node2').click();

    await sees(page, /node2\s+Ready\s+Active\s+Leader/);
    await tick.waitFor();
    await click('Next');
    await click('Check');
    await page.locator('.lesson-answer', { hasText: 'Not yet' }).waitFor();
});

test("a lesson's texts and checks get the names of the session's machines", async () => {
    await run('docker swarm init', 'node2');
    await join('node3', 'worker', 'node2');
    await until('', (now) => now.machines[2].role === 'worker');
    await browser.ask('PUT', api + '/lesson', { name: 'managing', step: DRAIN_STEP });
    await join('node1', 'worker', 'node2');
    await until('', (now) => now.machines[0].role === 'worker');

    await click('Check');

    await page.locator('.lesson-answer', { hasText: 'node1 still takes tasks' }).waitFor();
    await page.locator('.lesson-page pre', { hasText: 'docker node update --availability drain node1' }).waitFor();
});

test("a check's late answer is not shown under the next step, and choosing another lesson can be cancelled", async () => {
    const title = page.locator('.lesson-page > h1');
    await browser.ask('PUT', api + '/lesson', { name: 'services', step: 1 });
    await title.getByText('One web server').waitFor();
    await page.route('**/lesson/verify?*', async (route) => {
        await title.getByText('Ten of them').waitFor();
        await route.fulfill({ json: { passed: true, message: '' } });
    }, { times: 1 });

    await click('Check');
    await click('Skip');

    await title.getByText('Ten of them').waitFor();
    await page.getByRole('button', { name: 'Check', exact: true, disabled: false }).waitFor();
    assert.equal(await page.locator('.lesson-answer').innerText(), '');

    await choose('More', 'Another lesson');
    await click(/^The challenge/);
    assert.equal(await page.getByLabel('Which machines?').inputValue(), 'these');
    await confirm('Cancel');
    await page.locator('.lesson-choice').getByRole('button', { name: 'Cancel' }).click();
    await title.getByText('Ten of them').waitFor();
});

test('what is typed into all terminals never reaches a machine that is off', async () => {
    await card('node3').locator('.machine-name').click();
    await choose('Faults of node3', 'Cut the power');
    await rests('running', 'running', 'stopped');
    await page.reload();
    await card('node1').locator('.machine-name').click();
    await click('Type in all terminals');
    await type(page, 'touch /root/typed; echo $((6 * 7))-typed', /42-typed/);
    await click('Type in all terminals');

    await click('Switch node3 on');

    await page.locator('.machine[data-state=running]', { hasText: 'node3' }).locator('.machine-name').click();
    await type(page, 'echo $((7 * 7))-$(hostname)', /49-node3/);
    assert.doesNotMatch(await screen(page), /typed/);
    await run('test ! -e /root/typed', 'node3');
    await run('until [ -e /root/typed ]; do sleep 0.1; done', 'node2');
    await click('Side by side');
});

test('a full disk is named in the language of the page', async (context) => {
    await run('echo before >/root/note.txt', 'node1');
    await choose('More for node1', 'Files and editor');
    await page.getByRole('treeitem').getByText('note.txt').click();
    await page.locator('.cm-content').focus();
    await page.keyboard.insertText('more\n'.repeat(2000));
    await browser.ask('POST', api + '/machines/node1/faults', { kind: 'full' });
    context.after(() => browser.ask('DELETE', api + '/machines/node1/faults/full'));
    await choose('EN', 'Español');
    browser.expects(/507/);

    await click('Guardar');
    await page.locator('.files input[type=file]').setInputFiles({ name: 'large', mimeType: 'text/plain', buffer: Buffer.alloc(100_000) });

    for (const place of ['.toast', '.upload']) await page.locator(place).getByText('No se ha guardado: el disco de node1 está lleno.').waitFor();
    assert.equal(await run('cat /root/note.txt', 'node1'), 'before\n');
    await choose('ES', 'English');
    await choose('More for terminals', 'Close this tab');
    await confirm('Discard them');
});

test('a frozen machine shuts down with all others, and each has a button that switches it on', async () => {
    await run(`echo "trap 'touch /root/signalled; exit' TERM; touch /root/waits; sleep 900 & wait" >/root/waiter
        setsid sh /root/waiter >/dev/null 2>&1 </dev/null &
        until [ -e /root/waits ]; do sleep 0.1; done`, 'node2');
    await choose('Faults of node2', 'Freeze');
    await rests('running', 'paused', 'running');

    await choose('More for this session', 'Switch all machines off');
    await rests('stopped', 'stopped', 'stopped');
    await click('Switch node2 on');

    await rests('stopped', 'running', 'stopped');
    await run('test -e /root/signalled', 'node2');
});
