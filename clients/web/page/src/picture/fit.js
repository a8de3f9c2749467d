// Truncates text to a width in pixels, which SVG cannot do by itself.
import { cut } from './names.js';

const canvas = document.createElement('canvas').getContext('2d');
const FONTS = /** @type {const} */ ({ name: '600 13px', box: '500 12px', small: '400 11px' });
const MOST_KNOWN = 5000;

let family = '';

/** @type {Map<string, string>} */
const known = new Map();

/**
 * Returns the text, shortened with an ellipsis if wider than `width`. Results are cached.
 *
 * @param {string} text
 * @param {number} width in pixels
 * @param {keyof typeof FONTS} font
 * @param {Parameters<typeof cut>[2]} [more]
 */
export function fit(text, width, font, more) {
    const key = `${font} ${Math.floor(width)} ${more?.shared} ${more?.end} ${text}`;
    const before = known.get(key);
    if (before !== undefined) return before;
    if (known.size > MOST_KNOWN) known.clear();
    const truncated = cut(text, (prefix) => widthOf(prefix, font) <= width, more);
    known.set(key, truncated);
    return truncated;
}

/**
 * Measures a text's width in pixels.
 *
 * @param {string} text
 * @param {keyof typeof FONTS} font
 */
export function widthOf(text, font) {
    if (!canvas) return 0;
    // Reading the computed font forces a layout, so the font is cached.
    family ||= getComputedStyle(document.body).fontFamily;
    canvas.font = `${FONTS[font]} ${family}`;
    return canvas.measureText(text).width;
}
