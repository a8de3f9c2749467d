// An open page while managers die.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { eventually } from '../browser.mjs';
import { awaitLive, createUser, inspect, machine, openDevice, panal, runInside, signIn, swarm } from './swarm.mjs';

await createUser('fede', { View: ['blog'] });
const { page } = await signIn('fede', { isAsShipped: true });
const cookies = await page.context().cookies();
const holder = await eventually(() => panal('address ls --format {{.Holder}}'), (name) => ['two', 'three'].includes(name));
await createUser('flor', { Admin: true });
await runInside('one', 'printf "RESTIC_REPOSITORY=/var/backups/notes\\nRESTIC_PASSWORD=a password\\n" | docker secret create notes-backups -');
await panal(`service create -q --name notes --constraint node.hostname==${holder} --mount src=notes,dst=/data,volume-label=io.panal.backup.to=notes-backups ${swarm.image}`);
await panal('volume backup notes');

test("the page survives its manager's death, without a reload or a new sign-in", async (context) => {
    await page.goto('/cluster/services/blog_web');
    await awaitLive(page);
    const reconnection = Promise.all([page.waitForEvent('websocket'), page.locator('[data-freshness=stale]').waitFor()]);

    await machine('kill', holder);

    const killedAt = Date.now();
    await reconnection;
    await awaitLive(page);
    context.diagnostic(`live again after ${Date.now() - killedAt} ms`);
    await panal('service scale -d blog_web=2');
    await page.getByText('blog_web.2').first().waitFor();
});

test("the snapshots in a dead node's directory are missing for that reason", async (context) => {
    await eventually(() => panal(`node inspect --format {{.Status.State}} ${holder}`), (state) => state === 'down');
    const admin = await signIn('flor', { isAsShipped: true });
    context.after(admin.close);

    await admin.page.goto('/cluster/volumes/notes');

    await admin.page.getByText(`The node ${holder} is down, and the snapshots are in a directory of that node`).waitFor();
    assert.match(await runInside('one', 'panal volume snapshots notes 2>&1 || true'), new RegExp(`node ${holder} is down`));
});

test('without a leader the page says so, signs nobody out, and recovers alone', async () => {
    await machine('kill', 'one');

    await page.getByText('This page tries again').getByText('panal doctor').waitFor();
    await inspect(page, 'no-leader');
    const visitor = await openDevice({ isAsShipped: true });
    await visitor.page.goto('/');
    await visitor.page.getByText('The swarm has no leader').waitFor();
    await inspect(visitor.page, 'no-leader-sign-in');

    await machine('start', 'one');

    await awaitLive(page);
    await page.getByText('This page tries again').waitFor({ state: 'detached' });
    await visitor.button('Sign in with a passkey').waitFor();
    assert.deepEqual(await page.context().cookies(), cookies);
});
