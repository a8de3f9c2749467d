// The content of a secret or config, which the Engine API has in base 64.

/** The swarm takes fewer bytes than these. */
export const LIMITS = { secrets: 500 * 1024, configs: 1000 * 1024 };

/** @param {Uint8Array} bytes */
export const encoded = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

/** @param {string} [data] */
export const decoded = (data = '') => Uint8Array.from(atob(data), (character) => character.charCodeAt(0));

/** @param {Uint8Array} bytes @returns {string | null} null if they are no text */
export function textOf(bytes) {
    try {
        return bytes.includes(0) ? null : new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    } catch {
        return null;
    }
}
