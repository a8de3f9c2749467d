// A project with staging, production and a preview, and what its deployers do. The playground and the served dashboard both run these steps.
import { strict as assert } from 'node:assert';
import { eventually, handsOn } from './browser.mjs';
import { inspect } from './shop.mjs';

/** @typedef {import('./browser.mjs').Page} Page */

/**
 * Returns the steps for the project `notes`.
 *
 * @param {string} image one with busybox
 * @param {(command: string) => Promise<string>} run runs a command as root of a manager
 */
export function createNotes(image, run) {
    const file = `name: notes
services:
  web:
    build: .
    stop_signal: KILL
    command: [sh, -c, "echo $$(cat /version) $$MOOD $$(cat /run/secrets/key) >/tmp/index.html; httpd -f -h /tmp"]
    environment: {MOOD: calm}
    secrets: [key]
    deploy:
      labels: {io.panal.https: "\${SITE}:80"}
      update_config: {monitor: 1s}
secrets:
  key: {file: key}`;
    /** @param {string} version @param {string} options */
    const deploy = (version, options) => run(`cd /tmp/notes && printf 'FROM ${image}\\nRUN echo ${version} >/version\\n' >Dockerfile && panal stack deploy -m 'Version ${version}' ${options}`);
    /** @param {string} content */
    const serves = (content) => eventually(() => run('curl -sk -m 3 --connect-to ::127.0.0.1: https://notes.test/ || true'), (body) => body.includes(content));
    /** @param {Page} page @param {string | RegExp} text */
    const showsEffect = (page, text) => page.getByRole('dialog').getByText(text).first().waitFor();
    return {
        async open() {
            await run(`mkdir -p /tmp/notes && cd /tmp/notes && printf first >key && echo SITE=notes.test >.env.production && echo SITE=staging.notes.test >.env.staging && cat >compose.yaml <<'END'\n${file}\nEND`);
            await deploy('one', '-e production -d');
            await deploy('two', '-e staging -d');
            await deploy('two', '--preview pr-7 --from staging --domain notes.test --expires 3d -d');
            await serves('one calm first');
        },
        close: () => run('docker stack rm notes-production notes-staging notes-pr-7; rm -r /tmp/notes'),
        /** @param {Page} page it shows the stack of production */
        async promote(page) {
            const { click, confirm, follow } = handsOn(page);
            await follow('Environments');
            await page.getByRole('region', { name: 'notes-staging' }).filter({ hasText: /staging\.notes\.test.*Release 1.*succeeded.*Version two/s }).waitFor();
            await page.getByRole('list', { name: 'Previews' }).filter({ hasText: /notes-pr-7.*https:\/\/notes-pr-7\.notes\.test.*Expires in [23] days/s }).waitFor();
            await inspect(page, 'environments');
            await click('Promote to notes-production');
            await showsEffect(page, '~ service notes-production_web: its tasks are replaced');
            await inspect(page, 'promote');
            await serves('one calm first');
            await confirm('Promote');
            await page.getByRole('region', { name: 'notes-production' }).getByText('promoted from notes-staging 1').waitFor();
            await serves('two calm first');
            await click('Promote to notes-production');
            await showsEffect(page, 'No image of notes-production would change.');
            await confirm('Cancel');
            await follow('notes-production');
        },
        /** @param {Page} page it shows the stack of production */
        async changeSettings(page) {
            const { click, confirm, follow } = handsOn(page);
            await follow('Settings');
            await click('New variable');
            await page.getByRole('dialog').getByLabel('Name').fill('MOOD');
            await page.getByRole('dialog').getByLabel('Value').fill('merry');
            await inspect(page, 'variable');
            await confirm('Review the changes');
            await showsEffect(page, '+ environment: MOOD=(hidden)');
            await confirm('Store');
            await serves('merry first');
            assert.match(await run('panal env ls --stack notes-production --show-values'), /MOOD.*merry/);

            await click('Change notes-production_key');
            await page.getByLabel('New value').fill('second');
            await confirm('Review the changes');
            await showsEffect(page, 'its tasks are replaced');
            await confirm('Store');
            await serves('merry second');
            assert.doesNotMatch(await page.locator('main').innerText(), /merry|second/);
            await click('Show the values');
            await page.getByRole('list', { name: 'Variables' }).getByText('merry').waitFor();
            await inspect(page, 'settings');

            await click('Unset notes-production_key');
            await confirm('Unset');
            await page.getByRole('list', { name: 'Secrets' }).getByText('as the compose file says').waitFor();
            await click('Unset MOOD');
            await showsEffect(page, 'Only the next deployment of the compose file changes MOOD.');
            await confirm('Unset');
            await page.getByText('None is stored.').waitFor();
            await run('cd /tmp/notes && panal stack deploy -e production --no-build -d');
            await serves('calm first');
        },
        /** @param {Page} page it shows the stack of production */
        async closeForMaintenance(page) {
            const { click, confirm, follow } = handsOn(page);
            await follow('Settings');
            await click('Begin maintenance');
            await showsEffect(page, 'Visitors of https://notes.test get the message');
            await page.getByLabel(/^Message/).fill('Back at noon');
            await confirm('Begin maintenance');
            await serves('Back at noon');
            await follow('Summary');
            await page.locator('.sites').getByText('in maintenance').waitFor();
            await follow('Settings');
            await click('End maintenance');
            await confirm('End maintenance');
            await serves('calm');
        },
        /** @param {Page} page it shows the stack of production */
        async seeWeek(page) {
            await serves('calm');
            await eventually(() => run('panal route top notes.test --format {{.Requests}}'), (counts) => /[1-9]/.test(counts));
            await handsOn(page).follow('Summary');
            await page.getByRole('img', { name: /^Requests an hour: at most [1-9].* in the last week/ }).waitFor();
            await page.getByRole('img', { name: /^p95: at most/ }).scrollIntoViewIfNeeded();
            await inspect(page, 'week');
            if (await handsOn(page).button(/^Show more/).count()) await handsOn(page).click(/^Show more/);
            await page.locator('.releases').getByText(/^Requests: [1-9]\d*, 5xx: \d+, p95: /).first().waitFor();
        },
    };
}
