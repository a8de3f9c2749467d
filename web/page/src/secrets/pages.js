// Secrets and configs have the same pages.
import { html } from '../parts/html.js';
import { List } from './List.js';
import { One } from './One.js';

/** @param {import('./versions.js').Kind} kind */
export const pagesOf = (kind) => ({
    All: (/** @type {object} */ given) => html`<${List} kind=${kind} ...${given} />`,
    One: (/** @type {object} */ given) => html`<${One} kind=${kind} ...${given} />`,
});
