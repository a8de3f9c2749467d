// Formats times, numbers, sizes and image names for display.
import { signal } from '@preact/signals';
import { html } from '../parts/html.js';
import { language } from '../words.js';

const now = signal(Date.now());
setInterval(() => (now.value = Date.now()), 5000);

/** @type {[unit: Intl.RelativeTimeFormatUnit, seconds: number][]} */
const UNITS = [['day', 86400], ['hour', 3600], ['minute', 60], ['second', 1]];

/** Caches the formatters of each language. Creating a formatter costs more than rendering a table row. */
const FORMATS = Object.fromEntries(
    ['en', 'es'].map((locale) => [
        locale,
        {
            relative: new Intl.RelativeTimeFormat(locale, { style: 'short' }),
            date: new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23' }),
            number: new Intl.NumberFormat(locale, { maximumFractionDigits: 1 }),
        },
    ]),
);

/**
 * Renders a relative time such as `3 min. ago` or `in 2 hr.`, with the exact time as tooltip.
 *
 * @param {{ at: string }} given RFC 3339; empty shows nothing
 */
export function Ago({ at }) {
    const time = Date.parse(at);
    if (!time) return null;
    return html`<time datetime=${at} title=${FORMATS[language.value].date.format(time)}>${formatRelative(time)}</time>`;
}

/** Formats a time with its age, such as `Jan 2, 2027, 14:02:10 (3 hr. ago)`. @param {string} at RFC 3339 */
export const formatMoment = (at) => `${FORMATS[language.value].date.format(Date.parse(at))} (${formatRelative(Date.parse(at))})`;

/** @param {number} time milliseconds since 1970 */
function formatRelative(time) {
    const seconds = (time - Math.max(now.value, Date.now())) / 1000;
    const [unit, length] = UNITS.find(([, unitSeconds]) => Math.abs(seconds) >= unitSeconds) ?? ['second', 1];
    const { relative } = FORMATS[language.value];
    // The server's clock may be a little ahead of this one.
    const count = Math.abs(seconds) < 5 ? -Math.abs(Math.trunc(seconds)) : Math.trunc(seconds / length);
    return relative.format(count, unit);
}

/** Formats a number in the user's language, with at most one decimal. @param {number} value */
export const number = (value) => FORMATS[language.value].number.format(value);

/** Formats bytes in binary units, such as `1.5 GiB`. @param {number} bytes */
export function size(bytes) {
    const step = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
    const value = bytes / 1024 ** step;
    return `${number(value < 10 ? value : Math.round(value))}\u00a0${['B', 'KiB', 'MiB', 'GiB', 'TiB'][step]}`;
}

/**
 * Renders an image name that a narrow column truncates at the start, because the tag distinguishes releases.
 *
 * @param {string} image
 */
export const imageCell = (image) => html`<code class="cut" dir="rtl" title=${image}><bdi dir="ltr">${image.replace(/(:[^/]+)@.*/, '$1')}</bdi></code>`;
