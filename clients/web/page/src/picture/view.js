// The map's view state: the displayed time, the kind of view, the search and the selection.
import { computed, signal } from '@preact/signals';
import { pictureAfter } from '../live.js';
import { createStoredSignal } from '../parts/kept.js';

/** @typedef {ReturnType<typeof openView>} View */
/** @typedef {{ kind: 'node' | 'service' | 'task', id: string }} Chosen */

/** The selected view of the map, saved in local storage. */
export const drawing = createStoredSignal('picture.drawing', /** @type {'machines' | 'networks' | 'table'} */ ('machines'));

/**
 * Counts the history entries at or before a time. Returns at least 1.
 *
 * @param {Changes[]} pictures
 * @param {number} time
 */
function stepsUntil(pictures, time) {
    let least = 0;
    let most = pictures.length - 1;
    while (least < most) {
        const middle = (least + most + 1) >> 1;
        if (Date.parse(pictures[middle].at) <= time) least = middle;
        else most = middle - 1;
    }
    return least + 1;
}

/**
 * Creates the map's view state, and derives the snapshot to display from the live data.
 *
 * @param {import('../live.js').Live} live
 */
export function openView(live) {
    /** The displayed time in epoch milliseconds, or null to follow the live state. */
    const time = signal(/** @type {number | null} */ (null));
    const chosen = signal(/** @type {Chosen | null} */ (null));
    const steps = computed(() => (time.value === null || !live.history.value.length ? 0 : stepsUntil(live.history.value, time.value)));
    const picture = computed(() => (steps.value ? pictureAfter(live.history.value, steps.value) : live.picture.value));
    const search = signal('');
    /** The snapshot, reduced to the services whose names match the search, and their tasks. */
    const found = computed(() => {
        const all = picture.value;
        const words = search.value.trim().toLowerCase();
        if (!all || !words) return all;
        const services = new Map([...all.services].filter(([, service]) => service.name.toLowerCase().includes(words)));
        return { ...all, services, tasks: new Map([...all.tasks].filter(([, task]) => services.has(task.service))) };
    });
    /** The id of the selected service, or of the selected task's service. */
    const service = computed(() => {
        const what = chosen.value;
        return what?.kind === 'service' ? what.id : what?.kind === 'task' ? (picture.value?.tasks.get(what.id)?.service ?? '') : '';
    });
    return {
        time,
        chosen,
        picture,
        search,
        found,
        service,
        /**
         * Selects an object, or deselects the object if already selected.
         *
         * @param {Chosen['kind']} kind
         * @param {string} id
         */
        choose(kind, id) {
            const before = chosen.value;
            chosen.value = before?.kind === kind && before.id === id ? null : { kind, id };
        },
    };
}
