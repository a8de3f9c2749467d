// Converts the content of secrets and configs, which the Engine API transfers as Base64.

/** The swarm's exclusive size limits, in bytes. */
export const LIMITS = { secrets: 500 * 1024, configs: 1000 * 1024 };

/** Encodes bytes for a spec's `Data` field. @param {Uint8Array} bytes */
export const encodeBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

/** Decodes a spec's `Data` field. A missing field yields no bytes. @param {string} [data] */
export const decodeBase64 = (data = '') => Uint8Array.from(atob(data), (character) => character.charCodeAt(0));

/**
 * Decodes bytes as UTF-8.
 *
 * @param {Uint8Array} bytes
 * @returns {string | null} null for invalid UTF-8 or a NUL byte
 */
export function textOf(bytes) {
    try {
        return bytes.includes(0) ? null : new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    } catch {
        return null;
    }
}

/**
 * Returns the text that a user has made of `original` in a field that normalizes line endings. What the user has not touched keeps
 * its endings, and new lines get CRLF if the original has only that.
 *
 * @param {string} original
 * @param {string} edited
 */
export function applyTextEdit(original, edited) {
    const split = (/** @type {string} */ text) => text.match(/[^\r\n]*(?:\r\n?|\n)|[^\r\n]+/g) ?? [];
    const normalize = (/** @type {string} */ line) => line.replace(/\r\n?/, '\n');
    const [before, after] = [split(original), split(edited).map(normalize)];
    const shortest = Math.min(before.length, after.length);
    let [start, end] = [0, 0];
    while (start < shortest && normalize(before[start]) === after[start]) start++;
    while (start + end < shortest && normalize(before[before.length - 1 - end]) === after[after.length - 1 - end]) end++;
    const changed = after.slice(start, after.length - end).join('');
    const hasOnlyCrlf = original.includes('\r\n') && !/(?<!\r)\n/.test(original);
    return before.slice(0, start).join('') + (hasOnlyCrlf ? changed.replaceAll('\n', '\r\n') : changed) + before.slice(before.length - end).join('');
}
