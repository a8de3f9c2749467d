// What the top of a stack's page says, without a browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { statusOf } from '../src/stacks/status.js';

const CALM = { isKnown: true, isCritical: false, isTroubled: false, isChanging: false, isStopped: false };
const RETURNED = { Verdict: 'succeeded', ReturnsTo: 1, Open: false, Differing: [] };

/** @type {[rule: string, release: object, state: object, expected: string][]} */
const CASES = [
    ['a return with a good verdict is a success', {}, {}, 'good returned'],
    ['stale data is not green', {}, { isKnown: false }, ' unknown'],
    ['a return waits for its verdict', { Verdict: 'deploying', Open: true }, { isTroubled: true }, 'busy returning'],
    ['a good verdict hides no later problem', {}, { isTroubled: true, isCritical: true }, 'bad down'],
    ['a failed verdict needs no listed problem', { Verdict: 'failed', Open: true }, {}, 'bad returnFailed'],
    ['a return that the swarm has undone is no success', { Verdict: 'rolled back' }, { isTroubled: true }, 'warn returnFailed'],
    ['a stack that was repaired by hand is well', { Verdict: 'failed' }, {}, 'good well'],
    ['a stack that was changed since is not at that release', { Differing: ['web'] }, {}, 'good well'],
    ['a stack without tasks is not green', {}, { isStopped: true }, ' stopped'],
];
for (const [rule, release, state, expected] of CASES) test(rule, () => assert.equal(statusOf({ ...RETURNED, ...release }, { ...CALM, ...state }).join(' '), expected));
