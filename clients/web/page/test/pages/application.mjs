// A stack's page on a phone: a release breaks the shop, one sees why and returns; then a backup brings lost data back.
import { strict as assert } from 'node:assert';
import { after, before, describe, test } from 'node:test';
import { click, confirm, follow, open, page, run } from '../shared.mjs';
import { createShop, inspect, PHONE } from '../shop.mjs';

const shop = createShop('shop', 'busybox', run);
const desktop = page.viewportSize() ?? PHONE;

describe('an application', () => {
    before(async () => {
        await page.setViewportSize(PHONE);
        await shop.open();
    });
    after(async () => {
        await page.setViewportSize(desktop);
        await run('docker stack rm shop; until panal volume rm shop_data; do sleep 1; done; panal secret rm --force shop-backups');
        for (const machine of ['manager1', 'worker1']) await run('docker volume ls -qf name=shop_data | xargs -r docker volume rm; rm -rf /var/backups/shop', machine);
    });

    test('a stack that is well leads to its site, and counts its requests', async () => {
        await open('stacks/shop');
        await shop.hasStatus(page, 'shop is well');
        await page.getByText(/^Requests in 5 min: [1-9]/).waitFor();
        await page.locator('.stack-volumes div', { hasText: 'Standby' }).locator('time').waitFor();
        assert.equal(await page.getByRole('button', { name: /^Return/ }).count(), 0);
        // The browser cannot resolve the machines' names.
        await page.context().route('https://shop.test/**', (route) => route.fulfill({ body: '' }));
        const [site] = await Promise.all([page.context().waitForEvent('page'), follow('https://shop.test')]);
        await site.waitForURL('https://shop.test/');
        assert.equal(await site.evaluate(() => window.opener), null);
        await site.close();
    });

    test('a restore says what it loses, and brings the file back', async () => {
        await shop.backUpAndSpoil(page);
        await shop.restore(page);
        await inspect(page, 'volume-restored');
    });

    test('a broken release shows its output, and a return serves the previous page', async () => {
        await shop.break();
        await open();
        await shop.seeWhy(page);
        await inspect(page, 'stack-broken');
        await page.setViewportSize(desktop);
        await inspect(page, 'stack-broken-desktop');
        await page.setViewportSize(PHONE);
        await shop.rollBack(page);
        await page.getByRole('list', { name: 'Events' }).getByText(/^shop rolled back/).waitFor();
        await inspect(page, 'stack-returned');
    });

    test('a return that does not work is not called a success', async () => {
        await click('Return to release 2');
        await page.getByRole('dialog').filter({ hasText: /did not succeed.*shop_payments is created again/s }).waitFor();
        await confirm('Return');
        await shop.hasStatus(page, 'The return to release 2 has failed');
        await click(/^Show more/);
        await page.locator('.releases').getByText('Release 1', { exact: true }).waitFor();
    });
});
