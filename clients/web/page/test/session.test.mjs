// A student's day in a session: terminals, files, ports, and a machine without power.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { handsOn, openBrowser, sees, type } from './browser.mjs';
import { browser, page, run, session, until } from './shared.mjs';

await page.goto(session);

test('the machines are shown with their roles', async () => {
    await page.locator('.machine', { hasText: 'manager1' }).locator('.mark', { hasText: 'Leader' }).waitFor();
    await page.locator('.machine', { hasText: 'worker1' }).locator('.mark', { hasText: 'Worker' }).waitFor();
});

test('a terminal answers what is typed', async () => {
    await type(page, 'docker node ls', /Leader[^]*worker1\s+Ready/);
});

test('what was printed is there again after a reload', async () => {
    await type(page, 'echo $((6 * 7))-is-the-answer', /42-is-the-answer/);
    await page.reload();
    await sees(page, /42-is-the-answer/);
    await type(page, 'echo $((6 * 8))-follows', /48-follows/);
});

test('a machine has several terminals', async () => {
    await page.getByRole('button', { name: 'Another terminal of manager1' }).click();
    await page.getByRole('tab', { name: 'manager1 2' }).waitFor();
    await type(page, 'echo $((7 * 7))-second; sleep 900', /49-second/);
    await page.getByRole('tab', { name: 'manager1 2' }).press('Delete');
    assert.equal(await page.getByRole('tab', { name: 'manager1' }).count(), 1);

    await page.getByRole('button', { name: 'Another terminal of manager1' }).click();
    await type(page, 'echo $((7 * 9))-third', /63-third/);
    await page.getByRole('tab', { name: 'manager1 3' }).press('Delete');
});

test('a dropped file lies in the directory of the shell', async () => {
    await type(page, 'mkdir -p /root/here && cd /root/here && echo $((8 * 8))-there', /64-there/);
    const transfer = await page.evaluateHandle(() => {
        const transfer = new DataTransfer();
        transfer.items.add(new File(['carried over\n'], 'a note.txt'));
        return transfer;
    });
    await page.locator('.pane.chosen').dispatchEvent('drop', { dataTransfer: transfer });
    await page.locator('.upload', { hasText: '100 %' }).waitFor();
    await page.locator('.upload').getByRole('button', { name: 'Dismiss' }).click();
    await type(page, 'cat /root/here/a*.txt /root/a*.txt; cd', /carried over/);
});

test('the editor writes a file of YAML', async () => {
    await page.getByRole('button', { name: 'More for manager1' }).click();
    await page.getByRole('menuitem', { name: 'Files and editor' }).click();
    await page.getByRole('button', { name: 'New file' }).click();
    await page.getByLabel('Path').fill('/root/compose.yml');
    await page.getByRole('button', { name: 'Create' }).click();
    await page.locator('.cm-content').click();
    await page.keyboard.insertText('services:\n  web:\n   image: nginx\n    ports: []\n');
    await page.locator('.cm-lint-marker-error').first().waitFor();
    await page.keyboard.press('Control+a');
    await page.keyboard.insertText('services:\n  web:\n    image: nginx\n');
    await page.locator('.cm-lint-marker-error').first().waitFor({ state: 'detached' });
    await page.keyboard.press('Control+s');
    await page.getByRole('button', { name: 'Save', exact: true, disabled: true }).waitFor();
    await page.getByRole('tab', { name: 'manager1', exact: true }).click();
    await type(page, 'clear; wc -l /root/compose.yml', /3 \/root\/compose.yml/);
    await run('rm /root/compose.yml');
});

