import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { type } from '../browser.mjs';
import { page, session } from '../shared.mjs';

test('the terminal shows its last column whole', async (context) => {
    context.after(() => page.setViewportSize({ width: 1366, height: 768 }));
    for (const width of [1280, 1366, 1440]) {
        await page.setViewportSize({ width, height: 768 });
        await page.goto(session);
        await type(page, `clear; printf "%0$COLUMNS"'d\\n' ${width}`, new RegExp(`0{50}${width}`));
        const hidden = await page.locator('.pane.chosen .xterm-rows > div').first().evaluate((row) => {
            const edges = [row, /** @type {Element} */ (row.closest('.terminal-place'))].map((element) => element.getBoundingClientRect().right);
            return (row.lastElementChild?.getBoundingClientRect().right ?? Infinity) - Math.min(innerWidth, ...edges);
        });
        assert.ok(hidden < 1, `${hidden} px are cut off at ${width} px`);
    }
});
