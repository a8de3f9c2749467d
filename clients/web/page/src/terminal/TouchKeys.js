// On-screen terminal keys that a phone's keyboard lacks.
import { html } from '../parts/html.js';
import { say } from '../words.js';

/** Each key's label, and the characters that the key sends. @type {[name: string, text: string][]} */
const KEYS = [
    ['Esc', '\x1b'],
    ['Tab', '\t'],
    ['Ctrl', ''],
    ['^C', '\x03'],
    ['↑', '\x1b[A'],
    ['↓', '\x1b[B'],
    ['←', '\x1b[D'],
    ['→', '\x1b[C'],
];

/** Returns the control character for Ctrl plus a key. Other input is returned unchanged. @param {string} text */
export const toControlCharacter = (text) => (/^[a-z@[\\\]^_]$/i.test(text) ? String.fromCharCode(text.toUpperCase().charCodeAt(0) & 31) : text);

/**
 * Renders the row of extra keys. Ctrl is a toggle that applies to the next key.
 *
 * @param {{ onKey: (text: string) => void, isControl: import('@preact/signals').Signal<boolean> }} given
 */
export function TouchKeys({ onKey, isControl }) {
    return html`<div class="touch-keys" role="toolbar" aria-label=${say('terminal.keys')}>
        ${KEYS.map(
            ([name, text]) => html`<button
                type="button"
                aria-pressed=${text ? undefined : String(isControl.value)}
                onPointerDown=${(/** @type {Event} */ event) => event.preventDefault()}
                onClick=${() => (text ? onKey(text) : (isControl.value = !isControl.value))}
            >
                ${name}
            </button>`,
        )}
    </div>`;
}
