// The line in which a user edits a node's labels.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { applyLabelEdit, formatLabels } from '../src/picture/labels.js';

test('saving changes nothing, an edit changes one thing, and what others have changed stays', () => {
    let seed = 1;
    const pick = (/** @type {number} */ count) => (seed = (seed * 48271) % 2147483647) % count;
    const generate = () => Array.from({ length: pick(5) }, () => 'ab,= "\\ñ\n'[pick(9)]).join('');
    for (let round = 0; round < 2000; round++) {
        const shown = Object.fromEntries(Array.from({ length: pick(4) }, () => [generate() || 'a', generate()]));
        const line = formatLabels(shown);
        assert.deepEqual(applyLabelEdit(shown, shown, line), shown, line);
        assert.deepEqual(applyLabelEdit({ ...shown, theirs: '1' }, shown, line + ', rack = 3'), { ...shown, theirs: '1', rack: '3' }, line);
        assert.deepEqual(applyLabelEdit({ ...shown, theirs: '1' }, shown, ''), { theirs: '1' }, line);
    }
});
