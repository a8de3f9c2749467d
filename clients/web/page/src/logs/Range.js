// The log viewer's time range picker.
import { html } from '../parts/html.js';
import { say } from '../words.js';

/** @typedef {{ choice: string, since?: number, until?: number }} Span `choice`: `latest`, `between`, or a number of minutes */

const MINUTES = [5, 15, 60, 360, 1440];

/** Formats a time for a `datetime-local` input, in the user's time zone. @param {number} [time] */
const local = (time) => (time ? new Date(time - new Date(time).getTimezoneOffset() * 60_000).toISOString().slice(0, 19) : '');

/**
 * Renders the preset ranges and the fields for a custom range, and writes the selection to `span`.
 *
 * @param {{ span: import('@preact/signals').Signal<Span> }} given
 */
export function Range({ span }) {
    /** @param {{ currentTarget: HTMLSelectElement }} event */
    function choose({ currentTarget: { value: choice } }) {
        const minutesAgo = (/** @type {number} */ minutes) => Date.now() - minutes * 60_000;
        if (choice === 'between') span.value = { choice, since: span.value.since ?? minutesAgo(60), until: Date.now() };
        else span.value = { choice, since: choice === 'latest' ? undefined : minutesAgo(Number(choice)) };
    }
    /** @param {'since' | 'until'} end */
    function field(end) {
        const change = (/** @type {any} */ event) => (span.value = { ...span.value, [end]: Math.max(0, Date.parse(event.currentTarget.value)) || undefined });
        return html`<label class="row soft">${say('logs.' + end)}<input class="input" type="datetime-local" step="1" max="9999-01-01T00:00" defaultValue=${local(span.value[end])} onChange=${change} /></label>`;
    }
    return html`<select class="input" aria-label=${say('logs.range')} value=${span.value.choice} onChange=${choose}>
            <option value="latest">${say('logs.latest')}</option>
            ${MINUTES.map((count) => html`<option value=${count}>${count < 60 ? say('logs.minutes', { count }) : count === 60 ? say('logs.hour') : say('logs.hours', { count: count / 60 })}</option>`)}
            <option value="between">${say('logs.between')}</option>
        </select>
        ${span.value.choice === 'between' && html`<div class="logs-between">${field('since')}${field('until')}</div>`}`;
}
