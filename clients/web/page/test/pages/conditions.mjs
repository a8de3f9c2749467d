// The overview, a stack's page and `panal doctor` say the same of a stack in trouble.
import { strict as assert } from 'node:assert';
import { existsSync, readFileSync } from 'node:fs';
import { after, afterEach, before, describe, test } from 'node:test';
import { eventually } from '../browser.mjs';
import { open, page, run, until } from '../shared.mjs';

/** @param {string} command @param {string} [more] further keys of the service @param {string} [rest] further parts of the file */
const deploy = (command, more = '', rest = '') =>
    run(`panal stack deploy --detach -c - judged <<'END'\nservices:\n  web: {image: busybox, stop_signal: KILL, command: [sh, -c, "${command}"], ${more}}\n${rest}\nEND`);
/** @param {string} level */
const reaches = (level) => until('/problems', ({ conditions }) => conditions.some((/** @type {any} */ { Object: { Type, Name }, Level }) => Type === 'stack' && Name === 'judged' && Level === level));
/** @param {string} selector */
const kindOf = async (selector) => /\b(good|busy|warn|bad)\b/.exec((await page.locator(selector).first().getAttribute('class')) ?? '')?.[1];

/** Asserts that `doctor` names a problem, and that no page shows the stack as well. @param {RegExp} cause */
async function isTroubledEverywhere(cause) {
    await eventually(() => run('panal doctor || true'), (output) => cause.test(output));
    await open();
    await page.locator('.trouble').getByRole('link', { name: 'Open the stack judged' }).first().waitFor();
    assert.equal(await page.locator('.verdict').count(), 0);
    assert.match((await kindOf('.lines li:has(a[href$="/stacks/judged"]) .mark')) ?? '', /warn|bad/);
    await open('stacks/judged');
    await page.locator('.stack-status:is(.warn, .bad)').waitFor();
    assert.match((await kindOf('.page-title .mark')) ?? '', /warn|bad/);
    assert.ok((await page.locator('.trouble').count()) > 0);
}

describe('conditions', () => {
    afterEach(() => run('docker node update --availability active worker1; panal stack rm --volumes judged'));

    for (const [fault, command, more, cause] of /** @type {[string, string, string, RegExp][]} */ ([
        ['tasks that end again and again', 'exit 3', 'deploy: {restart_policy: {delay: 1s}}', /judged_web: .*again and again/],
        ['a task that no node accepts', 'sleep 900', 'deploy: {placement: {constraints: [node.labels.none==here]}}', /judged_web: .*no suitable node/],
        ['a name without a certificate', 'httpd -f', 'deploy: {labels: {io.panal.https: "judged.example.com:80"}}', /judged.example.com .*terms/],
    ])) {
        test('all agree on ' + fault, async () => {
            await deploy(command, more);
            await isTroubledEverywhere(cause);
        });
    }

    test('a release that responds only with 500 stays a problem, also of its route', async () => {
        const more = 'deploy: {labels: {io.panal.https: "judged.test:80", io.panal.update.probe: "false"}, update_config: {monitor: 2s, failure_action: pause}}';
        await deploy('httpd -f', more);
        await reaches('well');
        await deploy("mkdir /cgi-bin; { echo '#!/bin/sh'; echo 'echo Status: 500 No; echo'; } >/cgi-bin/index.cgi; chmod +x /cgi-bin/*; httpd -f", more);
        await eventually(() => run('sleep 1; curl -sk --connect-to ::127.0.0.1: "https://judged.test/?[1-40]" >/dev/null; panal stack history --format {{.Verdict}} judged'), (verdicts) => verdicts.startsWith('failed'));
        await isTroubledEverywhere(/judged_web.*5xx/);
        assert.match((await kindOf('.site-state .mark')) ?? '', /warn|bad/);
        await page.getByText('The last release of judged has failed').waitFor();
    });

    test('a volume on a drained node is not green, and its service does not count as well', async () => {
        await deploy('sleep 900', 'volumes: ["data:/data"], deploy: {placement: {constraints: [node.role==worker]}, update_config: {monitor: 1s}}', 'volumes: {data: }');
        await reaches('well');
        await run('docker node update --availability drain worker1');
        await isTroubledEverywhere(/volume judged_data is on worker1, which is drained/);
        assert.match((await kindOf('.stack-volumes .mark')) ?? '', /warn|bad/);
        await open();
        await page.locator('.counts li', { hasText: 'services' }).getByText('0 / 1').waitFor();
    });
});

const RECORDED = new URL('../../../target/problem-cases.json', import.meta.url);
/** @type {{ kind: string, service: string, doctor: string, response: { problems: import('../../src/dashboard/Problems.js').Problem[] } }[]} */
const cases = existsSync(RECORDED) ? JSON.parse(readFileSync(RECORDED, 'utf8')) : [];
/** Removes what the page adds to a sentence or takes from it. @param {string} text */
const normalize = (text) => text.toLowerCase().replace(/[`\s]/g, '');

// ProblemCases records the leader's response in a swarm with each kind of problem. Here they replace those about a real stack.
describe('each kind of problem', { skip: !cases.length && 'PlayIT has not recorded the cases' }, () => {
    let serviceId = '';
    let body = '';
    before(async () => {
        await deploy('sleep 900', 'deploy: {update_config: {monitor: 1s}}');
        await reaches('well');
        serviceId = (await until('/engine/services/judged_web', Boolean)).ID;
        await page.route('**/api/sessions/*/problems', (route) => route.fulfill({ contentType: 'application/json', body }));
    });
    after(async () => {
        await page.goto('about:blank');
        await page.unroute('**/api/sessions/*/problems');
        await run('panal stack rm judged');
    });

    for (const { kind, service, doctor, response } of cases) {
        test(`the overview and the stack's page say what doctor says of a problem with ${kind}`, async () => {
            body = JSON.stringify(response).replaceAll(service, serviceId);
            const wrong = [...doctor.matchAll(/^( *)WRONG +(\w+): (.*) \((\w+), began .*\)\n +> (.*)/gm)].map(([, indent, check, cause, severity, remedy]) => ({ isRoot: !indent, check, cause, severity, remedy }));
            assert.ok(wrong.some(({ check }) => check === kind), doctor);
            assert.ok(response.problems.every(({ explanation }) => explanation?.Reason?.Kind !== 'QUOTATION' && explanation?.Remedy?.Kind !== 'QUOTATION'), 'a sentence has no kind');

            await open();
            await page.locator('.trouble').first().waitFor();
            const roots = wrong.filter(({ isRoot }) => isRoot);
            const cards = (await page.locator('.trouble').allInnerTexts()).map(normalize);
            assert.equal(cards.length, roots.length);
            for (const { cause, remedy } of roots) assert.ok(cards.some((card) => card.includes(normalize(cause)) && card.includes(normalize(remedy))), cause);
            assert.equal(await page.locator('.verdict').count(), 0);

            const ofStack = wrong.filter(({ cause }) => cause.includes('judged'));
            const level = ofStack.some(({ severity }) => severity === 'critical') ? 'bad' : ofStack.length ? 'warn' : 'good';
            const row = '.lines li:has(a[href$="/stacks/judged"])';
            assert.equal(await kindOf(row + ' .mark'), level);
            await page.locator(row + ' a').click();
            await page.locator('.stack-status.' + level).waitFor();
            const text = normalize(await page.locator('main').innerText());
            for (const { cause } of ofStack) assert.ok(text.includes(normalize(cause)), cause);
            assert.equal((await page.locator('.trouble').count()) > 0, ofStack.length > 0);
        });
    }
});