test('the editor changes only what was typed, and shows what the terminal has changed', async (context) => {
    const { click, confirm, choose } = handsOn(page);
    const saved = page.getByRole('button', { name: 'Save', exact: true, disabled: true });
    const append = async (/** @type {string} */ text) => {
        await page.locator('.cm-content').click();
        await page.keyboard.press('Control+End');
        await page.keyboard.insertText(text);
        await page.keyboard.press('Control+s');
    };
    context.after(() => run('cd /root; rm kept.sh linked.sh latin.txt'));
    await run(String.raw`cd /root; printf '\357\273\277a\303\261o\r\n' >kept.sh; chown 7:8 kept.sh; chmod 750 kept.sh; ln -s kept.sh linked.sh; printf 'a\361o' >latin.txt`);
    await choose('More for manager1', 'Files and editor');
    // The file of the test before may be open, and is gone.
    browser.expects(/404/);
    await click('Refresh');
    await page.locator('.files-tree').getByText('latin.txt').click();
    await page.locator('.toast', { hasText: 'UTF-8' }).waitFor();
    await page.locator('.files-tree').getByText('linked.sh').click();
    await page.locator('.cm-content', { hasText: 'año' }).waitFor();
    await append('one\n');
    await saved.waitFor();
    assert.equal(await run('cd /root; stat -c "%a %u %g" kept.sh; readlink linked.sh; cat kept.sh'), '750 7 8\nkept.sh\n\ufeffaño\r\none\r\n');

    await run('echo refreshed >>/root/kept.sh');
    await click('Refresh');
    await page.locator('.cm-content', { hasText: 'refreshed' }).waitFor();
    await run('echo theirs >>/root/kept.sh');
    await append('mine');
    await page.getByRole('dialog').getByText('theirs').waitFor();
    assert.match(await run('cat /root/kept.sh'), /theirs/);
    await confirm('Replace');
    await saved.waitFor();
    assert.match(await run('cat /root/kept.sh'), /one\r\nrefreshed\nmine$/);

    await page.locator('.files input[type=file]').setInputFiles({ name: 'latin.txt', mimeType: 'text/plain', buffer: Buffer.from('new') });
    await page.getByRole('dialog').getByText('latin.txt').waitFor();
    await confirm('Cancel');
    assert.equal(await run('wc -c </root/latin.txt'), '3\n');
    await page.getByRole('tab', { name: 'manager1', exact: true }).click();
});

test('the page works as it is shipped, without the marks of the tests', async (context) => {
    const shipped = await openBrowser({ isAsShipped: true });
    context.after(shipped.close);
    await shipped.page.goto(session);
    await type(shipped.page, 'touch /root/shipped.txt; echo $((4 * 4))-shipped', /16-shipped/);
    await handsOn(shipped.page).choose('More for manager1', 'Files and editor');
    await shipped.page.getByRole('treeitem').filter({ hasText: 'shipped.txt' }).click();
    await shipped.page.locator('.cm-content').waitFor();
    await shipped.page.goto(session + '/cluster/nodes');
    await shipped.page.getByRole('link', { name: 'worker1' }).first().waitFor();
});

test("a service's port is opened by its link", async () => {
    await type(page, 'docker service create --detach --name shown --publish 8000:80 nginx && echo $((9 * 9))-made', /81-made/);
    const port = page.locator('.machine').first().getByRole('link', { name: '8000' });
    await port.waitFor({ timeout: 90_000 });
    await run('until curl --silent --fail --max-time 5 http://127.0.0.1:8000/; do sleep 0.3; done');
    for (const button of /** @type {const} */ (['left', 'middle'])) {
        const [service] = await Promise.all([page.context().waitForEvent('page'), port.click({ button })]);
        await service.getByText('Welcome to nginx!').waitFor();
        await service.close();
    }
    await run('docker service rm shown');
});

test('what is typed goes to all terminals', async () => {
    // A terminal that is not in sight is not drawn.
    await page.setViewportSize({ width: 1600, height: 1000 });
    await page.getByRole('button', { name: 'Type in all terminals' }).click();
    await page.locator('.pane .xterm-rows').nth(1).waitFor();
    await page.locator('.pane.chosen .xterm').click();
    await page.keyboard.type('clear; echo on-$(hostname)\n');
    for (const name of ['manager1', 'worker1']) await page.locator('.xterm-rows', { hasText: 'on-' + name }).first().waitFor();
    await page.getByRole('button', { name: 'Type in all terminals' }).click();
});

test('a machine that lost its power is switched on again', async () => {
    const machine = page.locator('.machine', { hasText: 'worker1' });
    await page.getByRole('button', { name: 'Faults of worker1' }).click();
    await page.getByRole('menuitemcheckbox', { name: 'Cut the power' }).click();
    await machine.getByText('no power').waitFor();
    await page.locator('.machine[data-state=stopped]').waitFor();
    await machine.getByText('no power').click();
    await page.locator('.machine[data-state=running]', { hasText: 'worker1' }).waitFor();
    await until('/engine/nodes/worker1', (node) => node.Status.State === 'ready');
});
