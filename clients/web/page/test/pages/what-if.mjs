// What the death or the drain of a node would do.
import { strict as assert } from 'node:assert';
import { after, before, describe, test } from 'node:test';
import { hasNoBarriers } from '../browser.mjs';
import { choose, confirm, open, page, run, until } from '../shared.mjs';

/** @param {string} place @param {string} name @param {RegExp} text */
const says = (place, name, text) => page.locator(place + ' .consequences li').filter({ hasText: name }).filter({ hasText: text }).waitFor();

describe('what if', () => {
    before(async () => {
        await run('docker service create -d --name if-bound --stop-signal KILL --constraint node.role==worker busybox sleep 900');
        await run('docker service create -d --name if-free --stop-signal KILL --replicas 2 busybox sleep 900');
        for (const name of ['if-bound', 'if-free']) await until(`/services/${name}/tasks`, (tasks) => tasks[0]?.state === 'running');
    });
    after(() => run('docker service rm if-bound if-free'));

    test("a node's page says what its death would do, and what helps", async () => {
        await open('nodes/manager1');
        await says('main', 'Swarm', /Outage.*only manager.*docker node promote/s);
        await says('main', 'if-free', /no leader starts another/);
        await open('nodes/worker1');
        await page.getByText('This node is a single point of failure.').waitFor();
        await says('main', 'if-bound', /The service stops.*--label-add/s);
        await says('main', 'if-free', /1 task moves to manager1/);
        await hasNoBarriers(page, 'what if');
    });

    test('the question before a drain tells of a drain, not of a death', async () => {
        await open('nodes/manager1');
        await choose('Change', 'Drain');
        await says('dialog', 'Swarm', /The quorum stays/);
        await says('dialog', 'if-free', /1 task moves to worker1/);
        await confirm('Cancel');
        assert.equal((await until('/engine/nodes/manager1', () => true)).Spec.Availability, 'active');
    });
});
