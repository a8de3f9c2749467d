// When the page calls its picture live; no browser is needed.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { openAge } from '../src/freshness.js';

test('a picture ages when the server falls silent, and is live again with its next word', () => {
    const age = openAge();
    assert.equal(age.state(0), 'stale');
    age.hear({ age: 10, took: 10, clock: 500_000 }, 0);
    assert.deepEqual([1000, 4000, 7000].map(age.state), ['live', 'slow', 'stale']);
    age.hear({ age: 10, took: 10, clock: 508_000 }, 8000);
    assert.equal(age.state(8000), 'live');
});

test('slow answers are slow, and not stale between them', () => {
    const age = openAge();
    age.hear({ age: 12_000, took: 12_000, clock: 0 }, 0);
    assert.deepEqual([0, 12_000, 19_000].map(age.state), ['slow', 'slow', 'stale']);
});

test('a message that was held up on its way does not make the picture new', () => {
    const age = openAge();
    age.hear({ age: 10, took: 10, clock: 0 }, 0);
    age.hear({ age: 10, took: 10, clock: 1000 }, 9000);
    assert.equal(age.state(9000), 'stale');
});
