// Stacks: written, reviewed, deployed, followed and removed in the page; and the charts of what they use.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { inspect, PHONE } from '../shop.mjs';
import { api, browser, click, confirm, follow, open, page, run, until } from '../shared.mjs';

/** @param {string} command @param {string} [more] services */
const fileOf = (command, more = '') => `# kept as typed
services:
  web:
    image: busybox
    stop_signal: KILL
    command: [sh, -c, "${command}"]
    environment: {WORD: "\${WORD}"}
    secrets: [key]
    deploy: {update_config: {monitor: 1s}, restart_policy: {delay: 1s}}
${more}
secrets:
  key: {environment: KEY}
`;
/** It has many keys, because the page must write them back from the service. */
const EXTRA = `  extra:
    image: busybox
    depends_on: [web]
    healthcheck: {test: "true", interval: 2s, retries: 2}
    extra_hosts: ["a:1.2.3.4"]
    ulimits: {nofile: {soft: 100, hard: 200}}
    shm_size: 32m
    ports: ["127.0.0.1:9701:80", "9702:53/udp", {target: 81, published: 9703, mode: host}]
    volumes: ["/etc/localtime:/etc/localtime:ro", /anonymous]
    networks: {default: {aliases: [other]}}
    deploy: {replicas: 0, update_config: {parallelism: 0, monitor: 1s}, resources: {limits: {cpus: "0.05", memory: 50000000}}}`;
const GREETS = 'echo $$WORD $$(cat /run/secrets/key); sleep 900';

/** @param {string} text */
async function write(text) {
    await page.locator('.stack-editor .cm-content').click();
    await page.keyboard.press('Control+a');
    await page.keyboard.insertText(text);
}
/** @param {string | RegExp} text */
const shows = (text) => page.locator('main').getByText(text).first().waitFor({ timeout: 60_000 });

test('a new stack is reviewed and deployed, and a reload does not break that', async () => {
    await open('map');
    await follow('Deploy a stack');
    await follow('Stacks');
    await follow('Deploy a stack');
    await page.getByLabel('Name of the stack').fill('stacks');
    await write('services: {web: {image: busybox, env_file: /etc/hostname}}');
    await click('Review the changes');
    await shows(/the page has no other files/);

    await write(fileOf(GREETS, EXTRA));
    await page.getByLabel('Variables').fill('WORD=hello\nKEY=sesame');
    await click('Review the changes');
    await shows('+ service stacks_web');
    await click('Deploy');
    await page.locator('.deployment').waitFor();
    await page.reload();
    await shows(/^Deployed$/);
    await page.getByText('Its steps').click();
    await shows(/Stack stacks runs: 2 services, 1 task/);
    await follow('Logs');
    await shows('hello sesame');
    assert.equal((await browser.ask('GET', api + '/stacks/stacks/file')).variables, 'WORD=hello\n');
});

test('an editor learns what others have changed', async () => {
    await open('stacks');
    await follow('stacks');
    await follow('Compose file');
    await shows('# kept as typed');
    await shows(/^Nothing would change/);
    await run('docker service update --detach --label-add by=other stacks_web');
    browser.expects(/409/);
    await click('Deploy');
    await shows(/^Somebody has changed this stack/);
    await shows('- deploy.labels.by: (hidden)');
    await click('Load the newest file');
    await click('Start from what runs');
    await shows(/^This is not the original file/);
    await shows(/^Nothing would change/);
});

test('a file without services is refused, and a file that differs from what runs is not one tap away', async () => {
    await open('stacks/stacks/file');
    await shows(/^What runs is not what this file says/);
    assert.equal(await page.getByRole('button', { name: 'Deploy', exact: true }).count(), 0);
    await write('# nothing\nservices: {}');
    await click('Review the changes');
    await shows(/the file has no services/);
    await shows(/^What runs is not what this file says/);
    assert.equal(await page.getByRole('button', { name: 'Deploy', exact: true }).count(), 0);
    await click('Start from what runs');
    await page.getByRole('dialog').locator('button[type=submit]').click();
    await shows(/^This is not the original file/);
});

test('a return names the counts that it changes, and the editor writes no assigned port', async (context) => {
    context.after(() => run('docker stack rm counts'));
    const deploy = (/** @type {string} */ word) =>
        run(`echo 'services: {web: {image: busybox, command: sleep ${word}, stop_signal: KILL, ports: ["8001"], deploy: {update_config: {monitor: 1ms}}}}' | panal stack deploy -f - counts`);
    await deploy('900');
    await deploy('901');
    await run('docker service scale -d counts_web=0');
    assert.doesNotMatch((await browser.ask('GET', api + '/stacks/counts/file')).text, /30\d\d\d/);
    await open('stacks/counts');
    await page.locator('.releases li').last().getByRole('button', { name: /^Return/ }).click();
    await page.getByRole('dialog').getByText('0 → 1 replicas').waitFor();
    await confirm('Return');
    await until('/engine/services/counts_web', (service) => service.Spec.Mode.Replicated.Replicas === 1);
});

