// The form for a user's rights: what it offers, and that it changes only what somebody has changed.
import { strict as assert } from 'node:assert';
import { after, test } from 'node:test';
import { applyForm, FEATURES, FIELDS, GRANTS, listChanges, readForm, ROLES } from '../../src/account/roles.js';
import { inspect as inspectWidth } from '../shop.mjs';
import { createUser, inspect, panal, runInside, signIn } from './swarm.mjs';

/** @typedef {import('../../src/account/roles.js').Access} Access */

await createUser('olga', { Admin: true });
const { page, button, click, choose, confirm } = await signIn('olga');
after(() => runInside('one', 'panal user rm olga gil by-page by-command nobody typo lost || true'));

/** Returns a function that picks from a list, by the generator "minimal standard". @param {number} seed */
function createPicker(seed) {
    let state = seed * 7919;
    return /** @template T @param {T[]} choices */ (choices) => choices[(state = (state * 48271) % 2147483647) % choices.length];
}
/** @typedef {ReturnType<typeof createPicker>} Picker */

/** Makes up a user, with values that the form can show only rounded, or not at all. @param {Picker} pick @returns {Access} */
function generateUser(pick) {
    const some = (/** @type {string[]} */ ...values) => values.filter(() => pick([true, false]));
    const Grants = {
        Names: some('z.example.test', '*.example.test'),
        Ports: some('9000', '8090'),
        Networks: some('edge', 'Data_1'),
        Secrets: some('smtp', 'api.key'),
        Repositories: some('offsite', 'nearby'),
        Sources: some('shop', 'blog-*'),
        Features: some(...FEATURES),
    };
    const Rights = { Admin: pick([true, false, false, false]), Deploy: some('shop', 'notes-pr-*'), View: ['bank', ...some('Attic')], Grants };
    const quotas = { Tasks: pick([0, 7, 100]), NanoCPUs: pick([0, 1, 333_333_333, 4e9]), MemoryBytes: pick([0, 4_194_305, 1536 * 2 ** 20, 2 ** 33]) };
    return { Rights: { ...Rights, ...quotas }, Key: pick([{}, { ExpiresAt: '2098-03-01T00:20:07Z' }, { ExpiresAt: '2001-12-31T23:59:01Z' }]) };
}

/** For each field a text that no generated user has, and the change in the API. @type {Record<string, [text: string, path: string, value: unknown]>} */
const EDITS = {
    deploy: ['new, other', 'Rights.Deploy', ['new', 'other']],
    view: ['new', 'Rights.View', ['new']],
    ...Object.fromEntries(Object.entries(GRANTS).map(([name, list]) => [name, ['81 82,81', 'Rights.Grants.' + list, ['81', '82']]])),
    tasks: ['12', 'Rights.Tasks', 12],
    cpus: ['0.1', 'Rights.NanoCPUs', 100_000_000],
    memory: ['2.5 GiB', 'Rights.MemoryBytes', 2560 * 2 ** 20],
    lastDay: ['2097-06-30', 'Key.ExpiresAt', new Date(2097, 5, 30, 23, 59, 59).toISOString()],
};

/** Picks one edit that the form offers for a user, and returns it with the expected result. @param {Picker} pick @param {Access} user */
function generateEdit(pick, user) {
    const texts = readForm(user);
    const name = pick(Object.keys(FIELDS).filter((field) => FIELDS[field].roles.includes(texts.role)));
    const expected = /** @type {any} */ (structuredClone({ Rights: user.Rights, Key: user.Key }));
    if (name === 'role') {
        expected.Rights.Admin = !user.Rights.Admin;
        return { name, text: expected.Rights.Admin ? 'admin' : readForm(expected).role, expected };
    }
    if (name.startsWith('feature.')) {
        const held = expected.Rights.Grants.Features;
        expected.Rights.Grants.Features = FEATURES.filter((word) => held.includes(word) !== (name === 'feature.' + word));
        return { name, text: texts[name] ? '' : 'on', expected };
    }
    const [text, path, value] = EDITS[name];
    const steps = path.split('.');
    steps.slice(0, -1).reduce((parent, step) => parent[step], expected)[steps[steps.length - 1]] = value;
    return { name, text, expected };
}

