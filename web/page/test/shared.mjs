// One session of a manager and a worker for all tests that need no more. The first test makes it, and it stays in the
// server for the next ones: so a test removes what it has made, and leaves both nodes running and active.
import { strict as assert } from 'node:assert';
import { after, afterEach } from 'node:test';
import { eventually, openBrowser } from './browser.mjs';

const NAME = 'shared by the tests';

export const browser = await openBrowser({ permissions: ['clipboard-read', 'clipboard-write'], viewport: { width: 1366, height: 768 } });
export const page = browser.page;

const known = (await browser.ask('GET', '/api/sessions')).find((/** @type {Session} */ each) => each.name === NAME);
const { key } = known ?? (await browser.ask('POST', '/api/sessions', { name: NAME, template: '1-manager-1-worker' }));
/** The address of the session's page. */
export const session = '/s/' + key;
/** Where the session's calls begin. */
export const api = '/api/sessions/' + key;

afterEach(() => browser.hasNoErrors());
after(() => browser.close());

/** Opens a page of the session's dashboard. @param {string} [path] such as `services/web/logs` */
export const open = (path = '') => page.goto(`${session}/cluster/${path}`);

/** Waits until the server's answer fits, and returns it. @param {string} path such as `/engine/services/web` @param {(answer: any) => unknown} fits */
export const until = (path, fits) => eventually(() => browser.ask('GET', api + path), fits);

/** Runs a command that must succeed. @param {string} command @returns {Promise<string>} its output */
export async function run(command, machine = 'manager1') {
    const ran = await browser.ask('POST', `${api}/machines/${machine}/exec`, { command });
    assert.equal(ran.status, 0, `${command}: ${ran.errors}${ran.output}`);
    return ran.output;
}

/** @param {string | RegExp} name */
export const button = (name) => page.getByRole('button', { name, exact: true });
/** @param {string | RegExp} name */
export const click = (name) => button(name).click();
/** Follows a link. @param {string | RegExp} name */
export const follow = (name) => page.getByRole('link', { name, exact: true }).first().click();
/** Presses a button of the open dialog. @param {string} name */
export const confirm = (name) => page.getByRole('dialog').getByRole('button', { name, exact: true }).click();

/** @param {string} menu @param {string} item its beginning */
export async function choose(menu, item) {
    await click(menu);
    await page.locator('.menu:popover-open button', { hasText: new RegExp('^\\s*' + item) }).click();
}

await until('', (now) => now.state === 'ready' && now.machines.length === 2);
