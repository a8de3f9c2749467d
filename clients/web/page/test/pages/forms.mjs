// Each editor and form of a stack's pages, with generated values: opening and saving changes nothing, one change changes one thing,
// and a change by somebody else is shown and not overwritten. No task runs.
import { strict as assert } from 'node:assert';
import { after, afterEach, before, beforeEach, describe, test } from 'node:test';
import { eventually } from '../browser.mjs';
import { createRandom } from '../seeded.mjs';
import { api, browser, choose, click, confirm, open, page, run } from '../shared.mjs';

const { pick, join } = createRandom();
let counter = 0;
/** Returns a text that differs from all earlier ones. */
const generateLine = () => `${++counter}${join([...'añ ,="\'\\$#:<', '${A}', '{{'], 8)}.`;
const generateLines = () => generateLine() + join(['\n', ' \n', '\n#'], 2) + generateLine();

/** @param {string} method @param {string} path @param {unknown} [body] */
const ask = (method, path, body) => browser.ask(method, api + path, body);
/** @param {string} text */
const toBase64 = (text) => Buffer.from(text).toString('base64');
/** @param {string} text */
const toArgument = (text) => `"$(echo ${toBase64(text)} | base64 -d)"`;
/** @param {string} text */
const toYaml = (text) => JSON.stringify(text.replaceAll('$', () => '$$'));
const dialog = () => page.getByRole('dialog');
/** @param {string | RegExp} text */
const shows = (text) => page.getByText(text).first().waitFor();

/** @param {string} note */
const fileOf = (note) => `# año  # two spaces
services:
  web:
    image: busybox
    environment: {WORD: "\${WORD}", STORED: "\${STORED}"}
    secrets: [key]
    ports: ["8001"]
    deploy:
      replicas: 0
      placement: {constraints: [node.labels.none==here]}
      labels: {io.panal.https: "forms.test:80", note: ${toYaml(note)}}
secrets:
  key: {environment: KEY}
`;

/** Deploys as another browser would. @param {{ text?: string, variables?: string }} edit */
async function deploy(edit) {
    const { text, variables, revision } = await ask('GET', '/stacks/forms/file');
    await ask('POST', '/stacks/forms', { text, variables, revision, ...edit });
    await awaitDeployment();
}
const awaitDeployment = () => eventually(() => ask('GET', '/stacks/forms/deployment'), ({ state }) => state !== 'changing');

/** Changes a service or node as another client would. @param {string} path @param {(spec: any) => void} change */
async function update(path, change) {
    const { Spec, Version } = await ask('GET', '/engine' + path);
    change(Spec);
    await ask('POST', `/engine${path}/update?version=${Version.Index}`, Spec);
}

/** Returns all that the forms can change, as values by path. @returns {Promise<Record<string, unknown>>} */
async function readState() {
    const [{ Spec: service }, { Spec: node }, { text, variables }, settings, configs] = await Promise.all(
        ['/engine/services/forms_web', '/engine/nodes/worker1', '/stacks/forms/file', '/stacks/forms/settings', '/engine/configs'].map((path) => ask('GET', path)),
    );
    const container = service.TaskTemplate.ContainerSpec;
    container.Env = Object.fromEntries(container.Env.map((/** @type {string} */ entry) => entry.split(/=(.*)/s, 2)));
    const config = Object.fromEntries(configs.filter((/** @type {any} */ { Spec }) => Spec.Name.startsWith('forms-config')).map((/** @type {any} */ { Spec }) => [Spec.Name, Spec.Data]));
    /** @param {unknown} value @param {string} path @returns {[string, unknown][]} */
    const flatten = (value, path) => (value && typeof value === 'object' ? Object.entries(value).flatMap(([key, member]) => flatten(member, path ? `${path}.${key}` : key)) : [[path.replace('service.TaskTemplate.ContainerSpec.', ''), value]]);
    return Object.fromEntries(flatten({ service, node, file: { text, variables }, settings, config }, ''));
}

/** @param {Record<string, unknown>} one @param {Record<string, unknown>} other */
const listChanges = (one, other) => Object.keys({ ...one, ...other }).filter((path) => one[path] !== other[path]).sort();

