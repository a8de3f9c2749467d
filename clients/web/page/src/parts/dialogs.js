// Modal dialogs for confirmations and forms. Escape cancels.
import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { say } from '../words.js';
import { Button } from './Button.js';
import { html } from './html.js';

/**
 * @typedef {{
 *   title: string, text?: string, details?: unknown, action: string, danger?: boolean,
 *   fields?: { name: string, label: string, value?: string, type?: string, required?: boolean, pattern?: string, hint?: string, options?: [string, string][] }[],
 * }} Question
 */

/** @type {import('@preact/signals').Signal<(Question & { answer: (given: Record<string, string> | null) => void }) | null>} */
const open = signal(null);

/** Cancels the open question, if there is one. */
export const dismissQuestion = () => open.value?.answer(null);

/**
 * Opens a confirmation dialog with optional input fields, and cancels any previous question.
 *
 * @param {Question} question
 * @returns {Promise<Record<string, string> | null>} the fields' values by name; null when the user cancels
 */
export function question(question) {
    dismissQuestion();
    return new Promise((answer) => {
        open.value = {
            ...question,
            answer(result) {
                open.value = null;
                answer(result);
            },
        };
    });
}

/**
 * Renders a modal dialog with custom content. The dialog is open while the component is mounted.
 *
 * @param {{ title: string, class?: string, onClose: () => void, onSubmit?: (form: FormData) => void, children?: unknown }} given
 */
export function Dialog({ title, onClose, onSubmit, children, ...more }) {
    const place = useRef(/** @type {HTMLDialogElement | null} */ (null));
    useEffect(() => {
        const before = document.activeElement;
        place.current?.showModal();
        return () => before instanceof HTMLElement && before.focus();
    }, []);
    /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
    function submit(event) {
        event.preventDefault();
        onSubmit?.(new FormData(event.currentTarget));
    }
    /** @param {Event} event */
    function cancel(event) {
        event.preventDefault();
        onClose();
    }
    return html`<dialog class=${'dialog ' + (more.class ?? '')} ref=${place} aria-label=${title} onCancel=${cancel}>
        <section>
            <form onSubmit=${submit}>
                <h2>${title}</h2>
                ${children}
            </form>
        </section>
    </dialog>`;
}

/** @param {{ field: NonNullable<Question['fields']>[number], first: boolean }} given */
function Field({ field, first }) {
    const { name, label, value, options, hint, ...more } = field;
    return html`<label class="field">
        <span>${label}</span>
        ${options
            ? html`<select class="input" name=${name} autofocus=${first}>
                  ${options.map(([key, text]) => html`<option value=${key} selected=${key === value}>${text}</option>`)}
              </select>`
            : html`<input class="input" name=${name} defaultValue=${value} autofocus=${first} autocomplete="off" ...${more} />`}
        ${hint && html`<small class="soft">${hint}</small>`}
    </label>`;
}

/** Renders the dialog that `question` has opened. Mounted once, at the page's root. */
export function Questions() {
    const openDialog = open.value;
    if (!openDialog) return null;
    /** @param {FormData} form */
    const submit = (form) => openDialog.answer(/** @type {Record<string, string>} */ (Object.fromEntries(form)));
    return html`<${Dialog} key=${openDialog} title=${openDialog.title} onClose=${() => openDialog.answer(null)} onSubmit=${submit}>
        ${openDialog.text && html`<p class="soft">${openDialog.text}</p>`}
        ${openDialog.details}
        ${openDialog.fields?.map((field, at) => html`<${Field} field=${field} first=${at === 0} />`)}
        <footer>
            <${Button} label=${say('parts.cancel')} onClick=${() => openDialog.answer(null)} />
            <${Button} type="submit" kind=${openDialog.danger ? 'danger' : 'main'} label=${openDialog.action} />
        </footer>
    <//>`;
}
