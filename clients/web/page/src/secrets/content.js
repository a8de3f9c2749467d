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
