// What happens in a session or a cluster, as signals that are always the newest.
import { batch, signal } from '@preact/signals';
import { openAge } from './freshness.js';
import { ask, connect, Refusal } from './server.js';

const KINDS = /** @type {const} */ (['nodes', 'services', 'tasks', 'networks']);
const MOST_STEPS = 2000;
const MOST_EVENTS = 500;
/** The server speaks each second. After the first time it counts as silent, after the second the page connects anew. */
const SILENT_MS = 3000;
const QUIET_MS = 15_000;
const JUDGE_MS = 500;

/** @typedef {ReturnType<typeof openLive>} Live */

/**
 * A picture with changes in it. The one given stays as it is, and so does every map in which nothing changed.
 *
 * @param {Picture} before
 * @param {Changes[]} steps
 * @returns {Picture}
 */
export function applied(before, ...steps) {
    const after = { ...before };
    for (const changes of steps) {
        after.at = changes.at;
        if (changes.reachable !== undefined) after.reachable = changes.reachable;
        if (changes.message !== undefined) after.message = changes.message;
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

/** The picture after the first steps of a history. @param {Changes[]} history @param {number} count */
export const pictureAfter = (history, count) => applied(whole(history[0]), ...history.slice(1, count));

/** @param {Changes} message @returns {Picture} */
function whole(message) {
    const none = { nodes: new Map(), services: new Map(), tasks: new Map(), networks: new Map() };
    return applied({ ...none, at: '', reachable: true, message: '' }, message);
}

/** A history that is too long begins later. @param {Changes[]} history @returns {Changes[]} */
function shortened(history) {
    if (history.length < MOST_STEPS) return history;
    const first = pictureAfter(history, MOST_STEPS / 4);
    const lists = Object.fromEntries(KINDS.map((kind) => [kind, [...first[kind].values()]]));
    return [{ at: first.at, reachable: first.reachable, message: first.message, ...lists }, ...history.slice(MOST_STEPS / 4)];
}

/**
 * @param {string} scope what to watch: `/api/sessions/KEY` or `/api/cluster`
 */
export function openLive(scope) {
    /** @type {import('@preact/signals').Signal<Session | null>} */
    const session = signal(null);
    /** @type {import('@preact/signals').Signal<Stats>} */
    const stats = signal({});
    /** @type {import('@preact/signals').Signal<Picture | null>} */
    const picture = signal(null);
    /** Oldest first. @type {import('@preact/signals').Signal<ClusterEvent[]>} */
    const events = signal([]);
    /** The last minutes: a whole picture, then the changes up to `picture`. @type {import('@preact/signals').Signal<Changes[]>} */
    const history = signal([]);
    /** What the teacher said last to all. @type {import('@preact/signals').Signal<string>} */
    const message = signal('');
    const ended = signal(false);
    /** The server does not know the link's token. */
    const refused = signal(false);

    const freshness = signal(/** @type {Freshness} */ ({ state: 'stale', since: '', isCutOff: false }));
    const age = openAge();
    let heardAt = performance.now();

    /** The signal stays as it is while the picture is live, so that nothing is drawn again. */
    function judge() {
        const now = performance.now();
        const isCutOff = !connection.connected.peek() || now - heardAt > SILENT_MS;
        const state = isCutOff || !picture.peek()?.reachable ? 'stale' : age.state(now);
        const time = state === 'live' ? NaN : Date.now() - age.age(now);
        const before = freshness.peek();
        const isSame = time ? Math.abs(time - Date.parse(before.since)) < JUDGE_MS : !before.since;
        if (isSame && before.state === state && before.isCutOff === isCutOff) return;
        freshness.value = { state, since: time ? new Date(time).toISOString() : '', isCutOff };
    }

    /** @param {any} serverMessage */
    function hear(serverMessage) {
        heardAt = performance.now();
        if (serverMessage.session) session.value = serverMessage.session;
        if (serverMessage.stats) stats.value = serverMessage.stats;
        if (serverMessage.history) {
            history.value = serverMessage.history.pictures;
            events.value = serverMessage.history.events;
        }
        if (serverMessage.fresh) age.hear(serverMessage.fresh, performance.now());
        if (serverMessage.picture) {
            picture.value = whole(serverMessage.picture);
            history.value = [serverMessage.picture];
        }
        if (serverMessage.changes && picture.value) {
            picture.value = applied(picture.value, serverMessage.changes);
            history.value = [...shortened(history.value), serverMessage.changes];
        }
        if (serverMessage.event) events.value = [...events.value.slice(1 - MOST_EVENTS), serverMessage.event];
        if (serverMessage.message) message.value = serverMessage.message;
        if (serverMessage.ended) end();
        judge();
    }

    function end() {
        ended.value = true;
        close();
    }

    function close() {
        clearInterval(judging);
        connection.close();
        judge();
    }

    /** The browser does not tell why a websocket was refused. */
    async function lookWhy() {
        try {
            await ask('GET', scope);
        } catch (refusal) {
            if (refusal instanceof Refusal && refusal.status === 404) end();
            if (refusal instanceof Refusal && refusal.status === 401) refused.value = true;
        }
    }

    const connection = connect(scope + '/live', (message) => batch(() => hear(message)), { quietMs: QUIET_MS, onOpen: age.reconnect, onFailed: lookWhy });
    const judging = setInterval(judge, JUDGE_MS);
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
