// Routes: one with a certificate of the swarm, and one that gets none.
import { after, describe, test } from 'node:test';
import { follow, open, page, run } from '../shared.mjs';

describe('routes', () => {
    after(() => run('docker service rm routes-shop'));

    test('the overview leads to the reason why a name has no certificate', async () => {
        await run('docker service create -d --name routes-shop --replicas 0 --label io.panal.https=shop.test:80,shop.example.com:80 busybox');
        await open();
        await follow('shop.example.com');
        await page.locator('tr', { hasText: 'https://shop.example.com' }).getByText("accept the authority's terms").waitFor();
        await page.locator('tr', { hasText: 'https://shop.test' }).getByText('this swarm').waitFor();
        await follow('routes-shop');
        await page.locator('dd', { hasText: 'https://shop.example.com' }).getByText("accept the authority's terms").waitFor();
    });
});
