// Two lessons, solved by clicks alone: the cluster's in English, and in the same machines the services' in Spanish.
// Each command that they offer runs in the real terminal, and must succeed. LessonIT goes through the other two.
import { strict as assert } from 'node:assert';
import { after, afterEach, test } from 'node:test';
import { apiOf, callsTo, eventually, handsOn, hasNoBarriers, openBrowser, type } from './browser.mjs';

const TIMEOUT_MS = 300_000;
const MACHINES = ['manager1', 'manager2', 'manager3', 'worker1', 'worker2'];
const PROFILE = '/etc/profile.d/zz-notes.sh';
/** Makes a terminal's shell note in a file that a command began, whether it failed, and that the prompt is back. */
const NOTES = `PS0='$(printf began >>/root/notes)'; trap 'printf failed >>/root/notes' ERR; PROMPT_COMMAND+=('printf prompt >>/root/notes')`;
/** Commands that the text tells the student to repeat until they answer. */
const REPEATED = /^docker node ls$|\| grep /;

const browser = await openBrowser({ viewport: { width: 1366, height: 768 } });
const { page } = browser;
const { button, click, choose, confirm } = handsOn(page);
page.setDefaultTimeout(TIMEOUT_MS);
await click(/^A swarm of five machines/);
await page.waitForURL(/\/s\//);
const api = apiOf(page);
const { run, until } = callsTo(browser, api);

afterEach(() => browser.hasNoErrors());
after(async () => {
    await page.goto('about:blank');
    await browser.ask('DELETE', api);
    await browser.close();
});

/** Clicks a command, and waits for its end. @param {import('playwright-core').Locator} control @param {string} machine */
async function succeeds(control, machine) {
    await control.click();
    const notes = await run(`until grep -qs 'began.*prompt$' /root/notes; do sleep 0.2; done; cat /root/notes; rm /root/notes; sync /root`, machine);
    return !notes.includes('failed');
}

/** Clicks what a step's text and hint offer, from top to bottom. @param {string | undefined} refusing the machine that refuses, as the text says */
async function clickAll(refusing) {
    const hint = page.locator('.lesson-hint summary');
    if (await hint.isVisible()) await hint.click();
    for (const control of await page.locator('.lesson-page .lesson-text').locator('button:not(.bare), a[href*="/8000"]').all()) {
        const { code, machine } = await control.evaluate((own) => ({ code: own.closest('.tools')?.previousElementSibling?.textContent, machine: own.textContent?.trim() ?? '' }));
        if (await control.getAttribute('href')) {
            const [opened] = await Promise.all([page.context().waitForEvent('page'), control.click()]);
            await opened.getByText('Welcome to nginx!').waitFor();
            await opened.close();
        } else if (!code) {
            await control.click();
            await control.locator('path[d="M3 8.5l3.5 3.5L13 4.5"]').waitFor();
        } else if (code === 'docker node ls' && machine === refusing) {
            assert.ok(!(await succeeds(control, machine)), `${machine} does not refuse: ${code}`);
        } else if (REPEATED.test(code)) {
            // The text says to wait for this: a rollback at the moment in which the update pauses is out of sequence.
            if (code.includes('UpdateStatus')) await until('/engine/services/nginx_server', (now) => now.UpdateStatus?.State === 'paused');
            await eventually(async () => [await succeeds(control, machine), code], ([isGood]) => isGood);
        } else {
            // A click on the code itself runs it too.
            const target = code === 'hostname' ? page.locator('pre.runs', { hasText: code }) : control;
            assert.ok(await succeeds(target, machine), `failed in ${machine}: ${code}\n${await page.locator('.xterm-rows:visible').allInnerTexts()}`);
        }
    }
}

/** @param {{ check: string, done: RegExp, next: string, steps: number, refusing: Record<number, string> }} lesson */
async function solve({ check, done, next, steps, refusing }) {
    const title = page.locator('.lesson-page > h1');
    for (let step = 1; step <= steps; step++) {
        await page.locator(`.lesson-progress button:nth-child(${step})[aria-current]`).waitFor();
        const before = await title.textContent();
        await clickAll(refusing[step]);
        const answer = () => click(check).then(() => page.locator('.lesson-answer p').innerText());
        if (await button(check).isVisible()) await eventually(answer, (output) => done.test(output));
        if (step === steps) break;
        await click(next);
        await page.waitForFunction((old) => document.querySelector('.lesson-page > h1')?.textContent !== old, before);
    }
    assert.equal(await page.locator('.lesson-progress .done').count(), steps - 2);
}

test('a lesson is solved by clicks', async () => {
    await until('', (now) => now.state === 'ready' && now.machines.length === 5);
    // The lesson cuts the power of two machines, which discards their unflushed writes.
    for (const machine of MACHINES) await run(`cat >${PROFILE} <<'END'\n${NOTES}\nEND\nsync ${PROFILE}`, machine);
    await type(page, `. ${PROFILE}; echo $((6 * 7))-noted`, /42-noted/);
    await hasNoBarriers(page, 'lesson');
    await solve({ check: 'Check', done: /^\s*Correct/, next: 'Next', steps: 8, refusing: { 1: 'manager1', 4: 'worker1', 6: 'manager3' } });
});

test('another one is solved in the same machines, in Spanish', async () => {
    await page.locator('.lesson').getByRole('button', { name: 'More', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Another lesson' }).click();
    await choose('EN', 'Español');
    await page.locator('aside.side').getByRole('button', { name: /^Servicios/ }).click();
    await page.getByLabel('¿Qué máquinas?').selectOption('these');
    await confirm('Empezar');
    await solve({ check: 'Comprobar', done: /^\s*Hecho/, next: 'Siguiente', steps: 8, refusing: {} });
});
