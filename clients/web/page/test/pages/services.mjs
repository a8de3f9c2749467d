// The overview, and the pages of services and nodes, on services that are really in trouble.
import { strict as assert } from 'node:assert';
import { after, before, describe, test } from 'node:test';
import { hasNoBarriers } from '../browser.mjs';
import { button, choose, click, confirm, follow, open, page, run, until } from '../shared.mjs';

const CREATE = 'docker service create --detach --no-resolve-image --stop-signal KILL --label com.docker.stack.namespace=ops --name';

/** @param {string} name */
const card = (name) => page.locator('.trouble', { hasText: name });
/** @param {string} name */
const section = (name) => page.locator('.page-section', { has: page.getByRole('heading', { name, exact: true }) });
/** @param {string} name */
const arrives = (name) => page.getByRole('heading', { level: 1, name, exact: true }).waitFor();

describe('services and nodes', () => {
    before(() =>
        run(`set -e
            echo x | docker secret create ops.key -
            ${CREATE} ops_loop --restart-delay 2s busybox sh -c 'echo no database; sleep 1; exit 3'
            ${CREATE} ops_bad --mode replicated-job --restart-condition none busybox sh -c 'echo wrong date; exit 2'
            ${CREATE} ops_good --mode replicated-job busybox true
            ${CREATE} ops_web --secret ops.key --env COLOUR=teal --constraint node.role==manager busybox sh -c 'echo serving; sleep 9999'
            ${CREATE} ops_front --label 'io.panal.depends-on={"ops_waits1":{"condition":"service_started"}}' busybox sleep 9999
            for n in 1 2 3 4 5; do ${CREATE} ops_waits$n --constraint node.labels.disk==ssd busybox true; done`),
    );
    after(() => run('docker service rm $(docker service ls -q --filter name=ops_) && docker secret rm ops.key'));

    test('a crash loop comes first with its output, and a failed job differs from a completed one', async () => {
        await open();
        await card('ops_loop').getByText('crash loop').waitFor();
        await card('ops_loop').getByText(/\d+ tasks have failed. The last one ended with status 3/).waitFor();
        await card('ops_loop').getByText('no database').waitFor();
        await card('ops_bad').getByText('wrong date').waitFor();
        assert.match(await page.locator('.trouble').first().innerText(), /ops_loop/);
        assert.equal(await page.locator('.verdict').count(), 0);
        await hasNoBarriers(page, 'the overview');
        await click(/^Show more/);
        await card('ops_waits5').getByRole('link', { name: 'See the reason of each node' }).click();
        await page.locator('tr', { hasText: 'worker1' }).getByText(/disk/).waitFor();
        await follow('worker1');
        await arrives('worker1');

        await open();
        await page.locator('.lines').getByRole('link', { name: 'ops', exact: true }).click();
        await page.waitForURL('**/stacks/ops');
        await open();
        await follow(/services without trouble/);
        await page.locator('tr', { hasText: 'ops_good' }).getByText('completed').waitFor();
        await page.locator('tr', { hasText: 'ops_bad' }).getByText('failed').waitFor();
        await open();
        await follow('ops_loop');
        await section('Earlier tasks').getByText('exited with status 3').first().waitFor();
        await hasNoBarriers(page, 'a service');
        await run('docker service rm ops_loop');
        await page.getByText('There is no service ops_loop').waitFor();
        await page.locator('.page-above a').click();
        await arrives('Services');
    });

    test('a service shows its spec and its tasks, and a restart replaces them', async () => {
        await open('services');
        await follow('ops_web');
        await follow('Spec');
        await page.getByText('- COLOUR=teal').waitFor();
        await follow('Placement');
        await page.locator('tr', { hasText: 'manager1' }).getByText('yes').waitFor();
        await follow('Summary');
        await click('Logs of ops_web.1');
        await page.getByRole('dialog').getByText('serving').waitFor();
        await confirm('Close');
        await click('Shell in ops_web.1');
        await page.getByRole('dialog').locator('.xterm').waitFor();
        await confirm('Close');

        const first = (await run('docker service ps -q ops_web')).trim();
        await click('Restart');
        await confirm('Restart');
        await section('Earlier tasks').getByText('stopped', { exact: true }).waitFor();
        assert.notEqual((await run('docker service ps -q --filter desired-state=running ops_web')).trim(), first);
        await choose('More', 'Roll back');
        await confirm('Roll back');
        await until('/engine/services/ops_web', (service) => !service.Spec.TaskTemplate.ForceUpdate);
        await follow('ops.key');
        await page.waitForURL('**/secrets/ops.key');
    });

    test('a node shows its tasks, and is paused from its page', async () => {
        await open('services/ops_web');
        await section('Tasks').getByRole('link', { name: 'manager1' }).first().click();
        await arrives('manager1');
        await follow('ops_web.1');
        await arrives('ops_web');
        await follow('Nodes');
        await follow('worker1');
        await page.reload();
        await choose('Change', 'Accept no new tasks');
        await until('/engine/nodes/worker1', (node) => node.Spec.Availability === 'pause');
        await page.locator('.page-title').getByText('Accepts no new tasks').waitFor();
        await hasNoBarriers(page, 'a node');
        await choose('Change', 'Accept tasks');
        await until('/engine/nodes/worker1', (node) => node.Spec.Availability === 'active');
    });

    test('a service that waits for a broken one stands under that one', async () => {
        await open();
        await card('ops_waits1').locator('.several').getByRole('link', { name: 'ops_front' }).click();
        await arrives('ops_front');
    });

    test('a long table shows the rest on request', async () => {
        await run('docker service scale --detach ops_waits1=120');
        await open('services/ops_waits1');
        await button('Show more (20 hidden)').click();
        await section('Tasks').getByText('ops_waits1.120').waitFor();
        await run('docker service create --detach --no-resolve-image --name ops_alone --replicas 0 busybox');
        await open('services');
        await follow('ops');
        await page.waitForURL('**/stacks/ops');
    });
});
