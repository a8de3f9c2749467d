// A teacher and a student, on a server of its own: only one that other hosts can reach has a link for students. It is
// started from this tree, or from the launcher in PANAL.
import { strict as assert } from 'node:assert';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { after, afterEach, before, test } from 'node:test';
import { csv } from '../src/class/csv.js';
import { eventually, hasNoBarriers, openBrowser } from './browser.mjs';

const PANAL = process.env.PANAL ?? '../../../panal';
const NAME = '=Ana Núñez';
const COURSE = {
    'index.json': JSON.stringify({ title: 'Exam', details: { steps: [{ title: 'Only', text: 'text.md', verify: 'verify.sh' }] }, backend: { imageid: 'ubuntu', template: 'broken' } }),
    'text.md': '[Your application]({{TRAFFIC_HOST1_8000}}/deep?a=1)',
    'verify.sh': 'echo "2 of 3 replicas run"; false',
};
/** Shows what it was sent with its own script and with its websocket. */
const APPLICATION = `
const sent = (request) => JSON.stringify([request.url, request.headers.cookie, request.headers.referer]);
require('http').createServer((request, answer) => {
    if (request.url === '/own.js') return answer.end('document.body.append(' + JSON.stringify(sent(request)) + '); new WebSocket("/live").onmessage = ({ data }) => document.body.append(data)');
    answer.writeHead(200, { 'Content-Type': 'text/html', 'Set-Cookie': 'own=1' }).end(sent(request) + '<script src="/own.js"></script>');
}).on('upgrade', (request, socket) => {
    const accept = require('crypto').createHash('sha1').update(request.headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11').digest('base64');
    socket.on('error', () => {}).write('HTTP/1.1 101 OK\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\nSec-WebSocket-Accept: ' + accept + '\\r\\n\\r\\n');
    socket.write(Buffer.concat([Buffer.from([129, sent(request).length]), Buffer.from(sent(request))]));
}).listen(8000);
`;

const directory = await mkdtemp('/var/tmp/panal-class-');
/** @type {import('node:child_process').ChildProcessByStdio<null, import('node:stream').Readable, null>} */
let server;
/** @type {Awaited<ReturnType<typeof openBrowser>>} */
let browser;
/** Two tabs: each keeps the link that opened it. @type {import('playwright-core').Page} */
let teacher, /** @type {import('playwright-core').Page} */ student;
/** The place of the student's session in the API. */
let api = '';

/** @param {import('playwright-core').Page | import('playwright-core').Locator} where @param {string} name */
const click = (where, name) => where.getByRole('button', { name, exact: true }).click();
/** @param {(now: Session) => unknown} fits */
const until = (fits) => eventually(() => browser.ask('GET', api), fits);
/** @param {string} command */
const run = (command) => browser.ask('POST', api + '/machines/node1/exec', { command });

before(async () => {
    await mkdir(directory + '/exam');
    for (const [name, text] of Object.entries(COURSE)) await writeFile(`${directory}/exam/${name}`, text);
    const options = ['--listen', '0.0.0.0:0', '--ports', '18850-18859', '--sessions', '1', '--lessons', directory + '/exam'];
    server = spawn(PANAL, ['play', '--directory', directory, ...options], { stdio: ['ignore', 'pipe', 'inherit'] });
    let output = '';
    for await (const piece of server.stdout.iterator({ destroyOnReturn: false })) {
        output += piece;
        if (output.includes('Ctrl-C')) break;
    }
    const [own, shared] = (output.match(/https:\S+/g) ?? []).map((link) => link.replace(/\/\/[^:]+/, '//127.0.0.1'));
    assert.ok(own && shared, output);
    browser = await openBrowser({ link: own, ignoreHTTPSErrors: true, viewport: { width: 1366, height: 768 } });
    await browser.ask('POST', '/api/templates', '{name: broken, machines: [{name: node1, run: ["false"]}]}');
    teacher = browser.page;
    await teacher.getByRole('link', { name: 'Class' }).click();
    student = await teacher.context().newPage();
    await student.goto(shared);
});
afterEach(() => browser.hasNoErrors());
after(async () => {
    try {
        await browser?.close();
    } finally {
        if (server.exitCode === null && server.kill()) await once(server, 'exit');
        execFileSync(PANAL, ['play', '--directory', directory, 'rm', '--all']);
        await rm(directory, { recursive: true });
    }
});

test('no text becomes a formula, whichever separator a spreadsheet expects', () => {
    assert.equal(csv([['=1+1', ' \t@A1', 'a;+1,"-1', 'two\n=lines', 'a-b', 3]], ','), `\ufeff"'=1+1","'@A1","a;'+1,'""-1","two =lines","a-b",3\r\n`);
});

