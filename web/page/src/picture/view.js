// What the reader looks at: a time, a way of drawing, and the thing that is chosen.
import { computed, signal } from '@preact/signals';
import { pictureAfter } from '../live.js';
import { kept } from '../parts/kept.js';

/** @typedef {ReturnType<typeof openView>} View */
/** @typedef {{ kind: 'node' | 'service' | 'task', id: string }} Chosen */

/** How the cluster is shown; the browser remembers it. */
export const drawing = kept('picture.drawing', /** @type {'machines' | 'networks' | 'table'} */ ('machines'));

/** How many steps of a history are not younger, and at least one. @param {Changes[]} pictures @param {number} time */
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

/** @param {import('../live.js').Live} live */
export function openView(live) {
    /** A time in the past, in milliseconds; null follows what happens. */
    const time = signal(/** @type {number | null} */ (null));
    const chosen = signal(/** @type {Chosen | null} */ (null));
    const steps = computed(() => (time.value === null || !live.history.value.length ? 0 : stepsUntil(live.history.value, time.value)));
    const picture = computed(() => (steps.value ? pictureAfter(live.history.value, steps.value) : live.picture.value));
    const search = signal('');
    /** The picture with only the services whose names contain what is searched for. */
    const found = computed(() => {
        const all = picture.value;
        const words = search.value.trim().toLowerCase();
        if (!all || !words) return all;
        const services = new Map([...all.services].filter(([, service]) => service.name.toLowerCase().includes(words)));
        return { ...all, services, tasks: new Map([...all.tasks].filter(([, task]) => services.has(task.service))) };
    });
    /** The service that is chosen, by itself or by one of its tasks. */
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
        /** Chooses, or lets go what is chosen. @param {Chosen['kind']} kind @param {string} id */
        choose(kind, id) {
            const before = chosen.value;
            chosen.value = before?.kind === kind && before.id === id ? null : { kind, id };
        },
    };
}
