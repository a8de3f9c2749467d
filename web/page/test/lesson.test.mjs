// Two lessons, solved by clicks alone: the cluster's in English, and in the same machines the services' in Spanish.
import { strict as assert } from 'node:assert';
import { after, before, test } from 'node:test';
import { end, hasNoBarriers, openBrowser } from './browser.mjs';

const PATIENCE_MS = 300_000;

/** @typedef {import('playwright-core').Page} Page */

/** @type {Awaited<ReturnType<typeof openBrowser>>} */
let browser;
let waits = 0;

before(async () => {
    browser = await openBrowser();
    browser.page.setDefaultTimeout(PATIENCE_MS);
});
after(async () => {
    await end(browser.page);
    await browser.close();
});

/** Clicks what there is to click in a step's text, from top to bottom. @param {Page} page */
async function clickAll(page) {
    const buttons = page.locator('.lesson-page > .lesson-text').getByRole('button').filter({ hasNot: page.locator('.unseen') });
    for (const button of await buttons.all()) {
        if (/^(Copy|Copiar)$/.test((await button.getAttribute('aria-label')) ?? '')) continue;
        const code = await button.evaluate((own) => own.closest('.tools')?.previousElementSibling?.textContent);
        if (code?.includes('rollback')) await isPaused(page);
        await button.click();
        // A check mark instead of the sign before: it was typed, or done.
        await button.locator('path[d="M3 8.5l3.5 3.5L13 4.5"]').waitFor({ timeout: PATIENCE_MS });
    }
}

/** Waits as the text says: a rollback at the moment in which the update pauses is refused as out of sequence. @param {Page} page */
async function isPaused(page) {
    const service = page.url().replace(/\/s\/([^/]+).*/, '/api/sessions/$1/engine/services/nginx_server');
    const end = Date.now() + PATIENCE_MS;
    while ((await (await page.request.get(service)).json()).UpdateStatus?.State !== 'paused') {
        assert.ok(Date.now() < end, 'the update does not pause');
        await page.waitForTimeout(200);
    }
    waits++;
}

/** Asks again and again, as a student does who waits for the machines. @param {Page} page @param {{ check: string, done: RegExp }} words */
async function passes(page, { check, done }) {
    const end = Date.now() + PATIENCE_MS;
    const answer = page.locator('.lesson-answer p');
    let said = '';
    while (!done.test(said)) {
        assert.ok(Date.now() < end, 'not passed: ' + said);
        await page.getByRole('button', { name: check, exact: true }).click();
        await answer.waitFor({ timeout: PATIENCE_MS });
        said = (await answer.textContent()) ?? '';
    }
}

/** @param {Page} page @param {{ check: string, done: RegExp, next: string, steps: number }} lesson */
async function solve(page, lesson) {
    const title = page.locator('.lesson-page > h1');
    for (let step = 1; step <= lesson.steps; step++) {
        await page.locator(`.lesson-progress button:nth-child(${step})[aria-current]`).waitFor();
        const before = await title.textContent();
        await clickAll(page);
        const check = page.getByRole('button', { name: lesson.check, exact: true });
        if (await check.isVisible()) await passes(page, lesson);
        if (step === lesson.steps) break;
        await page.getByRole('button', { name: lesson.next, exact: true }).click();
        await page.waitForFunction((old) => document.querySelector('.lesson-page > h1')?.textContent !== old, before);
    }
    assert.equal(await page.locator('.lesson-progress .done').count(), lesson.steps - 2);
}

test('a lesson is solved by clicks', async () => {
    const { page } = browser;
    await page.goto('/');
    await page.getByRole('button', { name: /^A swarm of five machines/ }).click();
    await page.waitForURL(/\/s\//);
    await page.locator('.xterm').first().waitFor();
    await page.locator('.top .spinner').waitFor({ state: 'detached' });
    await hasNoBarriers(page, 'lesson');
    await solve(page, { check: 'Check', done: /^\s*Correct/, next: 'Next', steps: 8 });
});

test('another one is solved in the same machines, in Spanish', async () => {
    const { page } = browser;
    await page.getByRole('button', { name: 'EN', exact: true }).click();
    await page.getByRole('menuitemcheckbox', { name: 'Español' }).click();
    await page.locator('.lesson').getByRole('button', { name: 'Más', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Otra lección' }).click();
    await page.getByRole('button', { name: /^Servicios/ }).click();
    await page.getByLabel('¿Qué máquinas?').selectOption({ label: 'Las actuales' });
    await page.getByRole('button', { name: 'Empezar', exact: true }).click();
    await solve(page, { check: 'Comprobar', done: /^\s*Hecho/, next: 'Siguiente', steps: 8 });
    assert.equal(waits, 1, 'the lesson has one rollback');
});
