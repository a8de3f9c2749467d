// `panal dashboard` with the key of a user who deploys `blog` and views `bank`.
import { strict as assert } from 'node:assert';
import { after, test } from 'node:test';
import { openBrowser } from './browser.mjs';

const browser = await openBrowser({ isAsShipped: true });
const { page } = browser;
after(browser.close);

/** @param {string} path @param {string} text */
async function open(path, text) {
    await page.goto('/cluster/' + path);
    await page.locator('main').getByText(text).first().waitFor();
}
const offers = async (/** @type {RegExp} */ name) => (await page.getByRole('button', { name }).count()) > 0;

test('only its own services can be changed and entered', async () => {
    await open('services/bank_web', 'otto');
    assert.equal(await offers(/image|shell/i), false);
    await open('services/blog_web', 'Last deployed by');
    assert.equal(await offers(/image/i), true);
    await page.getByRole('button', { name: /shell/i }).first().click();
    await page.locator('.xterm-rows').getByText('#').click({ force: true });
    await page.keyboard.type('echo $TOKEN\n');
    await page.locator('.xterm-rows').getByText('private-value').waitFor();
});

test('no page asks for what is refused', async () => {
    for (const path of ['map', 'stacks/blog', 'stacks/bank', 'nodes/three', 'volumes', 'secrets', 'configs/blog_web']) await open(path, 'web');
    await open('services/bank_web/logs', 'hello');
    await open('', 'nodes');
    browser.hasNoErrors();
});
