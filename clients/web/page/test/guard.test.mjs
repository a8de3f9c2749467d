// The guard of the other tests: it sees each control in the sources, and each 404.
import { strict as assert } from 'node:assert';
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openBrowser } from './browser.mjs';
import { marked, scriptsIn, SOURCES, unpressed } from './controls.mjs';

const everyControl = scriptsIn(SOURCES).flatMap(({ file, source }) => marked(file, source).controls);

test('a new control is named with its file and line, though no page shows it', (context) => {
    const sources = mkdtempSync(join(tmpdir(), 'panal-page-'));
    context.after(() => rmSync(sources, { recursive: true }));
    cpSync(SOURCES, sources, { recursive: true });
    assert.deepEqual(unpressed(everyControl, sources), []);
    const added = ['html`<${Button} type="submit" />`;', 'html`<a href="/new">new</a>`;', 'html`<li onClick=${close} />`;', "[{ label: 'New', onSelect: () => ask('PUT', { a: 1 }) }];", '[{ onSelect() {} }];'];
    const first = readFileSync(join(sources, 'main.js'), 'utf8').split('\n').length;

    appendFileSync(join(sources, 'main.js'), added.join('\n'));

    assert.deepEqual(
        unpressed(everyControl, sources).map(({ file, line, text }) => [file, line, text]),
        added.map((text, at) => ['main.js', first + at, text]),
    );
});

test('each entry of a menu that is made from a list counts', () => {
    const { id } = everyControl[0];
    const left = unpressed([...everyControl, { id, label: 'Light', others: ['Light', 'Dark', 'worker7'] }]);
    assert.deepEqual(left.map(({ label }) => label), ['Dark']);
});

test('a 404 in any tab fails the test', async (context) => {
    const browser = await openBrowser();
    context.after(browser.close);
    browser.hasNoErrors();
    const tab = await browser.page.context().newPage();
    await tab.goto('/');

    await tab.evaluate(() => fetch('/api/no-such-route').then((response) => response.text()));
    await tab.close();

    assert.throws(browser.hasNoErrors, /404 for GET \S+no-such-route/);
});
