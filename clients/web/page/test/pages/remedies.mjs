// The buttons on the cards of problems. Each ends its problem.
import { strict as assert } from 'node:assert';
import { after, afterEach, describe, test } from 'node:test';
import { confirm, open, page, run, until } from '../shared.mjs';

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

    test('members on one node are spread with their volumes', async () => {
        await run(`docker node update --availability pause worker1; ${CREATE} --replicas 2 --update-monitor 1s --label io.panal.max-unavailable=1 --mount 'src=remedy{{.Task.Slot}},dst=/data' busybox sleep 900`);
        await runs(2);
        await run('docker node update --availability active worker1');
        await apply('Rebalance', 'Rebalance');
        await run('until docker ps -qf name=remedy | grep -q .; do sleep 1; done', 'worker1');
    });
});
