// Which parts of a session are seen: all at once in a window, one after the other on a phone.
import { signal } from '@preact/signals';
import { kept } from '../parts/kept.js';

/** @typedef {'machines' | 'panes' | 'map' | 'lesson'} Area */

const narrow = matchMedia('(max-width: 720px)');

export const isNarrow = signal(narrow.matches);
narrow.onchange = () => (isNarrow.value = narrow.matches);

export const room = signal({ width: innerWidth, height: innerHeight });
addEventListener('resize', () => (room.value = { width: innerWidth, height: innerHeight }));

/** What the reader has set by moving a line, in pixels. */
export const moved = kept('sizes', /** @type {{ machines?: number, map?: number, lesson?: number }} */ ({}));
/** In a window. */
const hidden = kept('hiddenAreas', { machines: false, panes: false, map: innerWidth < 1000, lesson: true });
/** On a phone. */
export const area = kept('shownArea', /** @type {Area} */ ('panes'));

/** @param {Area} which */
export const isShown = (which) => (isNarrow.value ? area.value === which : !hidden.value[which]);

/** @param {Area} which @param {boolean} isWanted */
export const show = (which, isWanted) => void (hidden.value = { ...hidden.peek(), [which]: !isWanted });

/** So wide are terminals that show `docker service ps` without breaking its lines. */
const TERMINALS = 1026;
const LEAST_MIDDLE = 320;

/** @param {number} size @param {number} least @param {number} most */
const range = (size, least, most) => ({ size: Math.round(Math.max(least, Math.min(most, size))), least, most: Math.max(least, most) });

/** The widths of machines and lesson and the height of the map, and how far each may be moved. */
export function sizes() {
    const { width, height } = room.value;
    const machines = range(moved.value.machines ?? 284, 208, 480);
    return {
        machines,
        map: range(moved.value.map ?? Math.min(400, (height - 44) * 0.47), 160, height - 200),
        lesson: range(moved.value.lesson ?? range(width - TERMINALS, 340, 520).size, 280, width - (isShown('machines') ? machines.size : 0) - LEAST_MIDDLE),
    };
}
