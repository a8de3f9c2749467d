// A broken shop on three phones: the viewer sees why, the deployer returns and restores, and the administrator removes it.
import { strict as assert } from 'node:assert';
import { after, before, describe, test } from 'node:test';
import { createNotes } from '../notes.mjs';
import { createShop, inspect, PHONE } from '../shop.mjs';
import { createLink, createUser, panal, runInside, signIn, swarm } from './swarm.mjs';

const shop = createShop('shop', swarm.image.replace('nginx', 'busybox'), (command) => runInside('one', command));
const GRANTS = { Names: ['shop.test'], Repositories: ['shop-backups'], Features: ['volume-labels'] };

describe('an application', () => {
    before(async () => {
        await createUser('vera', { View: ['shop'] });
        await createUser('dario', { Deploy: ['shop'], Grants: GRANTS });
        await createUser('adela', { Admin: true });
        await shop.open();
    });
    after(async () => {
        await runInside('one', 'docker stack rm shop; until panal volume rm shop_data; do sleep 1; done');
        for (const user of ['vera', 'dario', 'adela']) await panal('user rm ' + user);
    });

    test('a viewer sees why the shop is down, and gets the command in place of a button', async () => {
        const { page, follow, close } = await signIn('vera', { viewport: PHONE, colorScheme: 'dark' });
        await follow('shop');
        await shop.hasStatus(page, 'shop is well');
        await follow('Overview');
        await shop.break();
        await shop.seeWhy(page);
        await shop.hasStatus(page, 'panal stack rollback shop');
        assert.deepEqual(await page.locator('main button.button').allInnerTexts(), []);
        await inspect(page, 'stack-viewer');
        await close();
    });

    test('a deployer returns, backs up and restores', async () => {
        const { page, button, close } = await signIn('dario', { viewport: PHONE });
        await shop.seeWhy(page);
        await shop.rollBack(page);
        await shop.hasStatus(page, 'dario');
        await shop.backUpAndSpoil(page);
        await button('Restore').waitFor();
        assert.equal(await button('Move').count(), 0);
        await inspect(page, 'volume-deployer');
        await shop.restore(page);
        await close();
    });

    test('an administrator removes the stack after signing in again', async () => {
        const { page, click, confirm, close } = await signIn('adela', { viewport: PHONE });
        await page.goto('/cluster/stacks/shop');
        // The first response is replaced, because a session needs ten minutes to get it.
        await page.route('**/api/cluster/stacks/shop', (route) => route.fulfill({ status: 428, json: { message: 'sign in again' } }), { times: 1 });
        await click('Remove');
        await page.getByRole('dialog').getByText(/These services stop.*shop_web/).waitFor();
        await inspect(page, 'stack-remove');
        await confirm('Remove');
        await page.getByLabel('Paste a new link').fill(await createLink('adela'));
        await confirm('Use the link');
        await page.waitForURL('**/cluster/stacks');
        assert.doesNotMatch(await panal('service ls'), /shop_web/);
        await close();
    });
});

describe('environments', () => {
    const notes = createNotes(swarm.image.replace('nginx', 'busybox'), (command) => runInside('one', command));
    before(async () => {
        await createUser('nuria', { Deploy: ['notes-*'], Grants: { Names: ['notes.test', '*.notes.test'] } });
        await createUser('nando', { Deploy: ['notes-staging'], View: ['notes-production'], Grants: { Names: ['*.notes.test'] } });
        await notes.open();
    });
    after(async () => {
        await notes.close();
        await panal('user rm nuria nando');
    });

    test('who deploys only staging sees production, and can neither promote nor read its settings', async () => {
        const { page, button, close } = await signIn('nando', { viewport: PHONE });
        await page.goto('/cluster/stacks/notes-production/environments');
        await page.getByRole('region', { name: 'notes-production' }).getByText('Release 1').waitFor();
        await page.getByRole('region', { name: 'notes-staging' }).getByText('Release 1').waitFor();
        assert.equal(await button(/^Promote/).or(page.getByRole('link', { name: 'Settings' })).count(), 0);
        assert.equal(await page.evaluate(async () => (await fetch('/api/cluster/stacks/notes-production/settings')).status), 403);
        await close();
    });

    test('a deployer promotes, changes settings, closes the site for maintenance, and sees its week', async () => {
        const { page, close } = await signIn('nuria', { viewport: PHONE, colorScheme: 'dark' });
        await page.goto('/cluster/stacks/notes-production');
        for (const step of [notes.promote, notes.changeSettings, notes.closeForMaintenance, notes.seeWeek]) await step(page);
        await close();
    });
});
