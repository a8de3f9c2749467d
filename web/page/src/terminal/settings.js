// How all terminals look, kept by the browser.
import { computed } from '@preact/signals';
import { kept } from '../parts/kept.js';
import { isDark } from '../parts/theme.js';
import { DARK, LIGHT } from './themes.js';

/** `docker service ps` with an error has so many. */
const COLUMNS = 144;
/** The width of a letter of the usual fonts, in their size. */
const LETTER = 0.603;
const SCROLLBAR = 14;

/** Added to the size of the text. */
const larger = kept('largerText', 0);
export const screenReader = kept('screenReader', false);
export const colours = computed(() => (isDark.value ? DARK : LIGHT));

/** The size of the text: a little smaller where that lets the tables of docker fit. @param {number} width in pixels */
export function fontSize(width) {
    const fitting = Math.floor((2 * (width - SCROLLBAR)) / COLUMNS / LETTER) / 2;
    return larger.value + (fitting < 10 ? 12 : Math.max(11.5, Math.min(13, fitting)));
}

/** @param {number} by */
export function zoom(by) {
    larger.value = Math.max(-3, Math.min(15, larger.value + by));
}
