// What people see on a narrow phone when their rights do not suffice, and after they do.
import { strict as assert } from 'node:assert';
import { after, test } from 'node:test';
import { eventually } from '../browser.mjs';
import { inspect } from '../shop.mjs';
import { createUser, panal, signIn } from './swarm.mjs';

const viewport = { width: 360, height: 640 };
await createUser('rosa', { Admin: true });
await createUser('remo', { Deploy: ['blog'] });
const { page, button, click } = await signIn('remo', { viewport });
after(() => panal('user rm rosa remo rita'));

test('an invitation names the grant that the stack needs', async (context) => {
    const admin = await signIn('rosa', { viewport });
    context.after(admin.close);
    await admin.follow('Users');
    await admin.click('Invite…');
    await admin.page.getByLabel(/^Name/).fill('rita');
    await admin.page.getByLabel(/^Role/).selectOption('Deployer');
    await admin.page.getByLabel('Stacks to deploy').fill('blog');
    await admin.confirm('Create the link');
    await admin.page.getByRole('dialog', { name: 'Link for rita' }).getByText('can grant it in “Change rights” (blog.example.test under “Host names”)').waitFor();
    await inspect(admin.page, 'invite-warning');
});

test("a colleague's link to another stack does not just say that the stack is gone", async () => {
    await page.goto('/cluster/stacks/bank');
    await page.getByText('You see only what your rights allow').waitFor();
});

test('a deployer gets the reason in place of buttons, until the host name is granted', async () => {
    for (const path of ['stacks/blog', 'services/blog_web']) {
        await page.goto('/cluster/' + path);
        await page.getByText("panal user update remo --names 'blog.example.test'").waitFor();
        assert.equal(await button(/^(Remove|Restart|Scale|Shell)/).count(), 0);
    }
    await inspect(page, 'service-locked');
    await panal('user update remo --names blog.example.test');
    await button('Restart').waitFor();
});

test("a review's result comes into sight", async () => {
    await page.goto('/cluster/stacks/blog/file');
    await page.locator('.cm-content').fill('services: {web: {image: nginx, ports: [this is a long line with no port at all]}}');
    await inspect(page, 'stack-file');
    await click('Review the changes');
    await eventually(() => page.locator('.notes.bad').boundingBox(), (box) => box && box.y > 0 && box.y < viewport.height - 100);
});

test('the map has no barriers', async () => {
    await page.goto('/cluster/map');
    await button('Networks').waitFor();
    await inspect(page, 'map');
});
