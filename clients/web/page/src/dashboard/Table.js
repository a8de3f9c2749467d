// A table that can be searched and sorted.
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { say } from '../words.js';

/** Limits the rows shown until the user requests more, so that thousands of rows do not slow each update. */
const ROWS = 100;

const collator = new Intl.Collator(undefined, { numeric: true, sensitivity: 'base' });

/**
 * @template T
 * @typedef {object} Column
 * @property {string} label
 * @property {(row: T) => string | number} [value] sorts the rows; a text is searched too
 * @property {(row: T) => unknown} [cell] shown in place of the value
 * @property {(row: T) => string} [words] searched in place of the value
 * @property {boolean} [isNumber] aligned to the right, and sorted with the largest first
 * @property {string} [width] so that two tables of one kind line up
 * @property {boolean} [isMinor] left out on a narrow screen
 */

/** @param {string | number} one @param {string | number} other */
const compare = (one, other) => (typeof one === 'number' && typeof other === 'number' ? one - other : collator.compare(String(one), String(other)));

/**
 * Returns the rows that contain all search words, sorted by the selected column.
 *
 * @template T
 * @param {T[]} rows in the order for equal values
 * @param {Column<T>[]} columns
 * @param {string} search
 * @param {{ by: number, sign: number } | null} order
 */
export function filterAndSort(rows, columns, search, order) {
    const words = search.toLowerCase().split(/\s+/).filter(Boolean);
    /** @param {T} row */
    const textOf = (row) => columns.map((column) => (column.words ?? column.value)?.(row)).filter((cellValue) => typeof cellValue === 'string').join(' ').toLowerCase();
    const found = rows.filter((row) => {
        const text = words.length ? textOf(row) : '';
        return words.every((word) => text.includes(word));
    });
    const value = order && columns[order.by]?.value;
    return value ? found.sort((one, other) => order.sign * compare(value(one), value(other))) : found;
}

/** Sorts by name, with `web.2` before `web.10`. @param {{ name: string }} one @param {{ name: string }} other */
export const byName = (one, other) => collator.compare(one.name, other.name);

/**
 * Renders a table with sortable columns, a search field and a button for more rows.
 *
 * @template T
 * @param {{
 *   label: string, rows: T[], columns: Column<T>[], keyOf: (row: T) => string, empty: string, searchable?: boolean,
 * }} given `rows`: in the order to show until the reader sorts them; `searchable`: shows the search field for a short table too
 */
export function Table({ label, rows, columns, keyOf, empty, searchable }) {
    const search = useSignal('');
    const order = useSignal(/** @type {{ by: number, sign: number } | null} */ (null));
    const most = useSignal(ROWS);
    if (!rows.length) return html`<p class="page-empty card soft">${empty}</p>`;
    const found = filterAndSort(rows, columns, search.value, order.value);
    const classOf = (/** @type {Column<T>} */ column) => (column.isNumber ? 'number ' : '') + (column.isMinor ? 'minor' : '');
    /** @param {Column<T>} column @param {number} by */
    function head(column, by) {
        const sign = order.value?.by === by ? order.value.sign : 0;
        const sort = () => (order.value = { by, sign: -sign || (column.isNumber ? -1 : 1) });
        return html`<th scope="col" class=${classOf(column)} style=${{ width: column.width }} aria-sort=${sign ? (sign > 0 ? 'ascending' : 'descending') : undefined}>
            ${column.value ? html`<button type="button" onClick=${sort}>${column.label}<${Icon} name="up" /></button>` : html`<span class=${column.label ? '' : 'unseen'}>${column.label || say('dashboard.actions')}</span>`}
        </th>`;
    }
    return html`<div class="list">
        ${(searchable || rows.length > 12 || search.value) &&
        html`<div class="list-tools row">
            <label class="list-search">
                <${Icon} name="search" />
                <input class="input" type="search" placeholder=${say('dashboard.search')} aria-label=${say('dashboard.searchIn', { label })} value=${search.value} onInput=${(/** @type {any} */ event) => (search.value = event.currentTarget.value)} />
            </label>
            <span class="soft" role="status">${found.length < rows.length && say('dashboard.someOf', { some: found.length, all: rows.length })}</span>
        </div>`}
        <div class="list-rows card" tabindex="0" role="group" aria-label=${label}>
            <table>
                <thead><tr>${columns.map(head)}</tr></thead>
                <tbody>
                    ${found.slice(0, most.value).map((row) => html`<tr key=${keyOf(row)}>${columns.map((column) => html`<td class=${classOf(column)}>${(column.cell ?? column.value)?.(row)}</td>`)}</tr>`)}
                </tbody>
            </table>
            ${!found.length && html`<p class="page-empty soft">${say('dashboard.nothingFound', { words: search.value })}</p>`}
        </div>
        ${found.length > most.value && html`<${Button} label=${say('dashboard.showMore', { count: found.length - most.value })} onClick=${() => (most.value *= 5)} />`}
    </div>`;
}
