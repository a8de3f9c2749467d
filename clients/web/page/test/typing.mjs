// node test/typing.mjs: how long a pressed key takes to be seen, in milliseconds, while another terminal prints ten
// megabytes in a second. PANAL_PLAY is the address of a server that runs.
import { begin, end, openBrowser, type } from './browser.mjs';

const KEYS = 100;

const { page, close } = await openBrowser();
await begin(page, '1 Manager');
await page.getByRole('button', { name: 'Side by side' }).click();
const print = 'yes "the quick brown fox jumps over the lazy dog" | head -c 1000000 > /tmp/megabyte';
await type(page, `${print}; while :; do cat /tmp/megabyte; sleep 0.1; done`, /lazy dog\n.*lazy dog/);
await page.getByRole('button', { name: 'Another terminal of manager1' }).click();
await type(page, 'cat > /dev/null', /cat > /);

const times = await page.evaluate(async (count) => {
    const input = /** @type {HTMLTextAreaElement} */ (document.activeElement);
    const rows = /** @type {Element} */ (document.querySelector('.pane.chosen .xterm-rows'));
    /** @type {number[]} */
    const times = [];
    for (let i = 0; i < count; i++) {
        const key = String.fromCharCode(97 + (i % 26));
        const before = rows.textContent;
        const began = performance.now();
        input.dispatchEvent(new KeyboardEvent('keydown', { key, keyCode: key.toUpperCase().charCodeAt(0), bubbles: true }));
        input.dispatchEvent(new KeyboardEvent('keypress', { key, keyCode: key.charCodeAt(0), charCode: key.charCodeAt(0), bubbles: true }));
        while (rows.textContent === before) await new Promise((next) => requestAnimationFrame(next));
        times.push(performance.now() - began);
    }
    return times.sort((a, b) => a - b);
}, KEYS);
const at = (/** @type {number} */ share) => times[Math.floor(times.length * share)]?.toFixed(1);
console.log(`key to echo, ms: p50=${at(0.5)} p95=${at(0.95)} most=${at(0.999)}`);
await end(page);
await close();
