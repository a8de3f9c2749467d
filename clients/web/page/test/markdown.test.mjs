// A lesson's text: what it may do, and what it may not.
import { strict as assert } from 'node:assert';
import { after, before, test } from 'node:test';
import { build } from 'esbuild';
import { openBrowser } from './browser.mjs';

/** @type {Awaited<ReturnType<typeof openBrowser>>} */
let browser;

before(async () => {
    const { outputFiles } = await build({
        entryPoints: [new URL('../src/lesson/markdown.js', import.meta.url).pathname],
        bundle: true,
        format: 'iife',
        globalName: 'markdown',
        write: false,
    });
    // The page's own policy would stop what the texts try, and hide that they are harmless by themselves.
    browser = await openBrowser({ bypassCSP: true });
    await browser.page.goto('/');
    await browser.page.evaluate(outputFiles[0].text + ';window.markdown = markdown');
});
after(() => browser.close());

/** @param {string} text @returns {Promise<{ html: string, blocks: import('../src/lesson/markdown.js').Block[] }>} */
const read = (text) =>
    browser.page.evaluate((input) => {
        const { content, blocks } = /** @type {any} */ (window).markdown.read(input);
        const place = document.createElement('div');
        place.append(content);
        document.body.append(place);
        return { html: place.innerHTML, blocks };
    }, text);

const FENCE = '```';

test('the words after a piece of code say what a click does', async () => {
    const { html, blocks } = await read(
        [
            '`ls`{{exec}} and `pwd`{{}}, `id`{{ execute HOST2}} or `a`',
            `${FENCE}bash\ndocker ps\n\ndocker info\n${FENCE}{{exec interrupt}}`,
            `* in a list\n\n    ${FENCE}\n    make\n    ${FENCE}{{exec worker1}}\n`,
            `${FENCE}yaml\na: {{b}}\n${FENCE}`,
            '`Pull the plug`{{fault kill manager1}}',
        ].join('\n\n'),
    );
    assert.deepEqual(
        blocks.map(({ text, action }) => [text, action]),
        [
            ['ls', { kind: 'exec', machine: '', interrupt: false }],
            ['pwd', { kind: 'none' }],
            ['id', { kind: 'exec', machine: 'HOST2', interrupt: false }],
            ['a', { kind: 'none' }],
            ['docker ps\n\ndocker info', { kind: 'exec', machine: '', interrupt: true }],
            ['make', { kind: 'exec', machine: 'worker1', interrupt: false }],
            ['a: {{b}}', { kind: 'copy' }],
            ['Pull the plug', { kind: 'fault', fault: 'kill', machine: 'manager1' }],
        ],
    );
    assert.doesNotMatch(html, /\{\{/);
});

test('a link may lead to a port of a machine', async () => {
    const { html } = await read('[Open]({{TRAFFIC_HOST1_8000}}/docs) {{TRAFFIC_HOST2_80}} [Ports]({{TRAFFIC_SELECTOR}})');
    assert.match(html, /href="https:\/\/port\.invalid\/1\/8000\/docs"/);
    assert.match(html, /href="https:\/\/port\.invalid\/2\/80"/);
    assert.match(html, /href="https:\/\/port\.invalid\/"/);
});

test('hostile HTML in a text does nothing', async () => {
    const { html } = await read(`
<script>window.struck = 1</script>
<img src="data:," onerror="window.struck = 2">
<a href="javascript:window.struck = 3">a</a> [b](javascript:window.struck=4)
<iframe src="javascript:window.struck = 5"></iframe>
<svg><animate onbegin="window.struck = 6" attributeName="x" dur="1s"></animate></svg>
<form action="/api/class/exec"><input name="command"><button>c</button></form>
<div id="root" class="dialog" style="position: fixed; inset: 0" onclick="window.struck = 7">d</div>
<details open ontoggle="window.struck = 8"><summary>e</summary>f</details>
<style>* { display: none }</style><base href="https://example.com/"><meta http-equiv="refresh" content="0;url=/">
<math><mtext><table><mglyph><style><img src onerror="window.struck = 9"></style></mglyph></table></mtext></math>
`);
    assert.doesNotMatch(html, /<(script|iframe|svg|form|input|button|style|base|meta|math)|="javascript:|\son\w+=|style=|\sid=|class=/i);
    await browser.page.waitForFunction(() => [...document.images].every((image) => image.complete));
    assert.equal(await browser.page.evaluate(() => /** @type {any} */ (window).struck), undefined);
});
