// A hook that fetches data which the live cluster state does not contain.
import { useSignal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import { describeFailure } from '../parts/refusals.js';
import { ask, isServed, Refusal } from '../server.js';
import { say } from '../words.js';

/** The pause before a queued request. A service in a crash loop changes constantly, and the page must not keep a manager busy. */
const PAUSE_MS = 250;
/** The pause before the served dashboard repeats a request that found no manager or no leader. */
const OUTAGE_RETRY_MS = 5000;

/**
 * @template T
 * @typedef {{ value: T | undefined, failure: string, again: () => void }} Answer
 */

/**
 * Fetches a path with GET, and returns the latest response, the error message and a function that refetches.
 *
 * One request is in flight at a time. A slow response is awaited, never dropped for a newer request.
 *
 * @param {string | null} path null disables the request
 * @param {unknown[]} [changes] dependencies whose change triggers a refetch
 * @param {number} [everyMs] the polling delay after each response, while the tab is visible; 0 disables polling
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
            let delayMs = everyMs;
            while (isDue && !isOver) {
                isDue = false;
                try {
                    const value = await ask('GET', path);
                    if (!isOver) last.value = { path, value, failure: '' };
                } catch (refusal) {
                    if (isServed && refusal instanceof Refusal && [0, 502, 503].includes(refusal.status)) delayMs ||= OUTAGE_RETRY_MS;
                    const failure = refusal instanceof Refusal && refusal.status ? describeFailure(refusal) : say('parts.unreachable');
                    if (!isOver) last.value = { path, value: last.peek().path === path ? last.peek().value : undefined, failure };
                }
                if (isDue) await new Promise((wake) => setTimeout(wake, PAUSE_MS));
            }
            isBusy = false;
            if (delayMs && !isOver) next = setTimeout(whenSeen, delayMs);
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
