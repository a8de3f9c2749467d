// What the page says of reasons and errors, without a browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';

Object.assign(globalThis, { localStorage: { getItem: () => 'en' }, document: { documentElement: {} }, location: new URL('http://panal/'), addEventListener() {}, setInterval() {} });
const { language } = await import('../src/words.js');
const { Refusal } = await import('../src/server.js');
const { eventText, formatReason, reasonOf } = await import('../src/picture/reasons.js');
const { conditionOf } = await import('../src/picture/states.js');

test("a reason is in the reader's language, or else a quotation", () => {
    for (const [message, en, es] of [
        ['', '', ''],
        ['task: non-zero exit (3)', 'exited with status 3', 'terminó con el código 3'],
        [
            'no suitable node (insufficient resources on 2 nodes; 1 node not available for new tasks)',
            'no suitable node (insufficient resources on 2 nodes; 1 node not available for new tasks)',
            'ningún nodo es adecuado (faltan recursos en 2 nodos; 1 nodo no acepta tareas nuevas)',
        ],
        ['no suitable node (the moon is full)', 'no suitable node (“the moon is full”)', 'ningún nodo es adecuado («the moon is full»)'],
        ['No such image: x:1 (costs $1)', 'there is no image x:1: “costs $1”', 'no existe la imagen x:1: «costs $1»'],
        ["task web.1 listens on 80, not on the label's port 81", "task web.1 listens on 80, not on the label's port 81", 'la tarea web.1 escucha en el puerto 80, no en el 81 de la etiqueta'],
        ['disk on fire', '“disk on fire”', '«disk on fire»'],
    ]) {
        language.value = 'en';
        assert.equal(reasonOf(message), en);
        language.value = 'es';
        assert.equal(reasonOf(message), es);
    }
});

test("a kind with values becomes a sentence in the reader's language", () => {
    const failure = { Kind: 'BECAUSE', Values: [{ Kind: 'A_TASK_FAILED' }, { Kind: 'QUOTATION', Text: 'costs $1' }] };
    const reason = { Kind: 'OF_SERVICE', Values: [{ Text: 'web' }, failure] };
    language.value = 'en';
    assert.equal(formatReason(reason), 'service web: a task has failed: “costs $1”');
    language.value = 'es';
    assert.equal(formatReason(reason), 'servicio web: una tarea ha fallado: «costs $1»');
});

test("the error of a failed task's event is translated too", () => {
    language.value = 'es';
    const text = { en: '', es: 'web.1 ha fallado en node1: task: non-zero exit (1)' };
    assert.equal(eventText({ at: '', kind: 'task', subject: 'web', text }), 'web.1 ha fallado en node1: terminó con el código 1');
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
    assert.match(reasonOf('No such image: web ({"errors":[{"code":"DENIED","message":"access denied"}]})'), /web: .access denied.$/);
    assert.match(reasonOf('unhealthy: {"level":"warn","msg":"retrying","error":"deadline exc (dockerexec: unhealthy container)'), /: .retrying: deadline exc.$/);
    assert.match(reasonOf('{"health":false}'), /^.health false.$/);
    assert.match(reasonOf('{"status":"DOWN","components":{"db":{"status":"DOWN"}}}'), /^.status DOWN, db status DOWN.$/);
});

test('tasks that never had a container are no crash loop', () => {
    language.value = 'en';
    const marks = [3, null].map((exit) => conditionOf(/** @type {ClusterService} */ ({ condition: 'crashing', failures: { task: 'last', exit } }))[1]);
    assert.deepEqual(marks, ['crash loop', 'cannot start']);
});
