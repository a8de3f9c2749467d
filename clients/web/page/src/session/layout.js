// The visibility and sizes of a session's panels: side by side on a wide screen, one at a time on a phone.
import { signal } from '@preact/signals';
import { createStoredSignal } from '../parts/kept.js';

/** @typedef {'machines' | 'panes' | 'map' | 'lesson'} Area */

const narrow = matchMedia('(max-width: 720px)');

export const isNarrow = signal(narrow.matches);
narrow.onchange = () => (isNarrow.value = narrow.matches);

export const room = signal({ width: innerWidth, height: innerHeight });
addEventListener('resize', () => (room.value = { width: innerWidth, height: innerHeight }));

/** The panel sizes that the user has set by dragging a divider, in pixels. */
export const moved = createStoredSignal('sizes', /** @type {{ machines?: number, map?: number, lesson?: number }} */ ({}));
/** The panels that are hidden on a wide screen. */
const hidden = createStoredSignal('hiddenAreas', { machines: false, panes: false, map: innerWidth < 1000, lesson: true });
/** The single panel that is visible on a phone. */
export const area = createStoredSignal('shownArea', /** @type {Area} */ ('panes'));

/** Returns whether a panel is visible at the current screen width. @param {Area} which */
export const isShown = (which) => (isNarrow.value ? area.value === which : !hidden.value[which]);

/**
 * Shows or hides a panel in the layout for wide screens.
 *
 * @param {Area} which
 * @param {boolean} isWanted
 */
export const show = (which, isWanted) => void (hidden.value = { ...hidden.peek(), [which]: !isWanted });

/** The width in pixels at which a terminal shows `docker service ps` without wrapping. */
const TERMINALS = 1026;
const LEAST_MIDDLE = 320;

/** @param {number} size @param {number} least @param {number} most */
const range = (size, least, most) => ({ size: Math.round(Math.max(least, Math.min(most, size))), least, most: Math.max(least, most) });

/** Returns the widths of the machine list and the lesson, and the height of the map, each with its limits. */
export function sizes() {
    const { width, height } = room.value;
    const machines = range(moved.value.machines ?? 284, 208, 480);
    return {
        machines,
        map: range(moved.value.map ?? Math.min(400, (height - 44) * 0.47), 160, height - 200),
        lesson: range(moved.value.lesson ?? range(width - TERMINALS, 340, 520).size, 280, width - (isShown('machines') ? machines.size : 0) - LEAST_MIDDLE),
    };
}
