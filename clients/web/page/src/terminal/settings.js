// The display settings of all terminals, saved in local storage.
import { computed } from '@preact/signals';
import { createStoredSignal } from '../parts/kept.js';
import { isDark } from '../parts/theme.js';
import { DARK, LIGHT } from './themes.js';

/** The number of columns that `docker service ps` needs when a task has an error. */
const COLUMNS = 144;
/** The width of a character in common monospace fonts, as a fraction of the font size. */
const LETTER = 0.603;
const SCROLLBAR = 14;

/** The user's zoom, in pixels added to the font size. */
const larger = createStoredSignal('largerText', 0);
export const screenReader = createStoredSignal('screenReader', false);
/** The terminal's palette for the current theme. */
export const colours = computed(() => (isDark.value ? DARK : LIGHT));

/**
 * Returns the font size for a terminal's width, slightly reduced if that makes Docker's tables fit.
 *
 * @param {number} width in pixels
 */
export function fontSize(width) {
    const fitting = Math.floor((2 * (width - SCROLLBAR)) / COLUMNS / LETTER) / 2;
    return larger.value + (fitting < 10 ? 12 : Math.max(11.5, Math.min(13, fitting)));
}

/** Changes the font size of all terminals by a number of pixels, within limits. @param {number} by */
export function zoom(by) {
    larger.value = Math.max(-3, Math.min(15, larger.value + by));
}
