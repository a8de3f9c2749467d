// A line chart of one metric over the last hour or week.
import { useSignal } from '@preact/signals';
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { runsOf, topOf } from './series.js';

const HEIGHT = 100;

/**
 * Renders a chart with an optional limit line. The caption shows the latest value, or the value under the pointer.
 *
 * @param {{
 *   title: string, values: (number | null)[], limit: number, limitText: string, least: number, isBinary?: boolean,
 *   format: (value: number) => string, noteOf: (at: number) => string, isWeek?: boolean, marks?: number[],
 * }} given `values`: the oldest first; `limit`: zero for none; `noteOf`: when a value was measured; `marks`: the steps that get a line
 */
export function Chart({ title, values, limit, limitText, least, isBinary, format, noteOf, isWeek, marks = [] }) {
    const pointed = useSignal(/** @type {number | null} */ (null));
    const runs = runsOf(values);
    const peak = Math.max(0, ...values.map((value) => value ?? 0));
    const top = topOf(peak, limit, least, Boolean(isBinary));
    const yOf = (/** @type {number} */ value) => (HEIGHT * (1 - value / top)).toFixed(1);
    // Each value covers its step, so that a single one is seen too.
    const lineOf = (/** @type {[number, number][]} */ run) =>
        `M${run[0][0]} ${yOf(run[0][1])}${run.map(([at, value]) => `L${at + 0.5} ${yOf(value)}`).join('')}h.5`;
    const value = values[pointed.value ?? values.length - 1];
    const starts = isWeek ? [say('usage.weekAgo')] : [60, 30].map((minutes) => say('usage.ago', { minutes }));
    /** @param {PointerEvent & { currentTarget: Element }} event */
    function point({ clientX, currentTarget }) {
        const { left, width } = currentTarget.getBoundingClientRect();
        pointed.value = Math.max(0, Math.min(values.length - 1, Math.floor(((clientX - left) / width) * values.length)));
    }
    return html`<figure class=${'chart card' + (isWeek ? ' week' : '')}>
        <figcaption>
            <h2>${title}</h2>
            <b>${value === null ? say('usage.unmeasured') : format(value)}</b>
            <span class="soft">${pointed.value === null ? limit > 0 && limitText : noteOf(pointed.value)}</span>
        </figcaption>
        <div class="chart-scale soft" aria-hidden="true">${[top, top / 2, 0].map((mark) => html`<span>${mark ? format(mark) : 0}</span>`)}</div>
        <svg viewBox="0 0 ${values.length} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label=${say(isWeek ? 'usage.weekChart' : 'usage.chart', { title, peak: format(peak) })}
            onPointerMove=${point} onPointerDown=${point} onPointerLeave=${() => (pointed.value = null)}>
            <path class="chart-grid" d=${[0, HEIGHT / 2, HEIGHT].map((y) => `M0 ${y}H${values.length}`).join('')} />
            <path class="chart-area" d=${runs.map((run) => `${lineOf(run)}V${HEIGHT}H${run[0][0]}z`).join('')} />
            <path class="chart-line" d=${runs.map(lineOf).join('')} />
            ${limit > 0 && limit <= top && html`<path class="chart-limit" d="M0 ${yOf(limit)}H${values.length}" />`}
            ${marks.length > 0 && html`<path class="chart-limit" d=${marks.map((at) => `M${at + 0.5} 0V${HEIGHT}`).join('')} />`}
            ${pointed.value !== null && html`<path class="chart-pointer" d="M${pointed.value + 0.5} 0V${HEIGHT}" />`}
        </svg>
        <div class="chart-times soft" aria-hidden="true">${[...starts, say('usage.now')].map((time) => html`<span>${time}</span>`)}</div>
    </figure>`;
}
