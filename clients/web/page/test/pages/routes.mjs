// Routes: one with a certificate of the swarm, and one that gets none.
import { after, describe, test } from 'node:test';
import { follow, open, page, run } from '../shared.mjs';

describe('routes', () => {
    after(() => run('docker service rm routes-shop routes-broken'));

    test('the overview leads to the reason why a name has no certificate', async () => {
        await run('docker service create -d --name routes-shop --replicas 0 --label io.panal.https=shop.test:80,shop.example.com:80 busybox');
        await open();
        await follow('shop.example.com');
        await page.locator('tr', { hasText: 'https://shop.example.com' }).getByText("accept the CA's terms").waitFor();
        await page.locator('tr', { hasText: 'https://shop.test' }).getByText('this swarm').waitFor();
        await follow('routes-shop');
        await page.locator('dd', { hasText: 'https://shop.example.com' }).getByText("accept the CA's terms").waitFor();
    });

    test('a route whose requests fail has curves', async () => {
        await run('docker service create -d --name routes-broken --replicas 0 --label io.panal.https=broken.test:80 busybox');
        await run('until curl -sk --connect-to ::127.0.0.1: "https://broken.test/[1-20]" >/dev/null; do sleep 1; done');
        await open('services/routes-broken');
        await page.getByRole('img', { name: /^5xx and time-outs: at most 100/ }).waitFor();
    });
});
