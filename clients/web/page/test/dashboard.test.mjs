// The dashboard's links. It starts its own server, from this tree or from the launcher in PANAL; no cluster is needed.
import { strict as assert } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { openBrowser } from './browser.mjs';

/** Starts a dashboard, and returns its two links. @param {string} port */
async function serve(port) {
    const words = ['dashboard', '-H', 'unix:///no/such.sock', '--listen', '127.0.0.1:' + port];
    const server = spawn(process.env.PANAL ?? '../../../panal', words, { stdio: ['ignore', 'pipe', 'inherit'] });
    let output = '';
    for await (const piece of server.stdout.iterator({ destroyOnReturn: false })) {
        output += piece;
        if (output.includes('Ctrl-C')) break;
    }
    const [full, view] = output.match(/http:\S+/g) ?? [];
    assert.ok(full && view, output);
    const stop = () => server.exitCode === null && server.kill() && once(server, 'exit');
    return { full, view, stop };
}

test('each tab keeps its link, and asks for a new one when the server has started again', async (context) => {
    const first = await serve('0');
    context.after(first.stop);
    const browser = await openBrowser({ link: new URL(first.full).origin });
    context.after(browser.close);
    // The test takes the token, the daemon and the server away.
    browser.expects(/status of (401|403|50\d)|WebSocket connection|ERR_CONNECTION/);
    const [owner, viewer] = [browser.page, await browser.page.context().newPage()];

    await owner.getByLabel('Link or token').fill(first.full);
    assert.equal(await owner.getByText('The server does not respond.').count(), 0);
    await owner.getByRole('button', { name: 'Enter' }).click();
    await owner.getByText('such.sock').first().waitFor();
    await viewer.goto(first.view);
    await viewer.locator('header .read-only').waitFor();
    await owner.reload();
    await owner.locator('header').getByText('such.sock').waitFor();
    assert.equal(await owner.locator('header .read-only').count(), 0, 'the first tab may still change the cluster');

    await first.stop();
    context.after((await serve(new URL(first.full).port)).stop);
    await owner.getByText('Open the link that panal dashboard printed').waitFor();
});
