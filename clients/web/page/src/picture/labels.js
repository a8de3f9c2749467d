// Writes labels as one line of text, and applies the user's edit of that line.

/** @typedef {Record<string, string>} Labels */

const QUOTED = String.raw`"(?:\\.|[^"\\])*"`;
const PAIR = new RegExp(String.raw`\s*(${QUOTED}|[^=,]*?)\s*(?:=\s*(${QUOTED}|[^,]*?)\s*)?(?:,|$)`, 'g');

const quote = (/** @type {string} */ text) => (/^[^\s",=\\]*$/.test(text) ? text : JSON.stringify(text));
const unquote = (/** @type {string} */ text) => (new RegExp(`^${QUOTED}$`).test(text) ? JSON.parse(text) : text);

/** Returns `a=1, b="2,3"`. @param {Labels} labels */
export const formatLabels = (labels) => Object.entries(labels).map(([key, value]) => `${quote(key)}=${quote(value)}`).join(', ');

/**
 * Applies what the user has changed in a line, and keeps what others have changed meanwhile.
 *
 * @param {Labels} current
 * @param {Labels} shown the labels from which the line was made
 * @param {string} text
 * @returns {Labels}
 */
export function applyLabelEdit(current, shown, text) {
    const edited = new Map([...text.matchAll(PAIR)].filter(([, key]) => key).map(([, key, value = '']) => [unquote(key), unquote(value)]));
    const kept = Object.entries(current).filter(([key]) => edited.has(key) || !Object.hasOwn(shown, key));
    return Object.fromEntries([...kept, ...[...edited].filter(([key, value]) => shown[key] !== value)]);
}

/**
 * Returns whether the user's edit changes a label that somebody else has changed meanwhile, to another value.
 *
 * @param {Labels} current
 * @param {Labels} shown the labels from which the line was made
 * @param {string} text
 */
export function hasContestedLabel(current, shown, text) {
    const edited = applyLabelEdit(shown, shown, text);
    return Object.keys({ ...shown, ...edited }).some((key) => new Set([shown[key], edited[key], current[key]]).size === 3);
}
