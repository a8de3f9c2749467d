// How old the picture is. The server tells each second; if it falls silent, the picture ages all the same.

/** A picture is at most two seconds old while all is well. */
const LIVE_MS = 3000;
const SLOW_ANSWER_MS = 1000;
/** Beyond the time of two answers, which is the age that slow answers alone explain. */
const STALE_MS = 6000;

/** @typedef {{ age: number | null, took: number, clock: number }} Fresh the message `fresh` of docs/reference/play-api.md */

/** Times are milliseconds of a clock that is never set, such as `performance.now()`. */
export function openAge() {
    let trueAt = NaN;
    let took = 0;
    /** The least difference between this clock and the server's: a message with a greater one was held up. */
    let offset = Infinity;
    return {
        /** @param {Fresh} fresh @param {number} now */
        hear(fresh, now) {
            // It may grow a little, because two clocks drift apart.
            offset = Math.min(offset + 1, now - fresh.clock);
            trueAt = fresh.age === null ? NaN : fresh.clock + offset - fresh.age;
            took = fresh.took;
        },
        /** Another connection may lead to a server with another clock. */
        reconnect: () => void (offset = Infinity),
        /** NaN if there never was a true picture. @param {number} now */
        age: (now) => now - trueAt,
        /** @param {number} now @returns {Freshness['state']} */
        state(now) {
            const age = now - trueAt;
            if (age <= LIVE_MS && took <= SLOW_ANSWER_MS) return 'live';
            return age <= STALE_MS + 2 * took ? 'slow' : 'stale';
        },
    };
}
