// Toasts: short notifications of success or failure in the corner of the page.
import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { withoutKeys } from '../server.js';
import { say } from '../words.js';
import { Button } from './Button.js';
import { html } from './html.js';
import { describeFailure, withCode } from './refusals.js';

/** @typedef {{ text: string, kind: 'good' | 'bad' | 'plain' }} Toast */

const READ_MS = { good: 5000, plain: 5000, bad: 12_000 };

const toasts = signal(/** @type {Toast[]} */ ([]));

/** @param {Toast} toast */
function dismiss(toast) {
    toasts.value = toasts.value.filter((other) => other !== toast);
}

/**
 * Shows a toast for a few seconds, with keys and tokens redacted.
 *
 * @param {string} text
 * @param {Toast['kind']} [kind]
 */
export function showToast(text, kind = 'plain') {
    const toast = { text: withoutKeys(text), kind };
    toasts.value = [...toasts.value.filter((other) => other.text !== toast.text), toast].slice(-5);
    // A toast stays while hovered, so that the user can read or copy the text.
    const leave = () => (document.querySelector('.toast:hover') ? setTimeout(leave, 1000) : dismiss(toast));
    setTimeout(leave, READ_MS[kind]);
}

/**
 * Runs an asynchronous action, and shows an error toast instead of throwing.
 *
 * @template T
 * @param {() => Promise<T>} work
 * @returns {Promise<T | undefined>} undefined when it failed
 */
export async function attempt(work) {
    try {
        return await work();
    } catch (failure) {
        showToast(describeFailure(failure), 'bad');
        return undefined;
    }
}

/** Renders the current toasts. Mounted once, at the page's root. */
export function Toasts() {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const visibleToasts = toasts.value;
    useEffect(() => {
        // Reopening the popover puts the toasts above any open dialog.
        if (place.current?.matches(':popover-open')) place.current.hidePopover();
        if (visibleToasts.length) place.current?.showPopover();
    }, [visibleToasts]);
    return html`<div class="toasts" popover="manual" ref=${place} role="status" aria-live="polite">
        ${visibleToasts.map(
            (toast) => html`<div class=${'toast ' + toast.kind}>
                <p>${withCode(toast.text)}</p>
                <${Button} icon="close" bare small kind="quiet" label=${say('parts.dismiss')} onClick=${() => dismiss(toast)} />
            </div>`,
        )}
    </div>`;
}
