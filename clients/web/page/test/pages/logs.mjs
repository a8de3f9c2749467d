// The logs of a service: hostile output, following, a break, the filter, ranges and downloads.
import { strict as assert } from 'node:assert';
import { readFile } from 'node:fs/promises';
import { after, before, describe, test } from 'node:test';
import { click, follow, open, page, run, until } from '../shared.mjs';

const log = () => page.getByRole('log');
/** @param {string} text */
const sees = (text) => log().getByText(text, { exact: true }).waitFor();
/** @param {string} command its output goes to the task's log */
const print = (command) => run(`docker exec $(docker ps -qf name=logs-loud) sh -c '{ ${command}; } >/proc/1/fd/1 2>/proc/1/fd/2'`);

async function downloaded() {
    const [file] = await Promise.all([page.waitForEvent('download'), click('Download')]);
    return { name: file.suggestedFilename(), lines: (await readFile(await file.path(), 'utf8')).trimEnd().split('\n') };
}

/** Breaks the connections for logs, and refuses new ones until it is mended. @param {boolean} isCut */
const cut = (isCut) => page.evaluate((now) => /** @type {any} */ (window).cut(now), isCut);

describe('logs', () => {
    before(async () => {
        await run('docker service create -d --name logs-loud --constraint node.role==manager --stop-signal KILL busybox sleep 900');
        await until('/services/logs-loud/tasks', (tasks) => tasks[0]?.state === 'running');
        await open('services/logs-loud');
        await page.evaluate(() => {
            const real = window.fetch;
            let wire = new AbortController();
            window.fetch = (path, more) => real(path, String(path).includes('/logs?') && more?.signal ? { ...more, signal: AbortSignal.any([more.signal, wire.signal]) } : more);
            Object.assign(window, { cut: (/** @type {boolean} */ isCut) => (isCut ? wire.abort() : (wire = new AbortController())) });
        });
        await follow('Logs');
    });
    after(() => run('docker service rm logs-loud'));

    test('hostile output is shown as text, and colours as colours', async () => {
        await print('echo "<img src=x>"; printf "\\033[32mgreen\\033[0m\\033[2J \\377\\n"; head -c 2000000 /dev/zero | tr "\\0" x; echo; echo complaint >&2; echo over');
        await sees('over');
        await sees('<img src=x>');
        await log().locator('.ink2', { hasText: /^green$/ }).waitFor();
        await log().locator('.stderr', { hasText: 'complaint' }).waitFor();
        await log().getByText('and 1996000 more characters').waitFor();
    });

    test('the filter applies to new lines too', async () => {
        await page.getByRole('searchbox').fill('NEEDLE');
        await print('echo hay; echo needle');
        await sees('needle');
        assert.equal(await log().locator('.logs-line').count(), 1);
        await page.getByRole('searchbox').fill('');
    });

    test('a break is told, and neither loses nor doubles a line', async () => {
        await print('echo step; echo step');
        await log().getByText('step').nth(1).waitFor();
        await cut(true);
        await page.getByText('The log has broken off.').waitFor();
        await print('echo step; echo mended');
        await cut(false);
        await sees('mended');
        assert.equal(await log().getByText('step').count(), 3);
    });

    test('after a flood, the lines stand still for a reader who scrolls up', async () => {
        await print('seq 8000');
        await sees('8000');
        await log().evaluate((element) => element.scrollTo(0, 0));
        await click('Show earlier lines');
        await sees('7500');
        await print('echo later');
        await page.getByText('1 new').waitFor();
        assert.equal(await log().getByText('later').count(), 0);
        await click('Follow');
        await sees('later');
    });

    test('a download has the whole range, or says that it has not', async () => {
        await page.getByLabel('Range').selectOption('Last 5 minutes');
        const whole = await downloaded();
        assert.deepEqual([whole.name, whole.lines.length], ['logs-loud.log', 8012]);
        assert.ok(whole.lines.some((line) => line.endsWith(' | ' + 'x'.repeat(2_000_000))));
        await cut(true);
        const broken = await downloaded();
        await cut(false);
        assert.equal(broken.name, 'logs-loud.incomplete.log');
        assert.match(broken.lines[0], /^This download is incomplete/);
    });

    test('the filter searches all of a range, and takes its words in any order', async () => {
        await page.getByLabel('Range').selectOption('Last hour');
        await sees('later');
        await page.getByRole('searchbox').fill('plaint stderr COM');
        await sees('complaint');
        await page.getByText('Lines in the range: 1', { exact: true }).waitFor();
        await page.getByRole('searchbox').fill('');
        await sees('later');
    });

    test('a range leaves out what is outside it', async () => {
        await page.getByLabel('Range').selectOption('From – to');
        await sees('later');
        await page.getByLabel('To', { exact: true }).fill('2020-01-01T00:00');
        await sees('“From” is after “To”.');
        await page.getByLabel('From', { exact: true }).fill('2019-01-01T00:00');
        await sees('Nothing was printed in this range.');
    });
});
