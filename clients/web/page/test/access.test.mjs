// The page is for everybody: in both languages, with a keyboard alone, with a screen reader.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { handsOn, hasNoBarriers, openBrowser, sees, type } from './browser.mjs';
import { page, run, session } from './shared.mjs';

await page.goto(session);

test('the language changes at once, and stays', async () => {
    await page.getByRole('button', { name: 'EN', exact: true }).click();
    await page.getByRole('menuitemcheckbox', { name: 'Español' }).click();
    await page.getByRole('button', { name: 'Añadir instancia' }).waitFor();
    await page.reload();
    await page.getByRole('button', { name: 'Añadir instancia' }).waitFor();
    assert.equal(await page.locator('html').getAttribute('lang'), 'es');
    await page.getByRole('button', { name: 'ES', exact: true }).click();
    await page.getByRole('menuitemcheckbox', { name: 'English' }).click();
});

test('axe finds no barrier', async () => {
    await page.locator('.top').getByRole('button', { name: 'Lesson', exact: true }).click();
    await page.locator('aside.side .card').first().waitFor();
    for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
        await page.emulateMedia({ colorScheme });
        await hasNoBarriers(page, 'session with the lessons, ' + colorScheme);
        await page.getByRole('button', { name: 'Invite' }).click();
        await hasNoBarriers(page, 'invitation, ' + colorScheme);
        await page.keyboard.press('Escape');
        await page.getByRole('button', { name: 'Faults of manager1' }).click();
        await hasNoBarriers(page, 'menu, ' + colorScheme);
        await page.keyboard.press('Escape');
    }
    for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
        await page.emulateMedia({ colorScheme });
        await page.goto('/');
        await page.locator('.choice').first().waitFor();
        await hasNoBarriers(page, 'home, ' + colorScheme);
    }
    await page.goto(session);
});

test('a keyboard alone does everything', async () => {
    /** Presses Tab until something of this name has the keyboard. @param {RegExp} name */
    async function tabTo(name, key = 'Tab') {
        for (let i = 0; i < 60; i++) {
            const now = await page.evaluate(() => {
                const at = document.activeElement;
                return at?.getAttribute('aria-label') ?? at?.textContent ?? '';
            });
            if (name.test(now.trim())) return;
            // In a terminal Tab is the shell's: there is another way out.
            const isTyping = await page.evaluate(() => document.activeElement?.tagName === 'TEXTAREA');
            await page.keyboard.press(isTyping ? 'Control+Shift+ArrowUp' : key);
        }
        assert.fail('Tab never comes to ' + name);
    }
    await page.goto('/');
    await page.locator('.choice').first().waitFor();
    await tabTo(/^1 Manager$/);
    await tabTo(/^shared by the tests$/);
    await page.keyboard.press('Enter');
    await page.waitForURL('**' + session);
    await page.reload();
    await page.locator('.xterm').waitFor();

    // The machines come before the terminal, which takes the keyboard when it opens.
    await tabTo(/^manager1, running$/, 'Shift+Tab');
    await page.keyboard.press('Enter');
    await page.waitForFunction(() => document.activeElement?.tagName === 'TEXTAREA');
    await page.keyboard.type('echo $((5 * 5))-typed\n');
    await sees(page, /25-typed/);

    await page.keyboard.press('Control+Shift+ArrowUp');
    await page.waitForFunction(() => document.activeElement?.getAttribute('role') === 'tab');
    await tabTo(/^Another terminal of manager1$/);
    await page.keyboard.press('Enter');
    await page.getByRole('tab', { name: 'manager1 2' }).waitFor();
    await page.waitForFunction(() => document.activeElement?.tagName === 'TEXTAREA');
    await page.keyboard.press('Control+Shift+ArrowLeft');
    await page.getByRole('tab', { name: 'manager1', exact: true, selected: true }).waitFor();

    await page.keyboard.press('Control+Shift+ArrowUp');
    await tabTo(/^More for terminals$/);
    await page.keyboard.press('Enter');
    await page.keyboard.press('ArrowDown');
    assert.match(String(await page.evaluate(() => document.activeElement?.textContent)), /Larger text/);
    await page.keyboard.press('Escape');
    await page.waitForFunction(() => document.activeElement?.getAttribute('aria-label') === 'More for terminals');
});

test('a phone has the keys that its keyboard lacks', async (context) => {
    const phone = await openBrowser({ isMobile: true, hasTouch: true, viewport: { width: 390, height: 800 } });
    context.after(phone.close);
    const { click } = handsOn(phone.page);
    await phone.page.goto(session);
    await type(phone.page, 'clear; echo $((3 * 3))-reads; cat >/dev/null', /9-reads/);
    for (const key of ['Esc', 'Tab', '↑', '↓', '←', '→']) await click(key);
    await phone.page.keyboard.press('Enter');
    await sees(phone.page, /\^\[\[A\^\[\[B\^\[\[D\^\[\[C/);
    await click('Ctrl');
    await phone.page.keyboard.type('d');
    await type(phone.page, 'echo $((4 * 3))-sleeps; sleep 900', /12-sleeps/);
    await click('^C');
    await type(phone.page, 'echo $((5 * 3))-goes-on', /15-goes-on/);
});

test('after an hour with a closed laptop the terminal shows what was printed meanwhile', async () => {
    /** @type {Set<unknown>} */
    const alive = new Set();
    await page.routeWebSocket(/./, (route) => {
        alive.add(route);
        route.connectToServer().onMessage((message) => alive.has(route) && route.send(message));
    });
    await page.clock.install();
    await page.reload();
    await type(page, 'rm -f /tmp/later; mkfifo /tmp/later && echo $((5 * 5))-waits && cat /tmp/later', /25-waits/);

    // The connections of a computer that sleeps die without a word.
    alive.clear();
    await run('echo $((6 * 6))-meanwhile > /tmp/later');
    await page.clock.fastForward('01:00:00');

    await sees(page, /36-meanwhile/);
    await type(page, 'echo $((7 * 7))-awake', /49-awake/);
});