/**
 * @typedef {object} Form
 * @property {() => string} generate
 * @property {boolean} [keepsFirstValue] whether the test begins without a `change`
 * @property {() => Promise<unknown>} open
 * @property {(value: string) => Promise<unknown>} fill
 * @property {() => Promise<unknown>} submit the first press, after which a change by somebody else must show
 * @property {() => Promise<unknown>} [finish] the presses that confirm a change
 * @property {() => Promise<unknown>} [finishUnchanged] what follows `submit` without a change; by default the dialog closes
 * @property {(value: string) => Promise<unknown>} change what somebody else does
 * @property {(value: string) => Record<string, unknown>} writes the paths that a change writes, each with its value if that is known
 */

async function deployReviewed() {
    await click('Deploy');
    await page.waitForURL('**/stacks/forms');
    await awaitDeployment();
}
const EDITOR = {
    async open() {
        await open('stacks/forms/file');
        await shows(/^Nothing would change/);
    },
    submit: () => click('Review the changes'),
    finish: deployReviewed,
    finishUnchanged: deployReviewed,
};
/** @param {string} address @param {string} label @returns {() => Promise<void>} */
const openDialog = (address, label) => () => open(address).then(() => click(label));
/** @param {string} value */
const fillField = (value) => dialog().locator('input, textarea').first().fill(value);
/** @param {string} value */
const variablesOf = (value) => `# a comment\nWORD='${value}'\n`;
let secretValue = '';
/** @param {string} value */
const setSecret = (value) => run(`printf %s ${toArgument((secretValue = value))} | panal secret set -d --stack forms key`);

