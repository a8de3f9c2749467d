// The charts' geometry, without a browser.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { runsOf, topOf } from '../src/usage/series.js';

test('no line crosses a gap, and zero is no gap', () => {
    assert.deepEqual(runsOf([null, 1, 0, null, 3]), [[[1, 1], [2, 0]], [[4, 3]]]);
});

test('a chart ends at the limit, unless that would flatten or cut the curve', () => {
    assert.equal(topOf(1.5, 4, 0.02, false), 4);
    assert.equal(topOf(1.5, 400, 0.02, false), 2);
    assert.equal(topOf(5, 4, 0.02, false), 6);
    assert.equal(topOf(0, 0, 4096, true), 4096);
});
