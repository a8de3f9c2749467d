// Downloads a time range of logs as a file.
import { save } from '../parts/save.js';
import { say } from '../words.js';
import { plain } from './escapes.js';
import { byTime, openLines } from './lines.js';
import { readOnce } from './reading.js';

/** Limits a download, which is assembled in the browser's memory. Each line adds an overhead of `BYTES_OF_A_LINE`. */
const MOST_BYTES = 200e6;
const BYTES_OF_A_LINE = 200;

/**
 * Fetches the requested logs, sorts the lines by time, and saves the file without escape sequences.
 *
 * @param {import('./reading.js').Wanted} desired
 * @param {string} name
 * @param {{ whose: (from: import('./lines.js').Origin) => string, explainGap: (reason: string) => string }} wording
 * @param {AbortSignal} signal
 * @returns {Promise<string>} why the file is incomplete, which its name and first line say too; empty if it is complete
 */
export async function download(desired, name, { whose, explainGap }, signal) {
    const joining = openLines(Infinity);
    /** @type {import('./lines.js').Line[]} */
    const lines = [];
    const gaps = new Set();
    let bytes = 0;
    await readOnce(desired, '', signal, (message) => {
        if (!message.from) return void (message.alive || gaps.add(explainGap(message.missing)));
        const line = joining.take(message);
        if (line) lines.push(line);
        bytes += message.text.length + BYTES_OF_A_LINE;
        if (bytes > MOST_BYTES) gaps.add(say('logs.tooLarge'));
        return bytes > MOST_BYTES;
    }).catch((failure) => gaps.add(failure.message || say('parts.unreachable')));
    if (signal.aborted) return '';

    const why = [...gaps].join('; ');
    const parts = [new Blob([why && say('logs.incomplete', { why }) + '\n'])];
    lines.sort(byTime);
    for (let at = 0; at < lines.length; at += 10_000) {
        const texts = lines.slice(at, at + 10_000).map((line) => `${line.time} ${whose(line.from)} ${line.isError ? 'stderr' : 'stdout'} | ${plain(line.text)}\n`);
        parts.push(new Blob([texts.join('')]));
        await new Promise((wake) => setTimeout(wake));
    }
    save(new Blob(parts), `${name}${why ? '.incomplete' : ''}.log`);
    return why;
}
