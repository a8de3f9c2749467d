// What the page says of reasons and errors, without a browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';

Object.assign(globalThis, { localStorage: { getItem: () => 'en' }, sessionStorage: { getItem: () => '' }, document: { documentElement: {} }, location: new URL('http://panal/'), addEventListener() {}, setInterval() {} });
const { language } = await import('../src/words.js');
const { askOnce, Refusal } = await import('../src/server.js');
const { eventText, reasonOf } = await import('../src/picture/reasons.js');
const { describeFailure } = await import('../src/parts/refusals.js');
const { conditionOf } = await import('../src/picture/states.js');

test("Docker's terse sentences become plain ones", () => {
    language.value = 'en';
    assert.equal(reasonOf({ Kind: 'EXIT', Values: [{ Text: '3' }] }), 'exited with status 3');
    assert.equal(reasonOf(undefined), '');
});

test("a kind with values becomes a sentence in the reader's language", () => {
    const failure = { Kind: 'BECAUSE', Values: [{ Kind: 'A_TASK_FAILED' }, { Kind: 'QUOTATION', Text: 'costs $1' }] };
    const reason = { Kind: 'OF_SERVICE', Values: [{ Text: 'web' }, failure] };
    language.value = 'en';
    assert.equal(reasonOf(reason), 'service web: a task has failed: “costs $1”');
    language.value = 'es';
    assert.equal(reasonOf(reason), 'servicio web: una tarea ha fallado: «costs $1»');
});

test("the error of a failed task's event is translated too", () => {
    language.value = 'es';
    const text = { en: '', es: 'web.1 ha fallado en node1' };
    const reason = { Kind: 'EXIT', Values: [{ Text: '1' }] };
    assert.equal(eventText({ at: '', kind: 'task', subject: 'web', text, reason }), 'web.1 ha fallado en node1: terminó con el código 1');
});

test('an error shows no key', () => {
    const key = 'a-B_'.repeat(6).slice(2);
    const message = `no route for POST /api/sessions/${key}/machines?token=${key}, or SWMTKN-1-${key}-${key}`;
    assert.equal(new Refusal(404, message).message, 'no route for POST /api/sessions/…/machines?token=…, or SWMTKN-…');
});

test("an error has none of swarmkit's prefixes", () => {
    const message = 'service web: rpc error: code = InvalidArgument desc = rpc error: code = Unknown desc = port 80 is in use';
    assert.equal(new Refusal(400, message).message, 'service web: port 80 is in use');
});

test('a reason shows the words of JSON, also if that is cut off', () => {
    const quoted = (/** @type {string} */ Text) => reasonOf({ Kind: 'QUOTATION', Text });
    assert.match(quoted('{"errors":[{"code":"DENIED","message":"access denied"}]}'), /^.access denied.$/);
    assert.match(quoted('{"level":"warn","msg":"retrying","error":"deadline exc'), /^.retrying: deadline exc.$/);
    assert.match(quoted('{"health":false}'), /^.health false.$/);
    assert.match(quoted('{"status":"DOWN","components":{"db":{"status":"DOWN"}}}'), /^.status DOWN, db status DOWN.$/);
});

test('tasks that never had a container are no crash loop', () => {
    language.value = 'en';
    const marks = [3, null].map((exit) => conditionOf(/** @type {ClusterService} */ ({ condition: 'crashing', failures: { task: 'last', exit } }))[1]);
    assert.deepEqual(marks, ['crash loop', 'cannot start']);
});

test("an engine's refusal is said by its kind, which the server is asked for once", async (context) => {
    const kind = { Kind: 'RPC_ERROR', Values: [{ Text: 'Unknown' }, { Kind: 'USER_NOT_FOUND', Values: [{ Text: 'ana' }] }] };
    const respond = async (/** @type {string} */ path) => (path === '/api/cluster/reason' ? Response.json(kind) : Response.json({ message: 'user ana not found' }, { status: 404 }));
    const { mock } = context.mock.method(globalThis, 'fetch', respond);
    const describeRefusal = () => askOnce('GET', '/api/cluster/engine/panal/users/ana').catch(describeFailure);
    language.value = 'en';
    assert.equal(await describeRefusal(), 'The user ana no longer exists.');
    language.value = 'es';
    assert.equal(await describeRefusal(), 'El usuario ana ya no existe.');
    assert.equal(mock.callCount(), 3);
});
