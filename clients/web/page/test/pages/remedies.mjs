// The buttons on the cards of problems. Each ends its problem.
import { strict as assert } from 'node:assert';
import { after, afterEach, before, describe, test } from 'node:test';
import { eventually } from '../browser.mjs';
import { api, browser, confirm, open, page, run, until } from '../shared.mjs';

const CREATE = 'docker service create -d --no-resolve-image --stop-signal KILL --name remedy';

/** Presses a button on the overview. @param {string} name @param {string} [action] the button of its dialog */
async function apply(name, action) {
    await open();
    await page.locator('.remedies').getByRole('button', { name, exact: true }).click();
    if (action) await confirm(action);
}
/** @param {string} action */
const isNoLongerOffered = (action) => until('/problems', ({ problems }) => !JSON.stringify(problems).includes(action));
/** @param {number} count */
const runs = (count) => until('/services/remedy/tasks', (tasks) => tasks.filter((/** @type {ClusterTask} */ task) => task.state === 'running').length === count);

describe('remedies', () => {
    afterEach(() => run('docker node update --availability active worker1; docker service rm remedy'));
    after(async () => {
        await run('for slot in 1 2; do until panal volume rm remedy$slot; do sleep 1; done; done');
        await run('docker volume ls -qf name=remedy | xargs -r docker volume rm');
    });

    test('a service whose restart policy has given up is restarted', async () => {
        await run(`${CREATE} --restart-condition none --constraint node.role==manager busybox sleep 900`);
        await runs(1);
        await run('docker kill $(docker ps -qf name=remedy)');
        await apply('Restart', 'Restart');
        await runs(1);
    });

    test('the version that the swarm has restored is kept', async () => {
        await run(`${CREATE} --update-failure-action rollback --rollback-monitor 1s busybox sleep 900`);
        await runs(1);
        await run(`docker service update -d --args 'sh -c "echo no licence; exit 1"' remedy`);
        await until('/engine/services/remedy', (service) => service.UpdateStatus?.State === 'rollback_completed');
        await open();
        await page.locator('.trouble', { hasText: 'was rolled back' }).locator('.output').getByText('no licence').waitFor();
        await apply('Keep the restored version');
        await isNoLongerOffered('KEEP_SERVICE');
        assert.match(await run('docker service inspect -f {{.Spec.TaskTemplate.ContainerSpec.Args}} remedy'), /sleep/);
    });

    test('an update to an image that does not exist is rolled back, after the dialog has said to what', async () => {
        await run(`${CREATE} --env WORD=first busybox sleep 900`);
        await runs(1);
        await run('docker service update -d --no-resolve-image --image panal.internal/remedy/missing:1 --env-add WORD=second remedy');
        await apply('Roll back');
        await page.getByRole('dialog').filter({ hasText: /missing:1 → busybox.*These parts return too\s*Env/s }).waitFor();
        await confirm('Roll back');
        await until('/engine/services/remedy', (service) => service.Spec.TaskTemplate.ContainerSpec.Image.startsWith('busybox'));
        await runs(1);
    });

    test('members on one node are spread with their volumes', async () => {
        await run(`docker node update --availability pause worker1; ${CREATE} --replicas 2 --update-monitor 1s --label io.panal.max-unavailable=1 --mount 'src=remedy{{.Task.Slot}},dst=/data' busybox sleep 900`);
        await runs(2);
        await run('docker node update --availability active worker1');
        await apply('Rebalance', 'Rebalance');
        await run('until docker ps -qf name=remedy | grep -q .; do sleep 1; done', 'worker1');
    });
});

