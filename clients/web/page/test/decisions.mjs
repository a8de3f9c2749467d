// `panal dashboard`, started after the failover of `shop_rows` and after a restart of all managers.
import { after, test } from 'node:test';
import { openBrowser } from './browser.mjs';

const browser = await openBrowser({ isAsShipped: true });
const { page } = browser;
after(browser.close);

test('the overview lists decisions from before the dashboard was started', async () => {
    await page.goto('/cluster/');
    const rows = page.getByRole('list', { name: 'Time line' }).getByRole('listitem');
    await rows.filter({ hasText: /volume\/shop_rows\s*failed over.*from=one to=\w+ by=user loss=\d/ }).waitFor();
    await rows.filter({ hasText: /node\/one\s*down/ }).first().waitFor();
    browser.hasNoErrors();
});

test("a new decision appears on the map's time line", async () => {
    await page.goto('/cluster/map');
    const service = await browser.ask('GET', '/api/cluster/engine/services/bank_idle');
    service.Spec.Mode.Replicated.Replicas = 7;
    await browser.ask('POST', `/api/cluster/engine/services/bank_idle/update?version=${service.Version.Index}`, service.Spec);
    await page.locator('.time-track i.decision[title*="bank_idle scaled"][title*="to=7"]').waitFor();
    browser.hasNoErrors();
});
