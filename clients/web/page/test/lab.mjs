// The dashboard of the lab's swarm, with a stack. InterruptedLabIT runs this, and checks the change in the swarm.
import { test } from 'node:test';
import { handsOn, openBrowser } from './browser.mjs';

test('the dashboard shows the stack and its route, and scales a service', async (context) => {
    const { page, close } = await openBrowser({ isAsShipped: true });
    context.after(close);
    const { click, follow, confirm } = handsOn(page);

    await follow('challenge');
    await page.locator('a[href$="/services/challenge_frontend"]').first().click();
    await page.locator('dd', { hasText: 'https://greetings.test' }).waitFor();
    await click('Scale…');
    await page.getByLabel('Replicas', { exact: true }).fill('3');
    await confirm('Change');
    await page.getByText('challenge_frontend.3').first().waitFor();
});
