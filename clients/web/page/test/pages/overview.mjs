// The overview of many stacks, and the buttons above a service. No task runs for them.
import { test } from 'node:test';
import { api, browser, click, confirm, follow, open, page, run, until } from '../shared.mjs';

/** @param {string} name @param {Record<string, string>} labels */
const create = (name, labels) =>
    browser.ask('POST', api + '/engine/services/create', {
        Name: name,
        Labels: labels,
        Mode: { Replicated: { Replicas: 0 } },
        TaskTemplate: { ContainerSpec: { Image: 'busybox' }, Placement: { Constraints: ['node.labels.none==here'] } },
    });

test('the overview leads to all stacks, and a service is changed from its page', async (context) => {
    context.after(() => run('docker service rm $(docker service ls -q --filter name=overview_)'));
    await create('overview_alone', {});
    await open();
    await page.locator('.lines a[href$="/services"]').click();
    await follow('overview_alone');
    await click('Scale…');
    await page.getByLabel('Replicas', { exact: true }).fill('1');
    await confirm('Change');
    await until('/engine/services/overview_alone', (now) => now.Spec.Mode.Replicated.Replicas === 1);
    await click('Update the image…');
    await page.getByRole('dialog').getByRole('textbox').fill('busybox:other');
    await confirm('Change');
    await until('/engine/services/overview_alone', (now) => now.Spec.TaskTemplate.ContainerSpec.Image.startsWith('busybox:other'));

    for (let number = 1; number <= 13; number++) await create('overview_' + number, { 'com.docker.stack.namespace': 'overview' + number });
    await open();
    await page.locator('.lines').getByRole('link', { name: /^Show more/ }).click();
    await page.getByRole('link', { name: 'overview13', exact: true }).waitFor();
});
