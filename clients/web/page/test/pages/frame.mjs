// The dashboard's frame: its menu and its tables.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { click, follow, open, page, session } from '../shared.mjs';

test('the menu leads to each section, and back to the session', async () => {
    await open();
    const links = page.locator('.dashboard > nav a:not(.back)');
    await page.locator('.dashboard header code', { hasText: /\w/ }).waitFor();
    for (const link of await links.all()) {
        await link.click();
        await link.and(page.locator('[aria-current=page]')).waitFor();
    }
    for (const back of ['nav a.back', '.top-home']) {
        await open();
        await page.locator(back).click();
        await page.waitForURL('**' + session);
    }
});

test('a table is sorted and searched', async () => {
    const names = async () => (await page.locator('tbody tr').allInnerTexts()).map((row) => row.match(/\w+/)?.[0]);
    await open();
    await follow('Nodes');
    await click('Name');
    await click('Name');
    await page.locator('th[aria-sort=descending]').waitFor();
    assert.deepEqual(await names(), ['worker1', 'manager1']);
    await page.getByRole('searchbox').fill('manager1');
    await page.getByText('1 of 2').waitFor();
    assert.deepEqual(await names(), ['manager1']);
});
