// Tracks the age of the displayed cluster state. The server reports the age each second; without reports, the age keeps growing.

/** The greatest age that counts as live. Normally the state is at most two seconds old. */
const LIVE_MS = 3000;
const SLOW_ANSWER_MS = 1000;
/** The age at which the state is stale, on top of two response times, which slow responses alone would explain. */
const STALE_MS = 6000;

/** @typedef {{ age: number | null, took: number, clock: number }} Fresh the message `fresh` of docs/reference/play-api.md */

/** Creates a tracker of the cluster state's age. Times are milliseconds of a monotonic clock, such as `performance.now()`. */
export function openAge() {
    let trueAt = NaN;
    let took = 0;
    /**
     * The smallest observed difference between the local and the server's clock. A message with a greater difference was delayed.
     */
    let offset = Infinity;
    return {
        /**
         * Records the server's report of the state's age.
         *
         * @param {Fresh} fresh
         * @param {number} now
         */
        hear(fresh, now) {
            // The offset may grow a little, because two clocks drift apart.
            offset = Math.min(offset + 1, now - fresh.clock);
            trueAt = fresh.age === null ? NaN : fresh.clock + offset - fresh.age;
            took = fresh.took;
        },
        /** Resets the clock offset, because a new connection may reach a server with another clock. */
        reconnect: () => void (offset = Infinity),
        /** Returns the state's age, or NaN if there has never been a valid state. @param {number} now */
        age: (now) => now - trueAt,
        /** @param {number} now @returns {Freshness['state']} */
        state(now) {
            const age = now - trueAt;
            if (age <= LIVE_MS && took <= SLOW_ANSWER_MS) return 'live';
            return age <= STALE_MS + 2 * took ? 'slow' : 'stale';
        },
    };
}
