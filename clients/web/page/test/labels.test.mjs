// The line in which a user edits a node's labels.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { applyLabelEdit, formatLabels, hasContestedLabel } from '../src/picture/labels.js';
import { createRandom } from './seeded.mjs';

test('saving changes nothing, an edit changes one thing, and what others have changed stays', () => {
    const { pick, join } = createRandom();
    const generate = () => join('ab,= "\\ñ\n', 4);
    for (let round = 0; round < 2000; round++) {
        const shown = Object.fromEntries(Array.from({ length: pick(4) }, () => [generate() || 'a', generate()]));
        const line = formatLabels(shown);
        assert.deepEqual(applyLabelEdit(shown, shown, line), shown, line);
        assert.deepEqual(applyLabelEdit({ ...shown, theirs: '1' }, shown, line + ', rack = 3'), { ...shown, theirs: '1', rack: '3' }, line);
        assert.deepEqual(applyLabelEdit({ ...shown, theirs: '1' }, shown, ''), { theirs: '1' }, line);
        assert.deepEqual(['1', '3'].map((rack) => hasContestedLabel({ ...shown, theirs: '1', rack }, shown, line + ', rack = 3')), [true, false], line);
    }
});
