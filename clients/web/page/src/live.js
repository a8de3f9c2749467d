// Exposes the live state of a session or cluster as signals, which a WebSocket updates. A `Picture` is a snapshot of the nodes,
// services, tasks and networks.
import { batch, signal } from '@preact/signals';
import { openAge } from './freshness.js';
import { ask, connect, isServed, Refusal } from './server.js';

const KINDS = /** @type {const} */ (['nodes', 'services', 'tasks', 'networks']);
const MOST_STEPS = 2000;
const MOST_EVENTS = 500;
/**
 * The server sends a message each second. After `SILENT_MS` without a message the data is stale; after `QUIET_MS` the page
 * reconnects.
 */
const SILENT_MS = 3000;
const QUIET_MS = 15_000;
const JUDGE_MS = 500;

/** @typedef {ReturnType<typeof openLive>} Live */

/**
 * Returns a copy of a snapshot with changes applied. Maps without changes are shared with the original, which is not modified.
 *
 * @param {Picture} before
 * @param {Changes[]} steps
 * @returns {Picture}
 */
export function applyChanges(before, ...steps) {
    const after = { ...before };
    for (const changes of steps) {
        after.at = changes.at;
        if (changes.reachable !== undefined) after.reachable = changes.reachable;
        if (changes.message !== undefined) Object.assign(after, { message: changes.message, messageReason: changes.messageReason });
        for (const kind of KINDS) {
            const gone = changes.gone?.[kind] ?? [];
            const fresh = changes[kind] ?? [];
            if (!gone.length && !fresh.length) continue;
            const things = /** @type {Map<string, any>} */ (after[kind] === before[kind] ? new Map(/** @type {any} */ (before[kind])) : after[kind]);
            for (const id of gone) things.delete(id);
            for (const thing of fresh) things.set(thing.id, thing);
            after[kind] = /** @type {any} */ (things);
        }
    }
    return after;
}

/**
 * Rebuilds the snapshot after the first `count` entries of a history.
 *
 * @param {Changes[]} history
 * @param {number} count
 */
export const pictureAfter = (history, count) => applyChanges(toPicture(history[0]), ...history.slice(1, count));

/**
 * Builds a snapshot from a message that contains the complete state.
 *
 * @param {Changes} message
 * @returns {Picture}
 */
function toPicture(message) {
    const none = { nodes: new Map(), services: new Map(), tasks: new Map(), networks: new Map() };
    return applyChanges({ ...none, at: '', reachable: true, message: '' }, message);
}

/**
 * Merges the oldest quarter of a history into one entry, once the history has `MOST_STEPS` entries.
 *
 * @param {Changes[]} history
 * @returns {Changes[]}
 */
function compactHistory(history) {
    if (history.length < MOST_STEPS) return history;
    const first = pictureAfter(history, MOST_STEPS / 4);
    const lists = Object.fromEntries(KINDS.map((kind) => [kind, [...first[kind].values()]]));
    return [{ at: first.at, reachable: first.reachable, message: first.message, messageReason: first.messageReason, ...lists }, ...history.slice(MOST_STEPS / 4)];
}

/**
 * Subscribes to a session or cluster, and returns signals that stay up to date until `close` is called.
 *
 * @param {string} scope what to watch: `/api/sessions/KEY` or `/api/cluster`
 */
export function openLive(scope) {
    /** @type {import('@preact/signals').Signal<Session | null>} */
    const session = signal(null);
    /** @type {import('@preact/signals').Signal<Stats>} */
    const stats = signal({});
    /** @type {import('@preact/signals').Signal<Picture | null>} */
    const picture = signal(null);
    /** The recent events, oldest first. @type {import('@preact/signals').Signal<ClusterEvent[]>} */
    const events = signal([]);
    /**
     * The history of the last minutes: a complete snapshot, then the changes up to `picture`.
     *
     * @type {import('@preact/signals').Signal<Changes[]>}
     */
    const history = signal([]);
    /** The teacher's latest message to the class. @type {import('@preact/signals').Signal<string>} */
    const message = signal('');
    const ended = signal(false);
    /** Whether the server has rejected the access token. */
    const refused = signal(false);

    const freshness = signal(/** @type {Freshness} */ ({ state: 'stale', since: '', isCutOff: false }));
    const age = openAge();
    let heardAt = performance.now();

    /** Recomputes `freshness`. The signal is not written while the data stays live, to avoid rendering again. */
    function updateFreshness() {
        const now = performance.now();
        const isCutOff = !connection.connected.peek() || now - heardAt > SILENT_MS;
        // If the address has moved to another manager, that manager resets the connection when it receives anything.
        if (isCutOff) connection.send('');
        const state = isCutOff || !picture.peek()?.reachable ? 'stale' : age.state(now);
        const time = state === 'live' ? NaN : Date.now() - age.age(now);
        const before = freshness.peek();
        const isSame = time ? Math.abs(time - Date.parse(before.since)) < JUDGE_MS : !before.since;
        if (isSame && before.state === state && before.isCutOff === isCutOff) return;
        freshness.value = { state, since: time ? new Date(time).toISOString() : '', isCutOff };
    }

    /** Applies a WebSocket message to the signals. @param {any} serverMessage */
    function onMessage(serverMessage) {
        heardAt = performance.now();
        if (serverMessage.session) session.value = serverMessage.session;
        if (serverMessage.stats) stats.value = serverMessage.stats;
        if (serverMessage.history) {
            history.value = serverMessage.history.pictures;
            events.value = serverMessage.history.events;
        }
        if (serverMessage.fresh) age.hear(serverMessage.fresh, performance.now());
        if (serverMessage.picture) {
            picture.value = toPicture(serverMessage.picture);
            history.value = [serverMessage.picture];
        }
        if (serverMessage.changes && picture.value) {
            picture.value = applyChanges(picture.value, serverMessage.changes);
            history.value = [...compactHistory(history.value), serverMessage.changes];
        }
        if (serverMessage.event) events.value = [...events.value.slice(1 - MOST_EVENTS), serverMessage.event];
        if (serverMessage.message) message.value = serverMessage.message;
        if (serverMessage.ended) end();
        updateFreshness();
    }

    function end() {
        ended.value = true;
        close();
    }

    function close() {
        clearInterval(judging);
        connection.close();
        updateFreshness();
    }

    /** Detects an ended session or a rejected token by a GET, because the browser hides why a WebSocket was refused. */
    async function diagnoseConnectionFailure() {
        try {
            await ask('GET', scope);
        } catch (refusal) {
            if (refusal instanceof Refusal && refusal.status === 404 && !isServed) end();
            if (refusal instanceof Refusal && refusal.status === 401 && !isServed) refused.value = true;
        }
    }

    const connection = connect(scope + '/live', (message) => batch(() => onMessage(message)), { quietMs: QUIET_MS, onOpen: age.reconnect, onFailed: diagnoseConnectionFailure });
    const judging = setInterval(updateFreshness, JUDGE_MS);
    return {
        scope,
        session,
        stats,
        picture,
        freshness,
        events,
        history,
        message,
        ended,
        refused,
        connected: connection.connected,
        close,
    };
}
