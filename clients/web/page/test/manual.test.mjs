// The manual's site, opened from the disk as the package has it. It needs no server of Panal.
import { strict as assert } from 'node:assert';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { launchBrowser } from './browser.mjs';

const TREE = fileURLToPath(new URL('../../../..', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'panal-manual-'));
const site = `file://${directory}/site/`;

/** What a new operator asks, and the page that must be among the first three results. */
const QUESTIONS = {
    'how do I restore a volume': 'guides/back-up-a-volume',
    'which ports between servers': 'reference/firewalls',
    'how do I add a server': 'guides/servers',
    'the swarm does not have a leader': 'guides/recovery',
    "let's encrypt certificate": 'guides/https',
    'how to upgrade': 'guides/upgrade',
    'why does my service not run': 'guides/troubleshoot',
    'alerts to slack': 'guides/alerts',
    'a key for the pipeline': 'start/production',
    'disk space': 'reference/nodes',
    'rotate secret': 'guides/rotate-a-secret',
    'backup volume': 'guides/back-up-a-volume',
    'replace dead node': 'guides/recovery',
};

/** @type {import('playwright-core').Browser} */
let browser;
/** @type {import('playwright-core').Page} */
let page;
/** @type {string[]} */
const troubles = [];

before(async () => {
    execFileSync(join(TREE, 'setup/manual/build'), [join(directory, 'site')]);
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
    page.setDefaultTimeout(120_000);
    page.on('pageerror', (failure) => troubles.push(String(failure)));
    page.on('requestfailed', (request) => troubles.push(request.url()));
    page.on('request', (request) => /^https?:/.test(request.url()) && troubles.push(request.url()));
    await page.goto(site + 'concepts/how-it-works.html');
});

after(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true });
});

test('the search answers a new operator\'s questions without a server and without the internet', async () => {
    const search = page.locator('.md-search__input');
    const results = page.locator('.md-search-result__item > a:first-child');
    const unanswered = [];
    for (const [question, response] of Object.entries(QUESTIONS)) {
        await search.fill('');
        await search.press('Backspace');
        await results.first().waitFor({ state: 'detached' });
        await search.fill(question);
        await search.press('End');
        await results.first().waitFor();
        const first = (await results.evaluateAll((links) => links.map((link) => String(link.getAttribute('href'))))).slice(0, 3);
        if (!first.some((link) => link.startsWith(`${site}${response}.html`))) unanswered.push(`${question}: ${first}`);
    }
    assert.deepEqual(unanswered, []);
    assert.deepEqual(troubles, []);
});

for (const link of ['absent.md', 'index.md#absent', '../absent.sh']) {
    test(`a dead link to ${link} fails the build`, () => {
        const tree = mkdtempSync(join(directory, 'tree-'));
        for (const part of ['setup/host.sh', 'setup/manual']) cpSync(join(TREE, part), join(tree, part), { recursive: true });
        for (const name of ['docs/index', 'CHANGELOG', '.github/SECURITY']) {
            mkdirSync(join(tree, name, '..'), { recursive: true });
            writeFileSync(join(tree, `${name}.md`), '# Title\n');
        }
        writeFileSync(join(tree, 'setup/manual/mkdocs.yml'), execFileSync('sed', ['/^nav:/,$d', join(TREE, 'setup/manual/mkdocs.yml')]));
        writeFileSync(join(tree, 'docs/index.md'), `# Title\n\n[text](${link})\n`);

        const built = spawnSync(join(tree, 'setup/manual/build'), [join(tree, 'site')], { encoding: 'utf8' });

        assert.equal(built.status, 1);
        assert.match(built.stderr, /WARNING.*absent/);
    });
}