test('for generated users, the unchanged form changes nothing, and one edit changes one thing', () => {
    const edited = new Set();
    for (let seed = 1; seed <= 2000; seed++) {
        const pick = createPicker(seed);
        const user = generateUser(pick);
        assert.deepEqual(applyForm(user, readForm(user)), user, `seed ${seed}`);
        const { name, text, expected } = generateEdit(pick, user);
        assert.deepEqual(applyForm(user, { ...readForm(user), [name]: text }), expected, `seed ${seed}: ${name}`);
        edited.add(name);
    }
    assert.deepEqual([...edited].sort(), Object.keys(FIELDS).sort());
});

const CURL = 'curl -sS --fail-with-body --unix-socket /run/panal/docker.sock http://panal/panal/users/';
/** @param {string} name @returns {Promise<Access & { Version: { Index: number } }>} */
const readUser = async (name) => JSON.parse(await runInside('one', CURL + name));
/** @param {string} name */
const field = (name) => page.getByRole('dialog').locator(`[name="${name}"]`);
/** @param {string | RegExp} text */
const dialogSays = (text) => page.getByRole('dialog').getByText(text).waitFor();
const dialogCloses = () => page.getByRole('dialog').waitFor({ state: 'detached' });

/** @param {string} name @param {string} text */
async function fill(name, text) {
    if (!(await field(name).isVisible())) await page.getByText('More grants and quotas').click();
    if (name === 'role') await field(name).selectOption(text);
    else if (name.startsWith('feature.')) await field(name).setChecked(Boolean(text));
    else await field(name).fill(text);
}

/** @param {string} name */
async function openRights(name) {
    await page.goto('/cluster/users');
    await choose('Actions for ' + name, 'Change rights');
    await field('role').waitFor();
}

/** @param {string} name @param {string} stacks to view */
async function beginInvitation(name, stacks) {
    await page.goto('/cluster/users');
    await click('Invite…');
    await field('name').fill(name);
    await fill('view', stacks);
}

test('the same holds in the browser, with the swarm', async () => {
    for (let seed = 1; seed <= 6; seed++) {
        const pick = createPicker(seed);
        await runInside('one', `${CURL}gil -X DELETE; ${CURL}gil/create --json '${JSON.stringify(generateUser(pick))}'`);
        const user = await readUser('gil');
        await openRights('gil');
        await confirm('Save');
        await dialogCloses();
        assert.deepEqual(await readUser('gil'), user, `seed ${seed}`);

        const { name, text, expected } = generateEdit(pick, user);
        await choose('Actions for gil', 'Change rights');
        await field('role').waitFor();
        await fill(name, text);
        await confirm('Save');
        await dialogCloses();
        const { Rights, Key } = await readUser('gil');
        assert.deepEqual([Rights, Date.parse(Key.ExpiresAt ?? '')], [expected.Rights, Date.parse(expected.Key.ExpiresAt)], `seed ${seed}: ${name}`);
    }
});

test('an invitation gives each grant and quota of `panal user add`', async () => {
    /** The field for each option, and a text for both. @type {Record<string, [string, string]>} */
    const options = {
        deploy: ['deploy', 'blog,blog-pr-*'],
        view: ['view', 'bank'],
        names: ['names', '*.example.test'],
        ports: ['ports', '8090,8091'],
        networks: ['networks', 'edge'],
        secrets: ['secrets', 'smtp'],
        'backup-to': ['repositories', 'offsite'],
        'copy-from': ['sources', 'bank'],
        'max-tasks': ['tasks', '12'],
        'max-cpus': ['cpus', '1.5'],
        'max-memory': ['memory', '1.5G'],
    };
    const help = await panal('user add --help');
    const others = ['address', 'cert', 'link', 'admin', 'expires', 'grant', 'build'];
    assert.deepEqual(help.match(/(?<=^ +--)[\w-]+/gm)?.sort(), [...Object.keys(options), ...others].sort());
    assert.ok(help.replace(/\s+/g, ' ').includes(`may use: ${FEATURES.join(', ')} --`), help);
    await panal('user add by-command --link --grant ' + FEATURES, ...Object.entries(options).flatMap(([option, [, text]]) => ['--' + option, text]));

    await beginInvitation('by-page', '');
    await fill('role', ROLES[1]);
    for (const [name, text] of [...Object.values(options), ...FEATURES.map((word) => ['feature.' + word, 'on'])]) await fill(name, text);
    await field('ports').scrollIntoViewIfNeeded();
    await inspect(page, 'invite-grants');
    await confirm('Create the link');
    await page.getByRole('dialog', { name: 'Link for by-page' }).waitFor();

    assert.deepEqual((await readUser('by-page')).Rights, (await readUser('by-command')).Rights);
});

