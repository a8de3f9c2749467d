// One session of a manager and a worker for all tests that need no more. It is made if the server has none, and
// stays for the next tests: so a test removes what it has made, and leaves both nodes running and active.
import { after, afterEach } from 'node:test';
import { callsTo, handsOn, openBrowser } from './browser.mjs';

const NAME = 'shared by the tests';

export const browser = await openBrowser({ permissions: ['clipboard-read', 'clipboard-write'], viewport: { width: 1366, height: 768 } });
export const page = browser.page;

const known = (await browser.ask('GET', '/api/sessions')).find((/** @type {Session} */ session) => session.name === NAME);
const { key } = known ?? (await browser.ask('POST', '/api/sessions', { name: NAME, template: '1-manager-1-worker' }));
/** The address of the session's page. */
export const session = '/s/' + key;
/** Where the session's calls begin. */
export const api = '/api/sessions/' + key;

export const { until, run } = callsTo(browser, api);
export const { button, click, follow, confirm, choose } = handsOn(page);

afterEach(() => browser.hasNoErrors());
after(() => browser.close());

/** Opens a page of the session's dashboard. @param {string} [path] such as `services/web/logs` */
export const open = (path = '') => page.goto(`${session}/cluster/${path}`);

await until('', (now) => now.state === 'ready' && now.machines.length === 2);
