// A pinned volume: its backups, good and bad, and a move.
import { strict as assert } from 'node:assert';
import { after, before, describe, test } from 'node:test';
import { browser, click, confirm, follow, open, page, run, until } from '../shared.mjs';

/** @param {string} text */
const sees = (text) => page.locator('main').getByText(text).first().waitFor();
/** @param {string} command what the next backup runs */
const dumpWith = (command) => run(`docker exec $(docker ps -qf name=volumes-db) sh -c 'echo "${command}" >/data/dump'`, home);
/** @param {{ volumes: import('../../src/volumes/states.js').Volume[] }} known */
const own = (known) => known.volumes.find((volume) => volume.name === 'volumes-data');

let home = '';

describe('volumes', () => {
    before(async () => {
        await run('printf "RESTIC_REPOSITORY=/var/backups/volumes\\nRESTIC_PASSWORD=a password\\n" | docker secret create volumes-backups -');
        const labels = 'volume-label=io.panal.backup.to=volumes-backups,volume-label=io.panal.backup.dump=sh /data/dump';
        await run(`docker service create -d --name volumes-db --stop-signal KILL --mount 'src=volumes-data,dst=/data,${labels}' busybox sleep 900`);
        await until('/services/volumes-db/tasks', (tasks) => tasks[0]?.state === 'running');
        home = own(await until('/volumes', (known) => own(known)?.state === 'ready'))?.hostname ?? '';
    });
    test('no other node accepts a task whose volume is pinned', async () => {
        await open('services/volumes-db/placement');
        await page.getByText(`which is on ${home}`).waitFor();
    });
    after(async () => {
        await run('docker service rm volumes-db');
        await run('until docker volume rm -f volumes-data; do sleep 0.2; done; rm -rf /var/backups/volumes', 'manager1');
        await run('until docker volume rm -f volumes-data; do sleep 0.2; done; rm -rf /var/backups/volumes', 'worker1');
        await run('panal secret rm --force volumes-backups');
    });

    test('the list leads to a volume, its node and its service', async () => {
        await open('volumes');
        for (const [name, address] of [[home, '**/nodes/*'], ['volumes-db', '**/services/volumes-db']]) {
            await follow(name);
            await page.waitForURL(address);
            await page.goBack();
        }
        await follow('volumes-data');
        await sees('only by hand');
    });

    test('a failed backup is told, also in the overview, whose button tries again', async () => {
        await dumpWith('echo no database >&2; exit 3');
        await click('Back up now');
        await sees('no database');
        await follow('Overview');
        await sees('The last backup of volume volumes-data failed');
        await dumpWith('echo still none >&2; exit 3');
        await click('Back up now');
        await page.waitForURL('**/volumes/volumes-data');
        await sees('still none');
    });

    test('a backup can be cancelled, and a good one shows its snapshot', async () => {
        await dumpWith('sleep 900');
        await click('Back up now');
        await click('Cancel the backup');
        await sees('cancelled');
        await dumpWith('echo rows');
        await click('Back up now');
        await sees('panal volume restore volumes-data');
        assert.equal(await page.getByRole('group', { name: 'Snapshots' }).locator('tbody tr').count(), 1);
    });

    test('a snapshot is restored', async () => {
        await click('Restore');
        await confirm('Restore');
        // The volume has no command that loads a dump.
        await sees('io.panal.backup.load');
    });

    test('a volume moves to another node, and a repository that is a directory stays behind', async () => {
        browser.expects(/500.*snapshots/);
        await click('Move');
        await confirm('Move');
        await sees('succeeded');
        assert.notEqual(own(await until('/volumes', own))?.hostname, home);
        await page.locator('.page-section', { hasText: 'Snapshots' }).getByRole('alert').waitFor();
    });

    test('a standby shows its node and age, and takes over when the files are lost', async () => {
        await run('docker service update -d --mount-add src=volumes-data,dst=/data,volume-label=io.panal.volume.standby=5s volumes-db');
        const owner = own(await until('/volumes', (known) => own(known)?.standby?.copiedAt))?.hostname;
        await open('volumes/volumes-data');
        await page.locator('.page-facts div', { hasText: 'Standby' + home }).locator('time').waitFor();
        await run('data=$(docker volume inspect -f "{{.Mountpoint}}" volumes-data); mv $data $data.lost', owner);
        await follow('Overview');
        await page.locator('.trouble').getByRole('button', { name: 'Fail over' }).click();
        await page.getByRole('dialog').getByText(/since .*\d\d:\d\d.* ago\)/).waitFor();
        await confirm('Cancel');
        await open('volumes/volumes-data');
        await click('Fail over');
        await confirm('Fail over');
        await until('/volumes', (known) => own(known)?.hostname === home && own(known)?.state === 'ready');
        await run('grep rows $(docker volume inspect -f "{{.Mountpoint}}" volumes-data)/dump', home);
    });
});
