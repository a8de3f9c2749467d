// The swarm of ServedDashboardIT, and browsers for its dashboard. PANAL_SERVED is the socket through which that test runs commands.
// With PANAL_SHOTS=DIRECTORY, `inspect` leaves screenshots there.
import { strict as assert } from 'node:assert';
import { once } from 'node:events';
import { request } from 'node:http';
import { request as requestWithTls } from 'node:https';
import { json } from 'node:stream/consumers';
import { after } from 'node:test';
import { handsOn, hasNoBarriers, launchBrowser, notePresses } from '../browser.mjs';

/** @typedef {import('playwright-core').Page} Page */

/** @param {string} path @param {string[]} words @returns {Promise<any>} */
async function control(path, words) {
    assert.ok(process.env.PANAL_SERVED, 'PANAL_SERVED is not set: run this by ./test ServedDashboardIT');
    const [response] = await once(request({ socketPath: process.env.PANAL_SERVED, method: 'POST', path, agent: false }).end(JSON.stringify(words)), 'response');
    const body = /** @type {any} */ (await json(response));
    assert.equal(response.statusCode, 200, `${words.join(' ')}: ${body.message}`);
    return body;
}

/**
 * `address` moves between the machines `two` and `three`; `host` is this host as the machines reach it; `image` is nginx.
 *
 * @type {{ origin: string, address: string, host: string, image: string, launcher: string, managers: Record<string, string> }}
 */
export const swarm = await control('/swarm', []);
/** Runs a command of `panal` as root at manager `one`; it must succeed. @param {string} line @param {string[]} words @returns {Promise<string>} */
export const panal = (line, ...words) => control('/panal', [...line.split(' '), ...words]);
/** Runs `panal machine`. @param {string[]} words @returns {Promise<string>} */
export const machine = (...words) => control('/machine', words);
/** Runs a script as root in a machine; it must succeed. @param {string} name @param {string} script @returns {Promise<string>} */
export const runInside = (name, script) => control('/shell', [name, script]);

/** Returns a new sign-in link. @param {string} user */
export const createLink = async (user) => (await panal('user link ' + user)).match(/https:\S+/)?.[0] ?? assert.fail('no link');

/** Creates a user without a key, in place of any with that name. @param {string} name @param {object} rights as in the API */
export function createUser(name, rights) {
    const curl = `curl -sS --unix-socket /run/panal/docker.sock http://panal/panal/users/${name}`;
    return runInside('one', `${curl} -X DELETE; ${curl}/create --fail-with-body --json '${JSON.stringify({ Rights: { Tasks: 100, ...rights } })}'`);
}

/**
 * Sends a request to the dashboard of one manager, and returns the status. With a body, it is a POST.
 *
 * @param {string} host @param {string} path @param {{ cookie?: { name: string, value: string }, body?: object }} parts
 * @returns {Promise<number>}
 */
export async function sendTo(host, path, { cookie, body }) {
    const headers = { Host: new URL(swarm.origin).host, Origin: swarm.origin, ...(cookie && { Cookie: `${cookie.name}=${cookie.value}` }) };
    const [response] = await once(requestWithTls({ host, path, headers, method: body ? 'POST' : 'GET', rejectUnauthorized: false, agent: false }).end(JSON.stringify(body)), 'response');
    return response.resume().statusCode;
}

const browser = await launchBrowser(['--ignore-certificate-errors', '--no-proxy-server', `--host-resolver-rules=MAP *.example.test ${swarm.address}`]);
/** @type {string[]} */
const exceptions = [];
after(async () => {
    await browser.close();
    assert.deepEqual(exceptions, []);
});

/** Opens a page with cookies and an authenticator of its own. @param {import('playwright-core').BrowserContextOptions & { isAsShipped?: boolean }} [options] */
export async function openDevice({ isAsShipped, ...options } = {}) {
    const context = await browser.newContext({ baseURL: swarm.origin, locale: 'en-GB', reducedMotion: 'reduce', permissions: ['clipboard-read', 'clipboard-write'], ...options });
    context.setDefaultTimeout(Number(process.env.PANAL_TIMEOUT_MS ?? 90_000));
    context.on('weberror', (failure) => exceptions.push(String(failure.error().stack)));
    if (!isAsShipped) await notePresses(context);
    const page = await context.newPage();
    const tools = await context.newCDPSession(page);
    await tools.send('WebAuthn.enable');
    await tools.send('WebAuthn.addVirtualAuthenticator', { options: { protocol: 'ctap2', transport: 'internal', hasResidentKey: true, hasUserVerification: true, isUserVerified: true } });
    return { page, ...handsOn(page), close: () => context.close() };
}

/** Waits until the dashboard shows the present state. @param {Page} page */
export const awaitLive = (page) => page.locator('.dashboard:not([data-freshness=stale])').waitFor();

/** Opens a device, and signs an existing user in by a link. @param {string} user @param {Parameters<typeof openDevice>[0]} [options] */
export async function signIn(user, options) {
    const device = await openDevice(options);
    await device.page.goto(await createLink(user));
    await device.click('Sign in');
    await device.click('Not now');
    await awaitLive(device.page);
    return device;
}

/** Asserts that axe finds nothing, and that the page fits: on a dark phone and a light desktop. @param {Page} page @param {string} name */
export async function inspect(page, name) {
    for (const [screen, colorScheme, width] of /** @type {const} */ ([['phone', 'dark', 375], ['desktop', 'light', 1280]])) {
        await page.setViewportSize({ width, height: 720 });
        for (const scheme of /** @type {('light' | 'dark')[]} */ (process.env.PANAL_SHOTS ? ['light', 'dark'] : [])) {
            await page.emulateMedia({ colorScheme: scheme });
            await page.screenshot({ path: `${process.env.PANAL_SHOTS}/${name}-${screen}-${scheme}.png` });
        }
        await page.emulateMedia({ colorScheme });
        await hasNoBarriers(page, `${name} on a ${screen}`);
        assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} is wider than a ${screen}`);
    }
}