/** @type {Record<string, Form>} */
const FORMS = {
    'the compose file': {
        ...EDITOR,
        generate: generateLine,
        async fill(value) {
            await page.locator('.stack-editor .cm-content').click();
            await page.keyboard.press('Control+a');
            await page.keyboard.insertText(fileOf(value));
        },
        change: (value) => deploy({ text: fileOf(value) }),
        writes: (value) => ({ 'file.text': fileOf(value), 'service.Labels.note': value }),
    },
    "the compose file's variables": {
        ...EDITOR,
        generate: () => generateLines().replace(/['\\]|\{\{/g, ''),
        fill: (value) => page.getByLabel('Variables').fill(variablesOf(value)),
        change: (value) => deploy({ variables: variablesOf(value) }),
        writes: (value) => ({ 'file.variables': variablesOf(value), 'Env.WORD': value }),
    },
    'a stored variable': {
        generate: generateLines,
        open: openDialog('stacks/forms/settings', 'Change STORED'),
        fill: fillField,
        submit: () => confirm('Review the changes'),
        finish: () => confirm('Store'),
        change: (value) => run(`panal env set -d --stack forms STORED=${toArgument(`${value}\r\nand\nmore`)}`),
        writes: (value) => ({ 'settings.variables.STORED.value': value, 'Env.STORED': undefined }),
    },
    'a stored secret': {
        generate: generateLines,
        open: () => openDialog('stacks/forms/settings', 'Change forms_key')().then(() => fillField(secretValue)),
        fill: fillField,
        submit: () => confirm('Review the changes'),
        finish: () => confirm('Store'),
        finishUnchanged: () => shows('No running service changes.').then(() => confirm('Store')).then(() => shows('The setting is changed')),
        change: setSecret,
        writes: () => ({ 'settings.secrets.forms_key.version': undefined, 'Secrets.0.SecretID': undefined, 'Secrets.0.SecretName': undefined }),
    },
    'the message of maintenance': {
        generate: generateLine,
        open: () => openDialog('stacks/forms/settings', 'Change the message')().then(() => dialog().waitFor()),
        fill: fillField,
        submit: () => confirm('Store'),
        finishUnchanged: () => shows('The setting is changed'),
        change: (value) => run(`panal route maintenance on --stack forms -m ${toArgument(value)}`),
        writes: (value) => ({ 'settings.maintenance': value }),
    },
    "a service's count": {
        generate: () => String((counter += 1 + pick(2)) % 7),
        open: () => openDialog('services/forms_web', 'Scale…')().then(() => dialog().waitFor()),
        fill: fillField,
        submit: () => confirm('Change'),
        change: (value) => update('/services/forms_web', (spec) => (spec.Mode.Replicated.Replicas = Number(value))),
        writes: (value) => ({ 'service.Mode.Replicated.Replicas': Number(value) }),
    },
    "a service's image": {
        generate: () => `busybox:${++counter}${join('a.-_1', 4)}`,
        open: () => openDialog('services/forms_web', 'Update the image…')().then(() => dialog().waitFor()),
        fill: fillField,
        submit: () => confirm('Change'),
        change: (value) => update('/services/forms_web', (spec) => (spec.TaskTemplate.ContainerSpec.Image = `${value}@sha256:${'1'.repeat(64)}`)),
        writes: (value) => ({ Image: value }),
    },
    "a node's labels": {
        generate: generateLine,
        open: () => open('nodes/worker1').then(() => choose('Change', 'Labels')).then(() => dialog().waitFor()),
        async fill(value) {
            const line = await dialog().getByRole('textbox').inputValue();
            await fillField(`${line}, rack=${JSON.stringify(value)}`);
        },
        submit: () => confirm('Change'),
        change: (value) => update('/nodes/worker1', (spec) => (spec.Labels = { zones: 'a,b', rack: value })),
        writes: (value) => ({ 'node.Labels.rack': value }),
    },
    "a config's content": {
        generate: generateLines,
        keepsFirstValue: true,
        open: () => open('configs/forms-config/rotate').then(() => page.getByLabel('Content').waitFor()),
        fill: (value) => page.getByLabel('Content').fill(value),
        submit: () => click('Rotate'),
        finishUnchanged: () => shows('forms-config has this content already.'),
        change: (value) => ask('POST', '/engine/configs/create', { Name: 'forms-config_v' + ++counter, Labels: { 'io.panal.version-of': 'forms-config' }, Data: toBase64(value) }),
        writes: (value) => ({ 'config.forms-config_v2': toBase64(value) }),
    },
};

/** Leaves a page with unsaved changes. @param {import('playwright-core').Dialog} prompt */
const leave = (prompt) => prompt.accept();

describe('editors and forms', () => {
    before(() => void page.on('dialog', leave));
    after(() => void page.off('dialog', leave));
    beforeEach(async () => {
        await deploy({ text: fileOf(generateLine()), variables: 'WORD=first\nKEY=first\nSTORED=first' });
        await deploy({ variables: variablesOf('first') });
        await run(`panal env set -d --stack forms STORED=${toArgument(generateLine())}`);
        await ask('POST', '/engine/configs/create', { Name: 'forms-config', Data: toBase64(`${generateLine()}\r\n${generateLine()}\n`) });
    });
    afterEach(async () => {
        await open();
        await awaitDeployment();
        await ask('DELETE', '/stacks/forms');
        await update('/nodes/worker1', (spec) => (spec.Labels = {}));
        for (const { ID, Spec } of await ask('GET', '/engine/configs')) if (Spec.Name.startsWith('forms-config')) await ask('DELETE', '/engine/configs/' + ID);
    });

    for (const [name, form] of Object.entries(FORMS)) {
        test(`${name}: saving changes nothing, a change changes one thing, and somebody else's change stays unless the user insists`, async () => {
            if (!form.keepsFirstValue) await form.change(form.generate());
            const first = await readState();
            await form.open();
            await form.submit();
            await (form.finishUnchanged?.() ?? dialog().waitFor({ state: 'detached' }));
            assert.deepEqual(listChanges(first, await readState()), []);

            const mine = form.generate();
            const written = Object.entries(form.writes(mine));
            await form.open();
            await form.fill(mine);
            await form.submit();
            await form.finish?.();
            const second = await eventually(readState, (state) => listChanges(first, state).length >= written.length);
            assert.deepEqual(listChanges(first, second), written.map(([path]) => path).sort());
            for (const [path, value] of written) if (value !== undefined) assert.equal(second[path], value);

            await form.open();
            await form.change(form.generate());
            const theirs = await readState();
            browser.expects(/409/);
            const last = form.generate();
            await form.fill(last);
            await form.submit();
            await page.getByRole('alert').getByText(/^Somebody has/).waitFor();
            assert.deepEqual(listChanges(theirs, await readState()), []);

            await page.getByRole('button', { name: /^(Deploy anyway|Go on anyway|Rotate)$/ }).or(dialog().getByRole('button', { name: 'Change', exact: true })).click();
            const values = Object.values(form.writes(last)).filter((value) => value !== undefined);
            await eventually(readState, (state) => listChanges(theirs, state).length > 0 && values.every((value) => Object.values(state).includes(value)));
        });
    }
});