describe('remedies of a stack and of the swarm', () => {
    test('a stack returns from a release that the swarm has undone in part', async (context) => {
        context.after(() => run('docker stack rm remedy'));
        const deploy = (/** @type {string} */ command, /** @type {string} */ more) =>
            run(`echo 'services: {web: {image: busybox, command: "${command}", stop_signal: KILL, deploy: {update_config: {monitor: 2s}, rollback_config: {monitor: 1s}}}${more}}' | panal stack deploy -d -f - remedy`);
        await deploy('sleep 900', '');
        await until('/releases/remedy', (history) => history.Releases[0].Verdict === 'succeeded');
        await deploy('false', ', added: {image: busybox, deploy: {replicas: 0}}');
        await until('/releases/remedy', (history) => history.Releases[0].Verdict === 'rolled back');
        await apply('Return the whole stack');
        await page.getByRole('dialog').getByText('remedy_added is removed').waitFor();
        await confirm('Return');
        await isNoLongerOffered('ROLL_BACK_STACK');
        await eventually(() => run('docker stack services remedy --format {{.Name}}'), (names) => names === 'remedy_web\n');
    });

    test('a certificate is ordered again', async (context) => {
        const { Labels } = (await browser.ask('GET', api + '/engine/swarm')).Spec;
        /** @param {Record<string, string>} labels */
        async function label(labels) {
            const { Spec, Version } = await browser.ask('GET', api + '/engine/swarm');
            await browser.ask('POST', `${api}/engine/swarm/update?version=${Version.Index}`, { ...Spec, Labels: labels });
        }
        context.after(() => run('docker service rm remedy; docker rm -f remedy-ca').then(() => label(Labels)));
        // This CA counts the connections, and closes them.
        await run(`docker run -d --name remedy-ca --network host busybox sh -c 'touch /orders; while :; do nc -l -p 9443 -e sh -c "echo >>/orders"; done'`);
        const directory = 'https://127.0.0.1:9443/directory';
        await label({ ...Labels, 'io.panal.https.directory': directory, 'io.panal.https.accepted': directory, 'io.panal.https.check-names': 'false' });
        await run(`${CREATE} --replicas 0 --label io.panal.https=remedy.example.com:80 busybox`);
        await until('/problems', ({ problems }) => JSON.stringify(problems).includes('RENEW_CERTIFICATE'));
        const countOrders = async () => (await run('docker exec remedy-ca cat /orders')).length;
        const orders = await countOrders();
        await Promise.all([page.waitForResponse((response) => response.url().endsWith('/routes/remedy.example.com/renew') && response.ok()), apply('Order the certificate now')]);
        await eventually(countOrders, (count) => count > orders);
    });

    test("the swarm's state is saved once its repository is repaired", async (context) => {
        context.after(() => run('panal swarm backup --to remedy-state --schedule ""; panal secret rm --force remedy-state; rm -rf /var/backups/remedy-state'));
        await run(`set -e
            printf "RESTIC_REPOSITORY=/var/backups/remedy-state\\nRESTIC_PASSWORD=a password\\n" | docker secret create remedy-state -
            panal swarm backup --to remedy-state --schedule '* * * * *'
            mkdir -p /var/backups; rm -rf /var/backups/remedy-state; touch /var/backups/remedy-state`);
        // Only a scheduled backup that fails is a problem.
        await until('/problems', ({ problems }) => JSON.stringify(problems).includes('BACK_UP_SWARM'));
        await run('rm /var/backups/remedy-state');
        await apply('Back up now');
        await page.getByText('The state of the swarm is saved').waitFor();
        await isNoLongerOffered('BACK_UP_SWARM');
        assert.match(await run('ls /var/backups/remedy-state/state/snapshots'), /^\w{64}$/m);
    });
});

