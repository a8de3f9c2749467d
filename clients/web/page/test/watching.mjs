// The browser of bench/dashboard.py. Each line of input is a JSON object, and gets a line when it is done:
//   {"open": LINK}                        in a new window with an empty cache; answers when it began to load
//   {"selector": CSS, "text": PATTERN}    answers the time and the text of the first frame with such an element
//   {}                                    closes the window
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';

const TIMEOUT_MS = 180_000;

/** Runs in the page. @param {{ selector: string, text: string, timeoutMs: number }} wanted */
async function seen({ selector, text, timeoutMs }) {
    const pattern = new RegExp(text);
    const find = () => [...document.querySelectorAll(selector)].find((element) => pattern.test(element.textContent ?? ''));
    /** @type {Element | undefined} */
    const found = await new Promise((done) => {
        const changes = new MutationObserver(look);
        function look() {
            const element = find();
            if (!element) return;
            changes.disconnect();
            done(element);
        }
        changes.observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
        setTimeout(done, timeoutMs);
        look();
    });
    const content = found?.textContent;
    // A timer that is set in a frame runs when the frame is painted.
    await new Promise((painted) => requestAnimationFrame(() => setTimeout(painted)));
    return { at: Date.now() / 1000, text: content };
}

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium' });
/** @type {import('playwright-core').Page | undefined} */
let page;
for await (const line of createInterface({ input: process.stdin })) {
    const { open, selector, text } = JSON.parse(line);
    if (selector) {
        console.log(JSON.stringify(await page?.evaluate(seen, { selector, text, timeoutMs: TIMEOUT_MS })));
        continue;
    }
    await page?.close();
    page = open ? await browser.newPage({ locale: 'en-GB', viewport: { width: 1366, height: 768 } }) : undefined;
    const at = Date.now() / 1000;
    await page?.goto(open, { waitUntil: 'commit' });
    console.log(JSON.stringify({ at }));
}
await browser.close();
