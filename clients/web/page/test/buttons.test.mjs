// The controls that make, change and end machines and sessions, in one session of their own that begins empty.
import { strict as assert } from 'node:assert';
import { after, test } from 'node:test';
import { apiOf, callsTo, eventually, handsOn, openBrowser, sees, type } from './browser.mjs';

const TIMEOUT_MS = 180_000;

/** Its creation ends as the test says in a file. */
const UNDECIDED = `
name: undecided
title: {en: Undecided}
machines:
  - name: manager1
    role: manager
    run: ['until [ -s /root/verdict ]; do sleep 0.1; done; grep -q good /root/verdict']
`;

const browser = await openBrowser({ permissions: ['clipboard-read', 'clipboard-write'], viewport: { width: 1600, height: 1000 } });
const { page } = browser;
const { button, click, follow, confirm, choose } = handsOn(page);
page.setDefaultTimeout(TIMEOUT_MS);
await click('Empty session');
await page.waitForURL(/\/s\//);
const session = page.url();
const api = apiOf(page);
const { until, run } = callsTo(browser, api);

/** @param {string} name */
const card = (name) => page.locator('.machine', { hasText: name });

/** Waits until the session rests with these machines. @param {string[]} machines each `name:role:state` */
const has = (...machines) =>
    until('', (now) => now.state === 'ready' && String(now.machines.map((/** @type {Machine} */ machine) => `${machine.name}:${machine.role}:${machine.state}`).sort()) === String(machines));

/** @param {string} machine */
async function remove(machine) {
    await choose('More for ' + machine, 'Delete');
    await confirm('Delete');
    await card(machine).waitFor({ state: 'detached' });
}

/** @param {string} name of the button @param {string} file @param {string} text */
async function pick(name, file, text) {
    const chooser = page.waitForEvent('filechooser');
    await click(name);
    await (await chooser).setFiles({ name: file, mimeType: 'text/plain', buffer: Buffer.from(text) });
}

let hasFailed = false;

/** A test that needs what those before it have made, so it does not wait for that in vain. @param {string} name @param {() => Promise<void>} body */
function step(name, body) {
    test(name, async () => {
        assert.ok(!hasFailed, 'an earlier step has failed');
        hasFailed = true;
        await body();
        browser.hasNoErrors();
        hasFailed = false;
    });
}

after(async () => {
    await page.goto('about:blank');
    await browser.ask('DELETE', api);
    await browser.close();
});

step('the first page begins sessions, and adds templates', async () => {
    /** The machine is not waited for: other steps do that. */
    async function beginsWithOneManager() {
        await page.waitForURL(/\/s\//);
        const other = apiOf(page);
        await callsTo(browser, other).until('', (now) => now.machines[0]?.name === 'manager1');
        await page.locator('.top-home').click();
        await browser.ask('DELETE', other);
    }
    await page.locator('.top-home').click();
    await page.locator('.choice.first', { hasText: '3 Managers and 2 Workers' }).waitFor();
    await click('1 Manager');
    await beginsWithOneManager();
    await click('Empty session');
    await choose('Templates', '1 Manager\\s*$');
    await beginsWithOneManager();

    const [licences] = await Promise.all([page.waitForEvent('popup'), follow(/^Licen[cs]es/)]);
    await licences.getByText('This page contains the following software.').waitFor();
    await licences.close();
    await pick('Add from YAML', 'undecided.yaml', UNDECIDED);
    await button('Undecided').waitFor();
    await page.goto(session);
});

step('"Add new instance" makes a machine, and opens its terminal', async () => {
    await click('Add new instance');
    await has('node1::running');
    await type(page, 'docker info --format {{.Name}}-{{.Swarm.LocalNodeState}}', /node1-inactive/);
    await choose('Add an instance with a role', 'Without a swarm');
    await has('node1::running', 'node2::running');
    await remove('node1');
    await remove('node2');
});

step('a session whose creation failed is tried again', async () => {
    /** @param {string} verdict */
    async function decide(verdict) {
        await until('', (now) => now.step?.kind === 'run');
        await page.getByRole('button', { name: 'Add new instance', disabled: true }).waitFor();
        await run(`echo ${verdict} > /root/verdict`);
    }
    await page.locator('.waiting-choices').getByRole('button', { name: 'Undecided' }).click();
    await decide('bad');
    await page.locator('.top', { hasText: 'ended with status 1' }).waitFor();

    await click('Try again');
    await confirm('Try again');
    await decide('good');

    assert.equal((await has('manager1:manager:running')).note, '');
    await button('Try again').waitFor({ state: 'detached' });
});

step('instances are added with a role', async () => {
    await choose('Add an instance with a role', 'As a worker');
    await has('manager1:manager:running', 'node1:worker:running');
    await choose('Add an instance with a role', 'As a manager');
    await has('manager1:manager:running', 'node1:worker:running', 'node2:manager:running');
});

step('the picture changes a node', async () => {
    await click('Table');
    await page.locator('.lists').getByRole('button', { name: 'node1' }).click();
    await choose('Change', 'Make it a manager');
    await until('/engine/nodes/node1', (node) => node.ManagerStatus?.Reachability === 'reachable');
    await choose('Change', 'Make it a worker');
    await confirm('Make it a worker');
    await until('/engine/nodes/node1', (node) => node.Spec?.Role === 'worker' && !node.ManagerStatus);

    await page.locator('.lists').getByRole('button', { name: 'node2' }).click();
    for (const [item, key, value] of [
        ['Accept no new tasks', 'Availability', 'pause'],
        ['Drain', 'Availability', 'drain'],
        ['Accept tasks', 'Availability', 'active'],
        ['Make it a worker', 'Role', 'worker'],
    ]) {
        await choose('Change', item);
        if (item === 'Drain' || item === 'Make it a worker') await confirm(item);
        await until('/engine/nodes/node2', (node) => node.Spec?.[key] === value);
    }
    await choose('Change', 'Labels');
    await page.getByRole('dialog').getByRole('textbox').fill('zone=a');
    await confirm('Change');
    await until('/engine/nodes/node2', (node) => node.Spec.Labels.zone === 'a' && !node.ManagerStatus);

    await page.locator('.lists').getByRole('button', { name: 'node1' }).click();
    // The node is down before its machine is. A machine that is deleted in between makes this request fail.
    await Promise.all([page.waitForResponse(/node1\/faults$/), choose('Faults of node1', 'Shut down')]);
    await page.locator('.details', { hasText: 'Does not respond' }).waitFor();
    await choose('Change', 'Remove');
    await confirm('Remove');
    await until('/engine/nodes', (nodes) => nodes.length === 2);
    await click('Close');
    await page.locator('.details').waitFor({ state: 'detached' });
    await remove('node1');
});

step('the picture changes a service', async () => {
    const service = '/engine/services/web';
    await run(`docker network create --driver overlay inside
        docker service create --detach --name web --network inside --stop-signal KILL busybox sh -c 'echo greeting; sleep 900'`);
    await until('/engine/tasks', (tasks) => tasks[0]?.Status.State === 'running');

    await page.locator('.lists').getByRole('button', { name: 'web.1' }).click();
    await click('Logs');
    await page.getByRole('log').getByText('greeting').waitFor();
    await confirm('Close');
    await click('Shell');
    await page.locator('.task-shell .xterm', { has: page.locator('.xterm-rows', { hasText: '#' }) }).click();
    await page.keyboard.type('echo $((6 * 7))-inside\n');
    await page.locator('.task-shell .xterm-rows', { hasText: '42-inside' }).waitFor();
    await confirm('Close');

    for (const [drawing, part] of [['Networks', '.picture-drawing [role=button]'], ['Machines', '.picture-drawing [data-task]'], ['Table', '.services button']]) {
        await page.locator('.details').getByRole('button', { name: 'Close' }).click();
        await page.getByRole('group', { name: 'Ways to show the cluster' }).getByRole('button', { name: drawing }).click();
        await page.locator(part).first().click();
        await page.locator('.details h2', { hasText: 'web' }).waitFor();
    }
    await choose('Change', 'Scale');
    await page.getByLabel('Replicas').fill('0');
    await confirm('Change');
    await until(service, (now) => now.Spec.Mode.Replicated.Replicas === 0);
    await choose('Change', 'Update the image');
    await page.getByRole('dialog').getByRole('textbox').fill('nginx');
    await confirm('Change');
    await until(service, (now) => now.Spec.TaskTemplate.ContainerSpec.Image.startsWith('nginx'));
    await choose('Change', 'Roll back');
    await confirm('Roll back');
    await until(service, (now) => now.Spec.TaskTemplate.ContainerSpec.Image.startsWith('busybox'));
    await choose('Change', 'Restart');
    await confirm('Restart');
    await until(service, (now) => now.Spec.TaskTemplate.ForceUpdate === 1);
    await choose('Change', 'Remove');
    await confirm('Remove');
    await until('/engine/services', (services) => services.length === 0);
});

step('the picture has other drawings, and a past', async () => {
    for (const name of ['Networks', 'Machines']) {
        const drawings = page.getByRole('group', { name: 'Ways to show the cluster' });
        await drawings.getByRole('button', { name }).click();
        await drawings.getByRole('button', { name, pressed: true }).waitFor();
    }
    // The past begins before the swarm.
    await click('Play the last minutes');
    await click('Pause');
    await page.locator('.time-now[aria-pressed=false]').click();
    await page.locator('.time-now[aria-pressed=true]').waitFor();
    await page.locator('.time-track input').press('Home');
    await page.locator('.time-now[aria-pressed=false]').click();
});

step('each fault is caused and undone', async () => {
    /** @param {string} kinds */
    const suffers = (kinds) => until('', (now) => String(now.machines.flatMap((/** @type {Machine} */ machine) => machine.faults.map(({ kind }) => kind))) === kinds);
    for (const [item, kind] of [['Freeze', 'pause'], ['Unplug', 'unplug'], ['Slow network', 'slow'], ['Lossy network', 'lossy'], ['Full disk', 'full']]) {
        await choose('Faults of node2', item);
        if (item.endsWith('network')) await confirm('Apply');
        await suffers(kind);
        await card('node2').locator('.fault').waitFor();
        await choose('Faults of node2', item);
        await suffers('');
        await card('node2').locator('.fault').waitFor({ state: 'detached' });
    }
    await card('node2').locator('.machine-name').click();
    await choose('Faults of node2', 'Cut the power');
    await click('Switch on');
    await has('manager1:manager:running', 'node2:worker:running');
    await remove('node2');
});

step('the tools of terminals work', async () => {
    const size = () => page.locator('.pane.chosen .xterm-rows').evaluate((rows) => getComputedStyle(rows).fontSize);
    await choose('More for manager1', 'New terminal');
    await page.getByRole('tab', { name: 'manager1 2', selected: true }).waitFor();
    await type(page, 'echo $((11 * 11))x $((11 * 11))x', /121x 121x/);

    await choose('More for terminals', 'Search the output');
    await page.getByRole('textbox', { name: 'Search the output' }).fill('121x');
    await page.getByRole('search').getByText('2/2').waitFor();
    await click('Previous match');
    await page.getByRole('search').getByText('1/2').waitFor();
    await click('Next match');
    await page.getByRole('search').getByText('2/2').waitFor();
    await click('Close the search');

    const usual = await size();
    for (const [item, isUsual] of /** @type {const} */ ([['Larger text', false], ['Smaller text', true]])) {
        await choose('More for terminals', item);
        await page.locator('.pane.chosen .xterm-rows').evaluate(async (rows, [usual, isUsual]) => {
            while ((getComputedStyle(rows).fontSize === usual) !== isUsual) await new Promise(requestAnimationFrame);
        }, [usual, isUsual]);
    }
    await choose('More for terminals', 'For a screen reader');
    await page.locator('.pane.chosen .xterm-accessibility').waitFor({ state: 'attached' });
    await choose('More for terminals', 'For a screen reader');

    const second = page.getByRole('tab', { name: /^manager1 \d/ });
    await click('Side by side');
    await click('Close manager1 2');
    await second.waitFor({ state: 'detached' });
    await click('Side by side');
    for (const close of [() => second.locator('.tab-close').click(), () => second.click({ button: 'middle' })]) {
        await click('Another terminal of manager1');
        await close();
        await second.waitFor({ state: 'detached' });
    }
    await choose('More for manager1', 'Copy the address');
    await page.locator('.toast', { hasText: 'copied' }).getByRole('button', { name: 'Dismiss' }).click();
    assert.match(await page.evaluate(() => navigator.clipboard.readText()), /^\d+\.\d+\.\d+\.\d+$/);
});

step('files are uploaded, saved, downloaded and deleted', async () => {
    const entry = (/** @type {string} */ name) => page.getByRole('treeitem').filter({ hasText: name, hasNotText: '.part' });
    const homeListing = /\/files\?path=%2Froot$/;
    let homeListings = 0;
    page.on('response', (response) => (homeListings += Number(homeListing.test(response.url()))));
    await card('manager1').locator('.machine-name').click();
    await choose('More for terminals', 'Files of manager1');
    await pick('Upload', 'note.txt', 'first');
    await entry('note.txt').click();
    await page.locator('.cm-content', { hasText: 'first' }).click();
    await page.keyboard.insertText(' second');
    await click('Save');
    await page.getByRole('button', { name: 'Save', exact: true, disabled: true }).waitFor();
    assert.equal(await run('cat /root/note.txt; touch /root/later'), 'first second');

    await click('Refresh');
    await page.locator('.cm-content').click();
    await page.keyboard.insertText(' third');
    await entry('later').click();
    await confirm('Discard them');
    await page.locator('.files-editor', { hasText: '/root/later' }).waitFor();
    const download = page.waitForEvent('download');
    await entry('note.txt').hover();
    await entry('note.txt').getByLabel('Download').click();
    assert.equal(await (await download).failure(), null);
    await entry('note.txt').click();
    await entry('note.txt').press('Delete');
    await confirm('Delete');
    await entry('note.txt').waitFor({ state: 'detached' });
    assert.ok(homeListings < 10, `/root was listed ${homeListings} times`);

    // The response to a refresh arrives only after the user has opened another directory.
    await run('touch /root/slow.txt');
    await page.route(homeListing, async (route) => {
        await entry('etc').first().waitFor();
        await route.continue();
    });
    await click('Refresh');
    await click('/');
    await entry('slow.txt').waitFor();
    assert.ok(await entry('etc').first().isVisible());
    await page.unroute(homeListing);
    await choose('More for terminals', 'Close this tab');
    await page.locator('.files').waitFor({ state: 'detached' });
});

step('the first line extends, invites, and changes the look', async () => {
    const { endsAt } = await until('', () => true);
    await click('Extend');
    await until('', (now) => Date.parse(now.endsAt) > Date.parse(endsAt));

    await click('Invite');
    await confirm('Copy');
    await page.locator('.toast', { hasText: 'Link copied' }).waitFor();
    assert.equal(await page.evaluate(() => navigator.clipboard.readText()), session);
    await page.getByLabel('The teacher may watch my terminals').click();
    await until('', (now) => now.invited);
    await confirm('Done');

    for (const [name, part] of [['Machines', 'aside.machines'], ['Map', 'section.map']]) {
        for (const state of /** @type {const} */ (['detached', 'visible'])) {
            await page.locator('.top').getByRole('button', { name, exact: true }).click();
            await page.locator(part).waitFor({ state });
        }
    }
    const line = page.getByRole('separator', { name: 'Width of the machines' });
    const width = async () => Number((await page.locator('aside.machines').boundingBox())?.width);
    const usual = await width();
    await line.press('ArrowRight');
    await eventually(width, (now) => now > usual);
    await line.dragTo(card('manager1'));
    await eventually(width, (now) => now < usual);
    for (const theme of ['Dark', 'Light', 'As the system']) {
        await choose('Light or dark', theme);
        await page.locator('.menu [aria-checked=true]', { hasText: theme }).waitFor({ state: 'attached' });
    }
});

step('a phone shows one part at a time', async () => {
    await page.setViewportSize({ width: 400, height: 800 });
    for (const [name, part] of [['Machines', 'aside.machines'], ['Map', 'section.map'], ['Lesson', 'aside.side'], ['Terminals', '.pane.chosen']]) {
        await page.locator('.areas').getByRole('button', { name }).click();
        await page.locator(part).waitFor();
    }
    await page.setViewportSize({ width: 1600, height: 1000 });
});

step('the teacher reaches all sessions', async () => {
    const teacher = await page.context().newPage();
    await teacher.goto('/');
    await teacher.getByRole('link', { name: 'Class' }).click();
    await teacher.getByRole('button', { name: 'Message to all' }).click();
    await teacher.getByRole('textbox').fill('five more minutes');
    const sent = teacher.waitForResponse('**/api/class/message');
    await teacher.getByRole('button', { name: 'Send' }).click();
    assert.equal((await sent).status(), 204);
    // A browser that is just connecting again gets the message too.
    await page.reload();
    await page.locator('.notice', { hasText: 'five more minutes' }).getByRole('button', { name: 'Dismiss' }).click();

    await teacher.getByRole('button', { name: 'Command to all' }).click();
    await teacher.getByRole('textbox').fill('touch /root/taught');
    await teacher.getByRole('button', { name: 'Run' }).click();
    await teacher.locator('.results summary').first().click();
    await teacher.locator('.results details[open]').first().waitFor();
    await teacher.locator('.results', { hasText: /succeeded in (\d+) of \1/ }).getByRole('button', { name: 'Dismiss' }).click();
    await run('test -e /root/taught');
    await teacher.getByRole('link', { name: 'Watch' }).click();
    await teacher.waitForURL(session);
    await teacher.close();
});

step('a lesson whose checks have not passed does not say that it is done', async () => {
    const title = page.locator('.lesson-page > h1');
    await page.locator('.top').getByRole('button', { name: 'Lesson', exact: true }).click();
    // No lesson of ours has code to copy within a line.
    await page.route('**/api/lessons/challenge?*', async (route) => {
        const json = await (await route.fetch()).json();
        json.steps[8].text += '\n\nCopy `this`{{copy}}.';
        await route.fulfill({ json });
    });
    await click(/^The challenge/);
    await page.getByLabel('Which machines?').selectOption({ label: 'The current ones' });
    await confirm('Begin');
    await click('Step 9: On your own');
    await title.getByText('On your own').waitFor();
    await page.locator('.lesson-text .inline').getByRole('button', { name: 'Copy' }).click();
    await eventually(() => page.evaluate(() => navigator.clipboard.readText()), (text) => text === 'this');
    await page.getByText('Hint', { exact: true }).click();
    await page.locator('.lesson-hint').getByRole('button', { name: 'Copy' }).last().click();
    await eventually(() => page.evaluate(() => navigator.clipboard.readText()), (text) => text.includes('INSERT INTO'));
    await page.locator('.lesson-hint').getByRole('button', { name: /^Run/ }).click();
    // The database is missing here, but the shell has passed the command on.
    await sees(page, /no such service: challenge_database/);
    await click('Check');
    await page.locator('.lesson-answer', { hasText: 'Not yet' }).waitFor();

    await click('Skip');
    await title.getByText('The database moves').waitFor();
    await click('Skip');

    await title.getByText('Not finished yet').waitFor();
    assert.equal(await page.locator('.lesson-page li').count(), 9);
    await page.locator('.lesson-page').getByRole('button', { name: 'Step 2: A registry' }).click();
    await title.getByText('A registry').waitFor();
    await click('Back');
    await until('', (now) => now.lesson.step === 0);
});

step('a session is switched off and on, saved, cloned and closed', async () => {
    await choose('More for this session', 'Switch all machines off');
    await until('', (now) => now.state === 'ready' && now.machines[0].state === 'stopped');
    await choose('More for this session', 'Switch all machines on');
    await has('manager1:manager:running');

    await run(`docker node update --label-add zone=a manager1 && echo private | docker secret create key - && echo hello | docker config create page - &&
        docker service create -d --name filed --replicas 0 --secret key --config page --no-resolve-image busybox`);
    await choose('More for this session', 'Save as a template');
    await page.getByRole('dialog').getByRole('textbox').fill('saved');
    await confirm('Save');
    await page.locator('.toast', { hasText: 'is saved' }).waitFor();

    await choose('More for this session', 'Clone');
    await page.waitForURL((url) => url.href !== session);
    const { name } = await callsTo(browser, apiOf(page)).until('', (now) => now.state === 'ready' && now.machines[0]?.role === 'manager');
    const copied = await callsTo(browser, apiOf(page)).run('docker node inspect self; docker service inspect filed; docker config inspect --pretty page');
    assert.match(copied, /"zone": "a".*"SecretName": "key".*hello/s);

    await page.goto('/');
    await click(`Close “${name}”`);
    await confirm('Close');
    await button(`Close “${name}”`).waitFor({ state: 'detached' });
    for (const template of ['saved', 'undecided']) {
        await click(`Remove template “${template}”`);
        await confirm('Remove');
        await button(`Remove template “${template}”`).waitFor({ state: 'detached' });
    }
});

step('a lesson starts again in new machines, and the session ends while they are created', async () => {
    await page.goto(session);
    await choose('More', 'Restart the lesson');
    await confirm('Cancel');
    await click('Next');
    await until('', (now) => now.lesson.step === 1);
    await choose('More', 'Restart this step');
    await confirm('Replace machines');
    await until('', (now) => now.machines.length === 5);

    await choose('More for this session', 'Close the session');
    await confirm('Close the session');
    await page.getByRole('link', { name: 'Start a new session' }).click();
    await button('Empty session').waitFor();
});
