// `panal login` of a local user, and the real docker client with the resulting context.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { approve, createLaptop, NAME } from './laptop.mjs';
import { createUser, inspect, panal, signIn, swarm } from './swarm.mjs';

await createUser('lola', { Deploy: ['blog'] });
const { page, click, confirm, follow } = await signIn('lola');
const laptop = await createLaptop();

test('an unknown CA and a foreign context are refused before any link', async () => {
    assert.match(await laptop.run(`panal login ${NAME}`), /^[^\n]*does not trust .* add --ca FILE.*\nexit 1/);
    assert.match(await laptop.run(`panal context create mine --docker host=ssh://a; panal login --name mine ${NAME}`), /already exists.*\nexit 1/);
});

test('a key is enrolled only with its code, and docker uses it', async () => {
    const { link, code, ended } = await laptop.beginLogin();
    await page.goto(link);
    await approve(page, '0000-0000');
    await page.getByText('does not belong to this link').waitFor();
    assert.doesNotMatch(await panal('user credentials lola'), /\bkey\b/);
    await inspect(page, 'login');

    await approve(page, code.toLowerCase());

    assert.match(await ended, /Logged in as lola until 2.*exit 0/s);
    assert.equal(await laptop.run('docker service ls --format {{.Name}}'), 'blog_web\nexit 0');
    assert.match(await panal('audit --filter user=lola --filter result=ok'), /key\.create/);
});

test("an administrator's list of users shows the key", async (context) => {
    await createUser('luz', { Admin: true });
    const admin = await signIn('luz');
    context.after(() => admin.close().then(() => panal('user rm luz')));
    await admin.follow('Users');
    await admin.page.getByRole('row', { name: /^lola.*browser, computers: 1/ }).waitFor();
    await admin.choose('Actions for lola', 'Sign-ins and keys');
    await admin.page.getByRole('dialog').getByRole('row', { name: /^Computer/ }).waitFor();
});

test('the key works only where the dashboard admits its computer', async (context) => {
    context.after(() => panal(`dashboard serve ${NAME} --allow all`));
    await panal(`dashboard serve ${NAME} --allow 192.0.2.0/24,2001:db8::1`);
    assert.match(await laptop.run('docker service ls'), /exit 1$/);
    await panal(`dashboard serve ${NAME} --allow ${swarm.address.replace(/\d+$/, '0/24')}`);
    assert.equal(await laptop.run('docker service ls --format {{.Name}}'), 'blog_web\nexit 0');
});

test('a timeout and Ctrl-C leave the previous login as it is', async () => {
    const files = () => laptop.run('find docker -type f | sort | xargs sha256sum');
    const before = await files();
    assert.match(await (await laptop.beginLogin('--timeout 1s')).ended, /nobody has approved.*\nexit 1/);
    const { ended } = await laptop.beginLogin();
    await laptop.run('kill -INT $(cat pid)');
    assert.match(await ended, /exit 130/);
    assert.equal(await files(), before);
});

test('a second login revokes the first key, and the account page removes the second', async () => {
    await laptop.run('cp -r docker backup');
    const { link, code, ended } = await laptop.beginLogin();
    await page.goto(link);
    await page.locator('[name=Name]').fill('thinkpad');
    await approve(page, code);
    assert.match(await ended, /exit 0/);
    assert.match(await laptop.run('docker --config backup service ls'), /unknown to this swarm/);

    await follow('Go to my account');
    await page.getByText('thinkpad').waitFor();
    await inspect(page, 'keys');
    await click('Remove');
    await confirm('Remove');
    await page.getByText('To use panal and docker').waitFor();
    assert.match(await laptop.run('docker service ls'), /unknown to this swarm/);
});
