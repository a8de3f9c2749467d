// What the overview calls a trouble.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { isCritical, createTroublePredicate, troublesOf } from '../src/dashboard/troubles.js';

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

test("the leader says which services are in trouble, unless it is Docker's", () => {
    const services = /** @type {ClusterService[]} */ ([{ id: 'overloaded', condition: 'healthy' }, { id: 'dependent', condition: 'waiting' }]);
    assert.deepEqual(services.map(createTroublePredicate({ lists: true, problems: [{ type: 'service', object: 'overloaded' }] })), [true, false]);
    assert.deepEqual(services.map(createTroublePredicate({ lists: false, problems: [] })), [false, true]);
});

test('a service with healthy tasks is in trouble when its route fails', () => {
    const services = /** @type {ClusterService[]} */ (['all', 'some', 'none'].map((id) => ({ id, condition: 'healthy' })));
    const list = { lists: true, problems: [{ type: 'route', object: 'all', severity: 'critical' }, { type: 'route', object: 'some', severity: 'warning' }] };
    assert.deepEqual(services.map(createTroublePredicate(list)), [true, true, false]);
    assert.deepEqual(services.map((service) => isCritical(list, service)), [true, false, false]);
});