test('after a return, the editor has the file of the release that runs, and offers the undone one', async (context) => {
    const desktop = page.viewportSize() ?? PHONE;
    context.after(() => Promise.all([page.setViewportSize(desktop), run('docker stack rm undone')]));
    await page.setViewportSize(PHONE);
    for (const [note, command] of [['good', 'sleep 900'], ['broken', 'false']]) {
        const text = `# the ${note} one\nservices: {web: {image: busybox, command: "${command}", stop_signal: KILL, deploy: {update_config: {monitor: 2s, failure_action: pause}}}}`;
        await browser.ask('POST', api + '/stacks/undone', { text, revision: (await browser.ask('GET', api + '/stacks/undone/file')).revision });
        await until('/releases/undone', (history) => history.Releases?.[0].Verdict === (note === 'good' ? 'succeeded' : 'failed'));
    }
    await open();
    await page.locator('.remedies').getByRole('link', { name: 'Open the stack undone' }).click();
    await page.locator('.stack-status').getByRole('button', { name: 'Return to release 1' }).click();
    await confirm('Return');
    await shows('undone has returned to release 1, and is well');
    await follow('Compose file');
    await shows('# the good one');
    await shows(/^Nothing would change/);
    await inspect(page, 'stack-file-returned');
    await click('Open the undone file');
    await shows('# the broken one');
    await shows(/^What runs is not what this file says/);
    assert.equal(await page.getByRole('button', { name: 'Deploy', exact: true }).count(), 0);
});

test('the editor takes the stored settings, and its review shows only the values that the user has typed', async (context) => {
    context.after(() => run('docker stack rm stored'));
    const fileWith = (/** @type {string} */ word, /** @type {string} */ key) =>
        `services: {web: {image: busybox, environment: {URL: "${word}:\${PIN}", WORD: ${word}}, secrets: [key], deploy: {replicas: 0}}}\nsecrets: {key: {${key}}}`;
    await run(`set -e; cd $(mktemp -d); echo PIN=0 >.env; printf 'name: stored\\n%s' '${fileWith('early', 'environment: HOME')}' >compose.yaml
        panal stack deploy -d; panal env set -d PIN=4711; panal env set -d --service web ADDED=kept; echo sesame | panal secret set -d key`);
    const container = async () => (await browser.ask('GET', api + '/engine/services/stored_web')).Spec.TaskTemplate.ContainerSpec;
    const { Secrets } = await container();
    await open('stacks/stored/file');
    await write(fileWith('late', 'file: key.txt'));
    await click('Review the changes');
    await shows('+ environment: WORD=late');
    assert.deepEqual((await page.locator('.difference .detail').allInnerTexts()).sort(), ['+ environment: URL=(hidden)', '+ environment: WORD=late', '- environment: URL=(hidden)', '- environment: WORD=(hidden)']);
    await click('Deploy');
    await shows(/^Deployed$/);
    assert.deepEqual([(await container()).Env, (await container()).Secrets], [['ADDED=kept', 'URL=late:4711', 'WORD=late'], Secrets]);
});

test('a stack that does not exist has no logs to follow, and nothing to remove', async () => {
    for (const tab of ['', '/logs', '/file']) {
        await Promise.all([page.waitForResponse(/api.*stacks\/nothing\/file$/), open('stacks/nothing' + tab)]);
        await shows('No service belongs to a stack called nothing.');
        assert.equal(await page.locator('main').locator('button, .page-tabs, .mark').count(), 0);
    }
});

test('a stack has charts of what it uses', async () => {
    await until('/usage?stack=stacks', (usage) => usage.Memory.at(-1) > 0 && usage.Silent.length === 0 && usage.Measuring.at(-1) === 2);
    await open('stacks/stacks');
    const memory = page.locator('.chart', { hasText: 'Memory' });
    await memory.locator('b', { hasText: /[KM]iB/ }).waitFor();
    await memory.locator('svg').hover({ position: { x: 2, y: 20 } });
    await memory.getByText('not measured').waitFor();
});

test('a stack that does not run is not called deployed, and is removed with its file', async () => {
    await open('stacks/stacks/file');
    await write(fileOf('exit 3'));
    await page.getByLabel('Remove what the file no longer has').check();
    await page.getByLabel('Look for newer images').check();
    await run('docker service update --detach --label-add by=third stacks_web');
    await click('Review the changes');
    await shows('- service stacks_extra');
    await click('Deploy anyway');
    await shows('The deployment failed');
    await page.locator('.deployment .failure', { hasText: /stacks_web.*non-zero exit \(3\)/ }).waitFor();
    await follow('Summary');
    const releases = page.locator('.releases li');
    await releases.first().filter({ hasText: /failed.*non-zero exit \(3\).*stacks_extra removed/s }).waitFor();
    await releases.last().filter({ hasText: /succeeded.*stacks_web busybox/s }).waitFor();
    await click('Remove');
    await page.getByRole('dialog').getByText(/secrets is lost.*stacks_key/).waitFor();
    await confirm('Remove');
    await page.waitForURL('**/cluster/stacks');
    assert.equal((await browser.ask('GET', api + '/stacks/stacks/file')).origin, 'none');
});
