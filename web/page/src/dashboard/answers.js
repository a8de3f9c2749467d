// Asks the server for what the live picture does not contain.
import { useSignal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import { ask, Refusal } from '../server.js';
import { say } from '../words.js';

/** A service in a crash loop changes all the time; its page must not keep a manager busy. */
const PAUSE_MS = 250;

/**
 * @template T
 * @typedef {{ value: T | undefined, failure: string, again: () => void }} Answer
 */

/**
 * The answer to a GET. One request is under way at a time, and a slow answer is awaited, never dropped for a newer
 * request.
 *
 * @param {string | null} path null asks nothing
 * @param {unknown[]} [changes] it asks again when one of these changes
 * @param {number} [everyMs] and so long after each answer, while the tab is seen
 * @returns {Answer<any>}
 */
export function useAnswer(path, changes = [], everyMs = 0) {
    const last = useSignal({ path, value: /** @type {unknown} */ (undefined), failure: '' });
    const asking = useMemo(() => {
        let isBusy = false;
        let isDue = false;
        let isOver = false;
        /** @type {ReturnType<typeof setTimeout> | undefined} */
        let next;
        async function again() {
            isDue = true;
            if (isBusy || path === null) return;
            isBusy = true;
            clearTimeout(next);
            while (isDue && !isOver) {
                isDue = false;
                try {
                    const value = await ask('GET', path);
                    if (!isOver) last.value = { path, value, failure: '' };
                } catch (refusal) {
                    const failure = refusal instanceof Refusal && refusal.status ? refusal.message : say('parts.unreachable');
                    if (!isOver) last.value = { path, value: last.peek().path === path ? last.peek().value : undefined, failure };
                }
                if (isDue) await new Promise((wake) => setTimeout(wake, PAUSE_MS));
            }
            isBusy = false;
            if (everyMs && !isOver) next = setTimeout(whenSeen, everyMs);
        }
        function whenSeen() {
            if (document.hidden) next = setTimeout(whenSeen, 1000);
            else again();
        }
        function end() {
            isOver = true;
            clearTimeout(next);
        }
        return { again, end };
    }, [path]);
    useEffect(() => asking.end, [asking]);
    useEffect(() => void asking.again(), [asking, ...changes]);
    const { value, failure } = last.value.path === path ? last.value : { value: undefined, failure: '' };
    return { value, failure, again: asking.again };
}
