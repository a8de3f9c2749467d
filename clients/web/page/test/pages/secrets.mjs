// Secrets and configs: create, rotate, continue a rotation, remove.
import { strict as assert } from 'node:assert';
import { readFile } from 'node:fs/promises';
import { after, describe, test } from 'node:test';
import { browser, button, click, confirm, follow, open, page, run, until } from '../shared.mjs';

/** @param {string} text */
const sees = (text) => page.locator('main').getByText(text).first().waitFor();
/** @param {string} name */
const arrives = (name) => page.getByRole('heading', { name, exact: true, level: 1 }).waitFor();
/** @param {string} service */
const mounted = (service) => run(`docker exec $(docker ps -qf name=${service}) cat /run/secrets/key`);

describe('secrets and configs', () => {
    after(() => run('docker service rm secrets-a secrets-b; docker secret rm secrets-key secrets-key_v2; docker config rm secrets-blob; true'));

    test('a secret is rotated in all its services, also if the first attempt reaches only one', async () => {
        await open('secrets');
        await follow('New secret');
        await page.getByLabel('Name').fill('secrets-key');
        await page.getByLabel('Content').fill('first ñ');
        await click('Create');
        await arrives('secrets-key');
        for (const name of ['secrets-a', 'secrets-b']) {
            await run(`docker service create -d --name ${name} --constraint node.role==manager --stop-signal KILL --update-monitor 1ms --secret source=secrets-key,target=key busybox sleep 900`);
        }
        await until('/services/secrets-b/tasks', (tasks) => tasks[0]?.state === 'running');
        assert.equal(await mounted('secrets-b'), 'first ñ');
        await button('Remove').and(page.locator(':disabled')).waitFor();

        await follow('Rotate');
        await sees('secrets-a, secrets-b');
        await page.getByLabel('Content').fill('second');
        browser.expects(/503/);
        await page.route(/\/update\?/, (route) => route.fulfill({ status: 503, json: { message: 'no leader' } }), { times: 1 });
        await click('Rotate');
        await sees('The rotation to secrets-key_v2 is not finished.');
        await page.reload();
        await click('Continue the rotation');
        await confirm('Update them');
        await sees('All services have secrets-key_v2');
        assert.deepEqual([await mounted('secrets-a'), await mounted('secrets-b')], ['second', 'second']);
        assert.doesNotMatch(await page.content(), />second</);

        await follow('secrets-a');
        await page.waitForURL('**/services/secrets-a');
        await open('secrets');
        await follow('secrets-b');
        await page.waitForURL('**/services/secrets-b');
        await page.goBack();
        await follow('secrets-key');
        await click('Remove');
        await page.getByRole('dialog').getByText('can then no longer be rolled back').waitFor();
        await confirm('Remove');
        await arrives('Secrets');
        assert.equal(await run('docker secret ls --filter name=secrets-key --format {{.Name}}'), 'secrets-key_v2\n');
    });

    test('a config keeps each byte of a file', async () => {
        const buffer = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
        await open('configs/+');
        await page.getByLabel('Name').fill('secrets-blob');
        await page.getByLabel('Choose a file').setInputFiles({ name: 'large', mimeType: 'text/plain', buffer: Buffer.alloc(1_024_000) });
        await click('Create');
        await sees('must be smaller than');
        await click('Use no file');
        await page.getByLabel('Content').waitFor();
        await page.getByLabel('Choose a file').setInputFiles({ name: 'blob', mimeType: 'application/octet-stream', buffer });
        await click('Create');
        await sees('This is not text.');
        const [file] = await Promise.all([page.waitForEvent('download'), click('Download')]);
        assert.deepEqual(await readFile(await file.path()), buffer);
    });
});
