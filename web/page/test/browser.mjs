// Chromium without a window, for the tests. PANAL_PLAY is the link that a running server printed, such as
// http://127.0.0.1:8880/?token=...; CHROMIUM names another browser than Debian's.
import { strict as assert } from 'node:assert';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { chromium } from 'playwright-core';

/** @typedef {import('playwright-core').Page} Page */

const server = process.env.PANAL_PLAY;
const READY_MS = 180_000;

/**
 * Opens a browser and a page. What the page reports as an error in the console fails the test when it is closed.
 *
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export async function openBrowser(options) {
    assert.ok(server, 'PANAL_PLAY is not set: it is the link that a running server printed');
    const browser = await chromium.launch({
        executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
        args: ['--disable-quic', '--disable-component-update', '--disable-sync'],
    });
    const context = await browser.newContext({ baseURL: server, locale: 'en-GB', viewport: { width: 1280, height: 720 }, ...options });
    const page = await context.newPage();
    page.setDefaultTimeout(30_000);
    /** @type {string[]} */
    const errors = [];
    page.on('pageerror', (error) => errors.push(String(error.stack)));
    page.on('console', (line) => line.type() === 'error' && errors.push(line.text()));
    await page.goto(server);
    return {
        page,
        async close() {
            await browser.close();
            assert.deepEqual(errors, []);
        },
    };
}

/** Begins a session with a template, by its title, and waits until its machines stand. @param {Page} page @param {string} title */
export async function begin(page, title) {
    await page.goto('/');
    await page.getByRole('button', { name: title, exact: true }).click();
    await page.waitForURL(/\/s\//);
    await page.locator('.xterm').first().waitFor({ timeout: READY_MS });
    await page.locator('.top .spinner').waitFor({ state: 'detached', timeout: READY_MS });
}

/** Closes the session that the page shows. @param {Page} page */
export async function end(page) {
    const key = page.url().match(/\/s\/([^/]+)/)?.[1];
    await page.goto('/');
    if (key) await page.request.delete('/api/sessions/' + key);
}

/** What the chosen terminal shows. @param {Page} page @returns {Promise<string>} */
export const screen = (page) =>
    page.evaluate(() => [...document.querySelectorAll('.pane.chosen .xterm-rows > div')].map((row) => row.textContent).join('\n'));

/** Types a line into the chosen terminal, and waits until it shows a text. @param {Page} page @param {string} line @param {RegExp} shown */
export async function type(page, line, shown) {
    await page.locator('.pane.chosen .xterm').click();
    await page.keyboard.type(line + '\n');
    await sees(page, shown);
}

/** Waits until the chosen terminal shows a text. @param {Page} page @param {RegExp} shown */
export async function sees(page, shown) {
    await page.waitForFunction(
        ([source, flags]) => {
            const rows = [...document.querySelectorAll('.pane.chosen .xterm-rows > div')];
            return new RegExp(source, flags).test(rows.map((row) => row.textContent).join('\n'));
        },
        [shown.source, shown.flags],
        // By default the browser would draw a frame for each look, sixty a second.
        { timeout: 90_000, polling: 100 },
    );
}

/** Asserts that axe finds nothing in the page as it is now. @param {Page} page @param {string} where */
export async function hasNoBarriers(page, where) {
    const source = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
    await page.evaluate(source);
    const found = await page.evaluate(async () => {
        const { violations } = await /** @type {any} */ (window).axe.run(document, { resultTypes: ['violations'] });
        return violations.map((/** @type {any} */ each) => [each.id, ...each.nodes.map((/** @type {any} */ node) => node.html.slice(0, 160) + ' ' + node.any[0]?.message)]);
    });
    assert.deepEqual(found, [], where);
}
