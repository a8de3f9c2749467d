// What the page makes of a log, without a browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plain, spansOf } from '../src/logs/escapes.js';
import { openLines, stamp } from '../src/logs/lines.js';

/** @param {string} task @param {number} time @param {string} text */
const piece = (task, time, text) => ({ from: { service: 's', task, node: 'n' }, time: stamp(time), isError: false, text });

test('wherever a log breaks, its repetition neither loses nor doubles a line', () => {
    const log = [piece('a', 5, 'same\n'), piece('a', 5, 'same\n'), piece('b', 1, 'lo'), piece('a', 6, 'next\r\n'), piece('b', 1, 'ng\n'), piece('b', 2, 'last')];
    for (let first = 0; first <= log.length; first++) {
        for (let second = 0; second <= log.length; second++) {
            const lines = openLines(100);
            const taken = [first, second, log.length].flatMap((count) => (lines.rewind(), log.slice(0, count).map(lines.take)));
            assert.deepEqual(taken.flatMap((line) => line?.text ?? []), ['same', 'same', 'long', 'next', 'last']);
        }
    }
});

test('a clock that is set back loses no line', () => {
    const lines = openLines(100);
    assert.deepEqual([piece('a', 9, 'one\n'), piece('a', 3, 'two\n')].map((chunk) => lines.take(chunk)?.text), ['one', 'two']);
});

test('a line of megabytes keeps its beginning and its length', () => {
    const lines = openLines(10);
    const [line] = Array.from({ length: 200 }, () => lines.take(piece('a', 1, 'x'.repeat(16_384))));
    assert.deepEqual([line?.text, line?.cut], ['xxxxxxxxxx', 200 * 16_384 - 10]);
});

test('of all escape sequences, only colours and emphasis have an effect', () => {
    assert.deepEqual(spansOf('\x1b[1;32mok\x1b[0m \x1b[38;5;21mblue\x1b[38;2;250;240;0myellow\x1b[m\x1b[2J\x1b]0;title\x07.'), [
        { text: 'ok', classes: 'bold ink2' },
        { text: ' ', classes: '' },
        { text: 'blue', classes: 'ink4' },
        { text: 'yellow', classes: 'ink3' },
        { text: '.', classes: '' },
    ]);
    assert.equal(plain('\x1b]8;;http://x\x1b\\link\x1b]8;;\x1b\\\x1bc\r\u202e\x00\x1b['), 'link \ufffd\ufffd');
    assert.equal(spansOf('\x1b[31ma\x1b[32mb'.repeat(1000)).length, 65);
});