describe('remedies of a volume', () => {
    // Each test has a volume of its own, because the nodes delete the previous one in the background.
    let [count, name, directory] = [0, '', ''];
    /** @param {(volume: import('../../src/volumes/states.js').Volume) => unknown} fits */
    const awaitVolume = (fits) => until('/volumes', ({ volumes }) => volumes.some((/** @type {any} */ volume) => volume.name === name && fits(volume)));
    /** @param {string} machine */
    const isReadyOn = (machine) => awaitVolume(({ hostname, state, moves }) => hostname === machine && state === 'ready' && !moves.current).then(() => runs(1));

    /** Starts a service on the worker, whose volume has the file `rows`. @param {string} [labels] more labels of the volume */
    async function create(labels = '', command = 'sleep 900') {
        name = 'remedy-data' + ++count;
        directory = `$(docker volume inspect -f "{{.Mountpoint}}" ${name})`;
        await run(`docker node update --availability pause manager1
            ${CREATE} --mount 'src=${name},dst=/data,volume-label=io.panal.backup.to=remedy-backups${labels && ',' + labels}' busybox ${command}`);
        await isReadyOn('worker1');
        await run('docker node update --availability active manager1');
        await run(`echo three >${directory}/rows`, 'worker1');
    }
    before(() => run('printf "RESTIC_REPOSITORY=/var/backups/remedy\\nRESTIC_PASSWORD=a password\\n" | docker secret create remedy-backups -'));
    afterEach(async () => {
        await run(`docker node update --availability active manager1; docker node update --availability active worker1; docker service rm remedy && until panal volume rm ${name}; do sleep 1; done`);
        for (const machine of ['manager1', 'worker1']) await run('docker volume ls -qf name=remedy-data | xargs -r docker volume rm -f; rm -rf /var/backups/remedy', machine);
    });
    after(() => run('panal secret rm --force remedy-backups'));

    test('a backup is checked again, and brings a lost volume back', async () => {
        await create('volume-label=io.panal.backup.check=test -e /data/sound', `sh -c 'test ! -e /data/rows -o -e /data/sound && sleep 900'`);
        await run(`panal volume backup ${name} && ! panal volume verify ${name}`);
        await run(`touch ${directory}/sound`, 'worker1');
        await run('panal volume backup ' + name);
        await apply('Check the backup');
        await awaitVolume(({ backups }) => backups.lastCheck?.result === 'good');

        await run(`rm -r ${directory}`, 'worker1');
        await apply('Restore', 'Restore');
        await awaitVolume(({ moves }) => moves.last?.result === 'good');
        await isReadyOn('worker1');
        assert.equal(await run(`cat ${directory}/rows`, 'worker1'), 'three\n');
    });

    test('a volume leaves a drained node, and its standby takes over when its files are lost', async () => {
        await create();
        await run('docker node update --availability drain worker1');
        await apply('Move', 'Move');
        await isReadyOn('manager1');
        assert.equal(await run(`cat ${directory}/rows`), 'three\n');

        await run(`docker node update --availability active worker1; docker service update -d --mount-add src=${name},dst=/data,volume-label=io.panal.volume.standby=5s remedy`);
        await awaitVolume(({ standby }) => standby?.hostname === 'worker1' && standby.copiedAt && standby.isFit);
        await run(`data=${directory}; mv $data $data.lost`);
        await apply('Fail over', 'Fail over');
        await isReadyOn('worker1');
        assert.equal(await run(`cat ${directory}/rows`, 'worker1'), 'three\n');
    });

    test('a restore that hangs is cancelled', async (context) => {
        await create('volume-label=io.panal.backup.dump=cat /data/rows,volume-label=io.panal.backup.load=sleep 900');
        await run('panal volume backup ' + name);
        await browser.ask('POST', `${api}/engine/panal/volumes/${name}/restore`);
        await awaitVolume(({ moves }) => moves.current);
        const listed = await browser.ask('GET', api + '/problems');
        // The leader reports such a transfer after five minutes, so the test does that in its place.
        const stalled = { id: 'stalled', severity: 'warning', type: 'volume', object: '', name, since: '', cause: 'no progress', cure: '', follows: '', actions: ['CANCEL_TRANSFER'] };
        await page.route('**/problems', (route) => route.fulfill({ json: { ...listed, problems: [stalled] } }));
        context.after(() => page.unroute('**/problems'));
        await apply('Cancel the transfer');
        await awaitVolume(({ moves }) => !moves.current && moves.last?.result === 'cancelled');
    });
});