test('an invitation without a stack is refused, and one for an unknown stack warns', async () => {
    await beginInvitation('nobody', ',');
    await confirm('Create the link');
    await dialogSays('Name at least one stack');
    assert.doesNotMatch(await panal('user ls'), /nobody/);

    await beginInvitation('typo', 'Blog');
    await confirm('Create the link');
    await dialogSays('No stack is called Blog');
});

test("somebody else's change is shown, and both changes are kept", async () => {
    await createUser('gil', { Deploy: ['blog'] });
    const before = readForm(await readUser('gil'));
    await openRights('gil');
    await fill('view', 'bank');
    await panal('user update gil --ports 8090');

    await confirm('Save');

    await dialogSays('Somebody has changed gil meanwhile');
    await dialogSays('Ports: 8090');
    await inspect(page, 'rights-changed');
    await confirm('Save');
    await dialogCloses();
    assert.deepEqual(listChanges(before, readForm(await readUser('gil'))), ['view', 'ports']);
});

test('an expired user is extended', async () => {
    await runInside('one', `${CURL}gil -X DELETE; ${CURL}gil/create --json '{"Rights":{"View":["bank"]},"Key":{"ExpiresAt":"2020-01-01T00:00:00Z"}}'`);
    await page.goto('/cluster/users');
    await page.getByRole('row', { name: /^gil.*expired/ }).waitFor();
    await choose('Actions for gil', 'New link');
    await page.getByText('sets a later last day').waitFor();

    await choose('Actions for gil', 'Change rights');
    await field('lastDay').fill('2097-06-30');
    await confirm('Save');

    await dialogCloses();
    await (await signIn('gil')).close();
});

test('a network failure says whether the user was created', async () => {
    await beginInvitation('lost', 'blog');
    await page.route(/lost\/create/, (route) => route.abort(), { times: 1 });
    await confirm('Create the link');
    await dialogSays('lost may have been saved or not');

    await page.route(/lost\/link/, (route) => route.abort(), { times: 1 });
    await confirm('Create the link');

    await page.getByText('lost is created, but has no link yet').waitFor();
    assert.doesNotMatch(await page.locator('body').innerText(), /TypeError|fetch/);
    await choose('Actions for lost', 'New link');
    await page.getByRole('dialog', { name: 'Link for lost' }).waitFor();
    assert.equal(await page.getByText('has no link yet').count(), 0);
});

test('refusals are in Spanish, and name the buttons; each menu fits the smallest screen', async (context) => {
    await createUser('gil', { Deploy: ['a-stack-with-a-very-long-name-that-has-no-space'.replaceAll('-', '_')] });
    const admin = await signIn('olga', { viewport: { width: 320, height: 568 } });
    context.after(admin.close);
    await admin.page.evaluate(() => localStorage.setItem('panal.language', 'es'));
    await admin.page.goto('/cluster/users');
    await admin.button('Acciones para gil').waitFor();
    await inspectWidth(admin.page, 'users-smallest');
    assert.ok(await admin.page.locator('.list-rows').evaluate((rows) => rows.scrollWidth <= rows.clientWidth));

    await admin.click('Invitar…');
    await admin.page.locator('[name=name]').fill('gil');
    for (const [stack, refusal] of [['a/b', '«a/b» no es el nombre de un stack'], ['blog', 'Ya existe un usuario gil. «Cambiar los permisos»']]) {
        await admin.page.locator('[name=view]').fill(stack);
        await admin.confirm('Crear el enlace');
        await admin.page.getByRole('alert').getByText(refusal).waitFor();
    }
});

test('an administrator is asked before giving up the role, and then gets the overview', async () => {
    await openRights('olga');
    await fill('role', 'viewer');
    await fill('view', 'blog');
    await confirm('Save');
    await page.getByRole('dialog', { name: 'Stop being an administrator?' }).getByRole('button', { name: 'Cancel' }).click();
    assert.equal((await readUser('olga')).Rights.Admin, true);

    await button('Save').click();
    await page.getByRole('dialog', { name: 'Stop being an administrator?' }).getByRole('button', { name: 'Save' }).click();

    await page.waitForURL('**/cluster');
    await page.getByRole('link', { name: 'Users', exact: true }).waitFor({ state: 'detached' });
    assert.equal((await readUser('olga')).Rights.Admin, false);
});
