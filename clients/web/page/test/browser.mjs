// Chromium without a window, for the tests. PANAL_PLAY is the link that a running server printed, such as
// http://127.0.0.1:8880/?token=...; CHROMIUM names another browser than Debian's.
import { strict as assert } from 'node:assert';
import { appendFileSync, mkdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { basename, dirname } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { markedBuild, PRESSES } from './controls.mjs';

/** @typedef {import('playwright-core').Page} Page */

const TIMEOUT_MS = 60_000;
const READY_MS = 300_000;

/** @type {ReturnType<typeof markedBuild> | undefined} */
let built;

/** Gives the browser the page's scripts with their marks, and notes each press. @param {import('playwright-core').BrowserContext} context */
export async function notePresses(context) {
    const { scripts, watch } = await (built ??= markedBuild());
    mkdirSync(dirname(PRESSES), { recursive: true });
    await context.exposeFunction('pressed', (/** @type {unknown} */ press) => appendFileSync(PRESSES, JSON.stringify(press) + '\n'));
    await context.addInitScript(watch);
    await context.route(/\/(main|marked)(-\w+)?\.js$/, (route) => {
        const name = basename(route.request().url());
        return route.fulfill({ contentType: 'text/javascript', body: scripts.get(name) ?? scripts.get('main.js') });
    });
}

/** @param {string[]} [flags] more options of Chromium */
export function launchBrowser(flags = []) {
    return chromium.launch({
        executablePath: fileURLToPath(new URL('chromium.py', import.meta.url)),
        args: ['--disable-quic', '--disable-component-update', '--disable-sync', '--disable-gpu', ...flags],
    });
}

/**
 * Opens a browser and a page. An error in the console of any tab, or an answer 404, fails the test when it is closed.
 *
 * @param {import('playwright-core').BrowserContextOptions & { link?: string, isAsShipped?: boolean }} [options] `link`:
 *     of another server; `isAsShipped`: the page is the server's own, so its presses are not noted
 */
export async function openBrowser({ link = process.env.PANAL_PLAY, isAsShipped, ...options } = {}) {
    assert.ok(link, 'PANAL_PLAY is not set: it is the link that a running server printed');
    const { origin, searchParams } = new URL(link);
    const browser = await launchBrowser();
    const context = await browser.newContext({ baseURL: origin, locale: 'en-GB', viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce', ...options });
    context.setDefaultTimeout(TIMEOUT_MS);
    if (!isAsShipped) await notePresses(context);
    /** @type {string[]} */
    const errors = [];
    /** @type {RegExp[]} */
    const expected = [];
    context.on('weberror', (failure) => errors.push(String(failure.error().stack)));
    context.on('console', (line) => line.type() === 'error' && line.page()?.url().startsWith(origin) && errors.push(`${line.text()} ${line.location().url}`));
    context.on('response', (response) => response.status() === 404 && errors.push(`404 for ${response.request().method()} ${response.url()}`));
    const page = await context.newPage();
    await page.goto(link).catch(async (failure) => {
        // An open browser would keep this process from ending.
        await browser.close();
        throw failure;
    });

    function hasNoErrors() {
        const excuses = expected.splice(0);
        assert.deepEqual(errors.splice(0).filter((error) => !excuses.some((excuse) => excuse.test(error))), []);
    }
    return {
        page,
        hasNoErrors,
        /** Allows an error that the test provokes, until the next `hasNoErrors`. @param {RegExp} error such as `/409.*secrets/` */
        expects: (error) => void expected.push(error),
        /** Asks the server with the link's token. @param {string} method @param {string} path @param {unknown} [data] @returns {Promise<any>} */
        async ask(method, path, data) {
            const response = await context.request.fetch(path, { method, data, headers: { Authorization: 'Bearer ' + searchParams.get('token') }, timeout: READY_MS });
            const text = await response.text();
            return text && response.headers()['content-type']?.includes('json') ? JSON.parse(text) : text;
        },
        async close() {
            await browser.close();
            hasNoErrors();
        },
    };
}

/** Looks again and again until what it sees fits. @template T @param {() => Promise<T>} look @param {(seen: T) => unknown} fits */
export async function eventually(look, fits) {
    const end = Date.now() + READY_MS;
    for (;;) {
        const seen = await look();
        if (fits(seen)) return seen;
        assert.ok(Date.now() < end, `${fits} does not hold: ${JSON.stringify(seen)}`);
        await setTimeout(150);
    }
}

/** Where the calls begin for the session that a page shows. @param {Page} page */
export const apiOf = (page) => page.url().replace(/.*?\/s\/([^/]+).*/, '/api/sessions/$1');

/** Looks at a session without the page. @param {Awaited<ReturnType<typeof openBrowser>>} browser @param {string} api */
export function callsTo({ ask }, api) {
    return {
        /** Waits until the server's answer fits, and returns it. @param {string} path such as `/engine/services/web` @param {(answer: any) => unknown} fits */
        until: (path, fits) => eventually(() => ask('GET', api + path), fits),
        /** Runs a command that must succeed. @param {string} command @returns {Promise<string>} its output */
        async run(command, machine = 'manager1') {
            const ran = await ask('POST', `${api}/machines/${machine}/exec`, { command });
            assert.equal(ran.status, 0, `${command}: ${JSON.stringify(ran)}`);
            return ran.output;
        },
    };
}

/** Presses things by their names. @param {Page} page */
export function handsOn(page) {
    /** @param {string | RegExp} name */
    const button = (name) => page.getByRole('button', { name, exact: true });
    return {
        button,
        /** @param {string | RegExp} name */
        click: (name) => button(name).click(),
        /** Follows a link. @param {string | RegExp} name */
        follow: (name) => page.getByRole('link', { name, exact: true }).first().click(),
        /** Presses a button of the open dialog. @param {string} name */
        confirm: (name) => page.getByRole('dialog').getByRole('button', { name, exact: true }).last().click(),
        /** @param {string} menu @param {string} item its beginning */
        async choose(menu, item) {
            await button(menu).click();
            await page.locator('.menu:popover-open button', { hasText: new RegExp('^\\s*' + item) }).first().click();
        },
    };
}

/** What the chosen terminal shows. @param {Page} page @returns {Promise<string>} */
export const screen = (page) =>
    page.evaluate(() => [...document.querySelectorAll('.pane.chosen .xterm-rows > div')].map((row) => row.textContent).join('\n'));

/** Types a line into the chosen terminal, and waits until it shows a text. @param {Page} page @param {string} line @param {RegExp} expected */
export async function type(page, line, expected) {
    await page.locator('.pane.chosen .xterm').click();
    await page.keyboard.type(line + '\n');
    await sees(page, expected);
}

/** Waits until the chosen terminal shows a text. @param {Page} page @param {RegExp} expected */
export async function sees(page, expected) {
    await page.waitForFunction(
        ([source, flags]) => {
            const rows = [...document.querySelectorAll('.pane.chosen .xterm-rows > div')];
            return new RegExp(source, flags).test(rows.map((row) => row.textContent).join('\n'));
        },
        [expected.source, expected.flags],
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
        return violations.map((/** @type {any} */ violation) => [violation.id, ...violation.nodes.map((/** @type {any} */ node) => node.html.slice(0, 160) + ' ' + node.any[0]?.message)]);
    });
    assert.deepEqual(found, [], where);
}