test('a student gives a name, and waits until the class is unlocked', async () => {
    await click(teacher, 'Lock the class');
    await teacher.getByText('The class is locked').waitFor();
    await click(student, 'Empty session');
    await student.locator('input:invalid:focus').waitFor();
    await student.getByLabel('Your name').fill(NAME);
    browser.expects(/423/);
    await click(student, 'Empty session');
    await click(student.locator('.toast', { hasText: 'This class is locked' }), 'Dismiss');

    await click(teacher, 'Unlock the class');
    await teacher.getByText('The class is locked').waitFor({ state: 'detached' });
    // The lesson is shown although its first request is lost.
    browser.expects(/ERR_FAILED/);
    await student.route('**/api/lessons/exam?*', (route) => route.abort(), { times: 1 });
    await student.getByRole('button', { name: /^Exam/ }).click();

    await student.waitForURL(/\/s\//);
    api = new URL(student.url()).pathname.replace('/s/', '/api/sessions/');
    await student.getByRole('link', { name: 'Your application' }).waitFor();
    await teacher.getByRole('cell', { name: NAME, exact: true }).waitFor();
});

test('the teacher tries a session again that failed to form', async () => {
    await teacher.getByRole('row', { name: /Could not be set up.*ended with status 1/ }).waitFor();
    await run('touch /root/first');

    await click(teacher, `Try the session of ${NAME} again`);
    const retryResponse = teacher.waitForResponse('**/retry');
    await click(teacher.getByRole('dialog'), 'Try again');
    await retryResponse;

    await until((now) => now.canRetry);
    assert.equal((await run('test ! -e /root/first')).status, 0);
});

test('a student gets no more sessions by cloning, and saves no template', async () => {
    await click(student, 'More for this session');
    assert.equal(await student.getByText('Save as a template').count(), 0);
    browser.expects(/429/);
    await student.getByRole('menuitem', { name: /^Clone/ }).click();
    await click(student.locator('.toast', { hasText: 'You cannot have more sessions' }), 'Dismiss');
});

test('an application loads its files and opens a websocket, and gets neither key nor pass', async () => {
    await browser.ask('PUT', api + '/machines/node1/files?path=/root/application.js', APPLICATION);
    await run('setsid node /root/application.js >/dev/null 2>&1 </dev/null & timeout 50 sh -c "until curl -s 127.0.0.1:8000; do sleep 0.1; done"');
    const opened = student.context().waitForEvent('page');
    await student.getByRole('link', { name: 'Your application' }).click();
    const application = await opened;

    await application.getByText('/live').waitFor();
    const address = 'http://127.0.0.1:18850/deep?a=1';
    assert.equal(await application.locator('body').innerText(), `["/deep?a=1",null,null]["/own.js","own=1","${address}"]["/live","own=1",null]`);
    assert.equal(await application.evaluate('document.cookie + document.referrer'), 'own=1');
    assert.equal((await fetch(address)).status, 403);
    await application.close();
});

test('the table and its export have the last check', async () => {
    // Other work takes the place of the failure.
    await browser.ask('POST', api + '/start');
    await until((now) => now.state === 'ready');
    await click(student, 'Check');
    await teacher.getByRole('row', { name: /not yet.*2 of 3 replicas run/ }).waitFor();
    await hasNoBarriers(teacher, 'class');

    const saved = teacher.waitForEvent('download');
    await click(teacher, 'Export CSV');

    const [, line] = (await readFile(await (await saved).path(), 'utf8')).split('\r\n');
    assert.match(line, /^"'=Ana Núñez","'=Ana Núñez","[\d :-]+","Exam",1,0,1,"Step 1: not yet","2 of 3 replicas run","[\d :-]+"$/);
});

test('the teacher extends a session, and ends it', async () => {
    const { endsAt } = await browser.ask('GET', api);
    await click(teacher, `Extend the session of ${NAME}`);
    await until((now) => Date.parse(now.endsAt) > Date.parse(endsAt));

    browser.expects(new RegExp(`404.*${api}|${api}.*404`));
    await click(teacher, `End the session of ${NAME}`);
    await click(teacher.getByRole('dialog'), 'End');

    await student.getByRole('link', { name: 'Start a new session' }).waitFor();
    await teacher.getByText('Nobody has a session yet').waitFor();
    await teacher.getByRole('link', { name: 'All sessions' }).click();
    await teacher.getByRole('heading', { name: 'Start a session' }).waitFor();
});
