// What the overview calls a trouble.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { indexConditions } from '../src/dashboard/conditions.js';
import { troublesOf } from '../src/dashboard/troubles.js';

/** @param {object[]} things */
const byId = (things) => new Map(things.map((/** @type {any} */ thing) => [thing.name, { id: thing.name, ...thing }]));
/** @param {object[]} nodes @param {object[]} [services] */
const found = (nodes, services = []) =>
    troublesOf(/** @type {any} */ ({ nodes: byId(nodes), services: byId(services) })).map((trouble) => (trouble.key === 'quorum' ? trouble.what : trouble.key));
/** @param {string} name @param {object} [more] */
const manager = (name, more) => ({ name, role: 'manager', state: 'ready', availability: 'active', reachability: 'reachable', ...more });
const GONE = { state: 'down', reachability: 'unreachable' };

test('a single manager is no trouble, but the last one that a majority needs is', () => {
    assert.deepEqual(found([manager('a')]), []);
    assert.deepEqual(found([manager('a'), manager('b'), manager('c', GONE)]), ['lastManager', 'c']);
    assert.deepEqual(found([manager('a'), manager('b', GONE), manager('c', GONE)]), ['quorum', 'b', 'c']);
});

test('a drained worker may be switched off, and a drained manager may not', () => {
    const off = { state: 'down', availability: 'drain', reachability: '' };
    const others = ['a', 'b', 'c', 'd'].map((name) => manager(name));
    assert.deepEqual(found([...others, manager('e', off), { name: 'w', role: 'worker', ...off }]), ['e']);
});

test('services come in the order of their urgency', () => {
    const conditions = ['healthy', 'waiting', 'completed', 'failed', 'stopped', 'degraded', 'updating', 'crashing', 'paused'];
    const services = conditions.map((condition) => ({ name: condition, condition }));
    assert.deepEqual(found([manager('a')], services), ['crashing', 'failed', 'paused', 'degraded', 'waiting']);
});

const SERVICES = [{ name: 'shop_web', stack: 'shop', condition: 'healthy' }, { name: 'shop_db', stack: 'shop', condition: 'waiting' }];
const SENT = { lists: true, conditions: [{ Object: { Type: 'service', Name: 'shop_web' }, Level: 'critical' }, { Object: { Type: 'stack', Name: 'shop' }, Level: 'critical' }] };
/** @param {any} response */
function levels(response) {
    const conditions = indexConditions(response, /** @type {ClusterService[]} */ (SERVICES));
    return [conditions('service', 'shop_web'), conditions('service', 'shop_db'), conditions('stack', 'shop')].map(({ level }) => level);
}

test("the leader says how a service is, and the page derives that only for a Docker", () => {
    assert.deepEqual(levels({ value: SENT }), ['critical', 'unknown', 'critical']);
    assert.deepEqual(levels({ value: { lists: false, conditions: [] } }), ['well', 'warning', 'warning']);
});

test('a condition is unknown without a present response', () => {
    assert.deepEqual(levels({}), ['unknown', 'unknown', 'unknown']);
    assert.deepEqual(levels({ value: SENT, failure: 'no leader' }), ['unknown', 'unknown', 'unknown']);
});
