// Short messages in the corner: what was done, and what went wrong.
import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { withoutKeys } from '../server.js';
import { say } from '../words.js';
import { Button } from './Button.js';
import { html } from './html.js';

/** @typedef {{ text: string, kind: 'good' | 'bad' | 'plain' }} Toast */

const READ_MS = { good: 5000, plain: 5000, bad: 12_000 };

const toasts = signal(/** @type {Toast[]} */ ([]));

/** @param {Toast} toast */
function dismiss(toast) {
    toasts.value = toasts.value.filter((other) => other !== toast);
}

/** Tells the reader something. It goes away by itself. @param {string} text @param {Toast['kind']} [kind] */
export function tell(text, kind = 'plain') {
    const toast = { text: withoutKeys(text), kind };
    toasts.value = [...toasts.value.filter((other) => other.text !== toast.text), toast].slice(-5);
    // It stays under the pointer of somebody who reads or copies it.
    const leave = () => (document.querySelector('.toast:hover') ? setTimeout(leave, 1000) : dismiss(toast));
    setTimeout(leave, READ_MS[kind]);
}

/**
 * Does something and tells when it fails.
 *
 * @template T
 * @param {() => Promise<T>} work
 * @returns {Promise<T | undefined>} undefined when it failed
 */
export async function attempt(work) {
    try {
        return await work();
    } catch (failure) {
        const { status, message } = /** @type {import('../server.js').Refusal} */ (failure);
        tell(status === 0 ? say('parts.unreachable') : say('parts.refused', { reason: message }), 'bad');
        return undefined;
    }
}

/** Where they are shown: once, in the page's root. */
export function Toasts() {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const visibleToasts = toasts.value;
    useEffect(() => {
        // As a popover, opened anew, they stand before an open dialog too.
        if (place.current?.matches(':popover-open')) place.current.hidePopover();
        if (visibleToasts.length) place.current?.showPopover();
    }, [visibleToasts]);
    return html`<div class="toasts" popover="manual" ref=${place} role="status" aria-live="polite">
        ${visibleToasts.map(
            (toast) => html`<div class=${'toast ' + toast.kind}>
                <p>${toast.text}</p>
                <${Button} icon="close" bare small kind="quiet" label=${say('parts.dismiss')} onClick=${() => dismiss(toast)} />
            </div>`,
        )}
    </div>`;
}
