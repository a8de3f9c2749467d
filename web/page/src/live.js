// What happens in a session or a cluster, as signals that are always the newest.
import { computed, signal } from '@preact/signals';
import { ask, connect, Refusal } from './server.js';

const KINDS = /** @type {const} */ (['nodes', 'services', 'tasks', 'networks']);
const MOST_PICTURES = 2000;
const MOST_EVENTS = 500;
const QUIET_MS = 15_000;

/** @typedef {ReturnType<typeof openLive>} Live */

/**
 * A picture with changes in it. The one given stays as it is, and so does every map in which nothing changed.
 *
 * @param {Picture} before
 * @param {Changes} changes
 * @returns {Picture}
 */
export function applied(before, changes) {
    const after = { ...before, at: changes.at };
    if (changes.reachable !== undefined) after.reachable = changes.reachable;
    if (changes.message !== undefined) after.message = changes.message;
    for (const kind of KINDS) {
        const gone = changes.gone?.[kind] ?? [];
        const fresh = changes[kind] ?? [];
        if (!gone.length && !fresh.length) continue;
        const things = new Map(/** @type {Map<string, any>} */ (before[kind]));
        for (const id of gone) things.delete(id);
        for (const thing of fresh) things.set(thing.id, thing);
        after[kind] = /** @type {any} */ (things);
    }
    return after;
}

/** @param {PictureMessage} message @returns {Picture} */
function whole(message) {
    const none = { nodes: new Map(), services: new Map(), tasks: new Map(), networks: new Map() };
    return applied({ ...none, at: '', reachable: true, message: '' }, message);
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
    /** The pictures of the last minutes, oldest first; the newest is `picture`. @type {import('@preact/signals').Signal<Picture[]>} */
    const history = signal([]);
    /** What the teacher said last to all. @type {import('@preact/signals').Signal<string>} */
    const message = signal('');
    const ended = signal(false);
    /** The server does not know the link's token. */
    const refused = signal(false);

    /** @param {Picture} next */
    function show(next) {
        picture.value = next;
        history.value = [...history.value.slice(1 - MOST_PICTURES), next];
    }

    /** @param {any} said */
    function hear(said) {
        if (said.session) session.value = said.session;
        if (said.stats) stats.value = said.stats;
        if (said.history) {
            /** @type {Picture[]} */
            const pictures = [];
            for (const each of said.history.pictures) {
                const last = pictures.at(-1);
                pictures.push(last ? applied(last, each) : whole(each));
            }
            history.value = pictures;
            events.value = said.history.events;
        }
        if (said.picture) show(whole(said.picture));
        if (said.changes && picture.value) show(applied(picture.value, said.changes));
        if (said.event) events.value = [...events.value.slice(1 - MOST_EVENTS), said.event];
        if (said.message) message.value = said.message;
        if (said.ended) end();
    }

    function end() {
        ended.value = true;
        connection.close();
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

    // A session speaks each second; a cluster that stands still says nothing.
    const isSession = scope.startsWith('/api/sessions/');
    const more = isSession ? { quietMs: QUIET_MS, onFailed: lookWhy } : { onFailed: lookWhy };
    const connection = connect(scope + '/live', hear, more);
    const freshness = computed(() => {
        const isCutOff = !connection.connected.value;
        const isLive = !isCutOff && picture.value?.reachable;
        return /** @type {Freshness} */ ({ state: isLive ? 'live' : 'stale', since: isLive ? '' : (picture.value?.at ?? ''), isCutOff });
    });
    return {
        freshness,
        scope,
        session,
        stats,
        picture,
        events,
        history,
        message,
        ended,
        refused,
        connected: connection.connected,
        close: connection.close,
    };
}
