// Reads logs from the server, either once or continuously with reconnects.
import { describeFailure } from '../parts/refusals.js';
import { authorization, readRefusal } from '../server.js';
import { openLines, stamp } from './lines.js';

/** Limit the number and the length of the viewer's lines. Neither limit applies to a download. */
export const MOST_LINES = 5000;
const LONGEST = 4000;

/** The number of lines requested for each task when the user has selected no range. */
export const FIRST_LINES = 300;

/** The read timeout. The server sends a heartbeat every five seconds. */
const SILENCE_MS = 20_000;
const RETRY_MISSING_MS = 20_000;

/** The overlap when reading resumes. A node's clock may be behind the server's, and lines may arrive late. */
const MARGIN_MS = 600_000;

/** @typedef {import('./lines.js').Line} Line */
/** @typedef {{ scope: string, sources: string, since?: number, until?: number, search?: string }} Wanted `sources`: such as `service=a&service=b` */

/** @param {number} milliseconds */
const sleep = (milliseconds) => new Promise((wake) => setTimeout(wake, milliseconds));

/**
 * Sends one log request, and passes each message to `take`. Throws if the response breaks off before the final message.
 *
 * @param {Wanted} wanted
 * @param {string} more parameters
 * @param {AbortSignal} signal
 * @param {(message: any) => boolean | void} take true stops the reading
 */
export async function readOnce({ scope, sources, since, until }, more, signal, take) {
    const stop = new AbortController();
    const watch = () => setTimeout(() => stop.abort(), SILENCE_MS);
    // Docker's API has no `until` for services.
    const last = until ? stamp(until) : '9';
    let silence = watch();
    try {
        const path = `${scope}/logs?${sources}&since=${Math.max(0, Math.floor((since ?? 0) / 1000))}${more}`;
        const response = await fetch(path, { signal: AbortSignal.any([signal, stop.signal]), headers: authorization() });
        if (!response.ok || !response.body) throw new Error(describeFailure(await readRefusal(response)));
        const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
        let rest = '';
        let restedAt = performance.now();
        for (let part = await reader.read(); !part.done; part = await reader.read()) {
            clearTimeout(silence);
            silence = watch();
            const texts = (rest + part.value).split('\n');
            rest = texts.pop() ?? '';
            for (const message of texts.map((text) => JSON.parse(text))) {
                if (message.broken) throw new Error(message.broken);
                if (message.end || (!(message.time >= last) && take(message))) return;
            }
            // Yield during a flood of lines, so that the page stays responsive.
            if (performance.now() - restedAt > 30 && !document.hidden) restedAt = await sleep(10).then(() => performance.now());
        }
        throw new Error('');
    } catch (failure) {
        // Drop the browser's message for a lost connection, which does not help the user.
        throw failure instanceof Error && failure.name === 'Error' ? failure : new Error('');
    } finally {
        clearTimeout(silence);
        stop.abort();
    }
}

/**
 * @typedef {object} Standing
 * @property {'loading' | 'live' | 'whole' | 'broken'} state
 * @property {string} why it is broken; may be empty
 * @property {string[]} missing why some lines cannot be read
 */

/**
 * Follows logs until the range ends or the signal aborts. After a disconnect, requests as many lines as the viewer keeps, and
 * skips duplicates.
 *
 * @param {() => Wanted} desired called again for each connection
 * @param {{ line: (line: Line | null) => void, standing: (standing: Standing) => void }} tell `line`: null if a line has grown or
 *   was a duplicate
 * @param {AbortSignal} signal
 */
export function follow(desired, tell, signal) {
    const lines = openLines(LONGEST);
    let connection = new AbortController();
    let isFirst = true;
    let waitMs = 500;
    /** The time up to which all lines of these sources have arrived. */
    let settled = { sources: '', until: 0 };
    /** @type {string[]} */
    let missing = [];

    /** @returns {Promise<boolean>} whether the range is over */
    async function readFurther() {
        const request = desired();
        const isOver = Boolean(request.until && request.until <= Date.now());
        // The engine counts a tail from the log's end, not from that of the range.
        const tail = request.until || request.search ? 'all' : isFirst && !request.since ? FIRST_LINES : MOST_LINES;
        const since = Math.max(request.since ?? 0, settled.sources === request.sources ? settled.until : 0);
        const startedAt = Date.now();
        const found = new Set();
        let beats = 0;
        lines.rewind();
        await readOnce({ ...request, since }, `&tail=${tail}&follow=${isOver ? 0 : 1}`, AbortSignal.any([signal, connection.signal]), (message) => {
            if (message.from) {
                isFirst = false;
                return tell.line(lines.take(message));
            }
            if (!message.alive) found.add(message.missing);
            else if (++beats > 1) waitMs = 500;
            // Keep the previous warnings until the second heartbeat: the same gaps may be reported again.
            if (found.size || beats > 1) missing = [...found].slice(0, 5);
            if (beats > 2 && !found.size) settled = { sources: request.sources, until: message.alive - MARGIN_MS };
            tell.standing({ state: isOver ? 'loading' : 'live', why: '', missing });
            return !isOver && found.size > 0 && Date.now() - startedAt > RETRY_MISSING_MS;
        });
        missing = [...found].slice(0, 5);
        tell.standing({ state: isOver ? 'whole' : 'live', why: '', missing });
        return isOver;
    }

    async function run() {
        while (!signal.aborted) {
            connection = new AbortController();
            try {
                if (await readFurther()) return;
                await sleep(3000);
            } catch (failure) {
                if (!signal.aborted && !connection.signal.aborted) {
                    tell.standing({ state: 'broken', why: /** @type {Error} */ (failure).message, missing });
                    await sleep(waitMs);
                    waitMs = Math.min(5000, waitMs * 2);
                }
            }
            while (document.hidden && !signal.aborted) await sleep(300);
        }
    }

    // All tabs share the browser's six connections to the server, so a hidden tab disconnects.
    document.addEventListener('visibilitychange', () => document.hidden && connection.abort(), { signal });
    run();
    return { reconnect: () => connection.abort() };
}
