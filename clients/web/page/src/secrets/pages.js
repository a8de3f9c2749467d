// Secrets and configs have the same pages.
import { html } from '../parts/html.js';
import { List } from './List.js';
import { One } from './One.js';

/** Returns the list page and the detail page for either secrets or configs. @param {import('./versions.js').Kind} kind */
export const pagesOf = (kind) => ({
    All: (/** @type {object} */ props) => html`<${List} kind=${kind} ...${props} />`,
    One: (/** @type {object} */ props) => html`<${One} kind=${kind} ...${props} />`,
});
