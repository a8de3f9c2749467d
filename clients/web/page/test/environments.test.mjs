// Which stacks belong together, and what a field makes of a text, without a browser.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { findFamily } from '../src/environments/family.js';
import { applyTextEdit } from '../src/secrets/content.js';
import { createRandom } from './seeded.mjs';

test("a project's stacks have its name and a common service", () => {
    const services = ['notes_web', 'notes-staging_web', 'notes-pr-10_web', 'notes-pr-7_web', 'notes-mail_smtp', 'notebook_web', 'my-shop-test_web', 'my-shop-live_web', 'my-blog_web'].map((name) => ({ name, stack: name.split('_')[0] }));
    const familyOf = (/** @type {string} */ stack) => findFamily(services, stack, ['notes-pr-7', 'notes-pr-10']).join(' ');
    for (const stack of ['notes', 'notes-staging', 'notes-pr-7']) assert.equal(familyOf(stack), 'notes notes-pr-7 notes-pr-10 notes-staging');
    assert.equal(familyOf('my-shop-test'), 'my-shop-live my-shop-test');
    for (const stack of ['notes-mail', 'notebook', 'unknown']) assert.equal(familyOf(stack), stack);
});

test('a field changes no line ending that the user has not touched', () => {
    const { pick, join } = createRandom();
    for (let round = 0; round < 2000; round++) {
        const lines = Array.from({ length: 1 + pick(5) }, (_, at) => at + join('añ ', 3) + ['\n', '\r\n', '\r'][pick(3)]);
        const normalize = (/** @type {string[]} */ all) => all.join('').replace(/\r\n?/g, '\n');
        assert.equal(applyTextEdit(lines.join(''), normalize(lines)), lines.join(''));
        const at = pick(lines.length);
        const edited = applyTextEdit(lines.join(''), normalize(lines.with(at, 'new\n')));
        assert.ok(['new\n', 'new\r\n'].some((line) => edited === lines.with(at, line).join('')), JSON.stringify([lines, edited]));
    }
});
