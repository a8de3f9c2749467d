// The picture's arithmetic, without a browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cut, sharedStarts } from '../src/picture/names.js';
import { keysAfter, sceneOf, tagOf } from '../src/picture/scene.js';

/** @param {string} id @param {number} slot @param {string} node @returns {ClusterTask} */
const task = (id, slot, node) => ({
    id, slot, node, service: 'web', state: 'running', wanted: 'running', image: 'nginx:1', health: '', since: '', message: '', error: '', exit: null, createdAt: '', stranded: false,
});

/** @param {ClusterTask[]} tasks @param {number} machines @returns {Picture} */
function picture(tasks, machines) {
    const nodes = Array.from({ length: machines }, (_, at) => /** @type {ClusterNode} */ ({ id: 'n' + at, name: 'worker' + at, role: 'worker' }));
    return {
        at: '', reachable: true, message: '', services: new Map(), networks: new Map(),
        nodes: new Map(nodes.map((node) => [node.id, node])),
        tasks: new Map(tasks.map((task) => [task.id, task])),
    };
}

test('a task that follows another takes over its box', () => {
    const first = keysAfter(new Map(), [task('a', 1, 'n1'), task('b', 2, 'n1')]);
    const next = keysAfter(first, [task('a', 1, 'n1'), task('c', 2, 'n2')]);
    assert.equal(next.get('c')?.key, 'b');
    // While both run, as in an update that starts the new one first, each has its own.
    assert.equal(keysAfter(first, [task('a', 1, 'n1'), task('b', 2, 'n1'), task('c', 2, 'n2')]).get('c')?.key, 'c');
});

test('every box lies in its machine, and none on another', () => {
    for (const machines of [1, 3, 6, 50]) {
        const tasks = Array.from({ length: machines * 10 }, (_, at) => task('t' + at, at + 1, 'n' + (at % machines)));
        for (const width of [300, 800, 1600]) {
            const scene = sceneOf(picture(tasks, machines), new Map(), width, 700);
            const columns = new Map(scene.columns.map((column) => [column.node.id, column]));
            const places = new Set(scene.boxes.map((box) => box.x + ' ' + box.y));
            assert.equal(places.size, tasks.length);
            for (const box of scene.boxes) {
                const column = columns.get(box.task.node);
                assert.ok(column && box.x >= column.x && box.x + box.width <= column.x + column.width + 0.01, `${machines} machines, ${width} px`);
                assert.ok(box.y >= column.y && box.y + box.height <= column.y + column.height);
            }
        }
    }
});

test('names are cut where they are equal', () => {
    /** @param {string[]} names @param {string} [end] */
    function inTen(names, end) {
        const shared = sharedStarts(names);
        return names.map((name) => cut(name, (text) => text.length <= 10, { shared: shared.get(name), end }));
    }
    assert.deepEqual(inTen(['nginx_server'], '.10'), ['nginx_s…10']);
    assert.deepEqual(inTen(['swarm-worker-1', 'swarm-worker-2', 'registry-of-all', 'web']), ['swarm-wo…1', 'swarm-wo…2', 'registry-…', 'web']);
    assert.deepEqual(inTen(['company-site-front', 'company-site-back']), ['comp…front', 'compa…back']);
    assert.deepEqual(inTen(['company-site-frontend-of-all', 'company-site-backend-of-all']), ['…frontend…', '…backend-…']);
});

test("a node's tasks are grouped by stack, and have a tag only while versions differ", () => {
    const services = [['b_web', 'b'], ['alone', ''], ['a_web', 'a']].map(([name, stack]) => /** @type {ClusterService} */ ({ id: name, name, stack, image: 'nginx:1' }));
    const tasks = services.map(({ id }) => ({ ...task(id, 1, 'n0'), service: id }));
    tasks.push({ ...tasks[0], id: 'old', slot: 2, image: 'nginx:0' });
    const scene = sceneOf({ ...picture(tasks, 1), services: new Map(services.map((service) => [service.id, service])) }, new Map(), 800, 700);
    assert.deepEqual(scene.captions.map((caption) => caption.stack), ['a', 'b', '']);
    assert.deepEqual(scene.boxes.map((box) => [box.stack, box.short, box.tag].join()), ['a,web,', 'b,web,1', 'b,web,0', ',alone,']);
});

test('an image is known by its tag', () => {
    assert.deepEqual(['nginx', 'nginx:1.27', 'registry:5000/web', 'registry:5000/web:2'].map(tagOf), ['latest', '1.27', 'latest', '2']);
});
