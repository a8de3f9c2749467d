// A line chart of one metric over the last hour.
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
 *   format: (value: number) => string, noteOf: (at: number) => string,
 * }} given `values`: the oldest first; `limit`: zero for none; `noteOf`: when a value was measured
 */
export function Chart({ title, values, limit, limitText, least, isBinary, format, noteOf }) {
    const pointed = useSignal(/** @type {number | null} */ (null));
    const runs = runsOf(values);
    const peak = Math.max(0, ...values.map((value) => value ?? 0));
    const top = topOf(peak, limit, least, Boolean(isBinary));
    const yOf = (/** @type {number} */ value) => (HEIGHT * (1 - value / top)).toFixed(1);
    // Each value covers its step, so that a single one is seen too.
    const lineOf = (/** @type {[number, number][]} */ run) =>
        `M${run[0][0]} ${yOf(run[0][1])}${run.map(([at, value]) => `L${at + 0.5} ${yOf(value)}`).join('')}h.5`;
    const value = values[pointed.value ?? values.length - 1];
    /** @param {PointerEvent & { currentTarget: Element }} event */
    function point({ clientX, currentTarget }) {
        const { left, width } = currentTarget.getBoundingClientRect();
        pointed.value = Math.max(0, Math.min(values.length - 1, Math.floor(((clientX - left) / width) * values.length)));
    }
    return html`<figure class="chart card">
        <figcaption>
            <h2>${title}</h2>
            <b>${value === null ? say('usage.unmeasured') : format(value)}</b>
            <span class="soft">${pointed.value === null ? limit > 0 && limitText : noteOf(pointed.value)}</span>
        </figcaption>
        <div class="chart-scale soft" aria-hidden="true">${[top, top / 2, 0].map((mark) => html`<span>${mark ? format(mark) : 0}</span>`)}</div>
        <svg viewBox="0 0 ${values.length} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label=${say('usage.chart', { title, peak: format(peak) })}
            onPointerMove=${point} onPointerDown=${point} onPointerLeave=${() => (pointed.value = null)}>
            <path class="chart-grid" d=${[0, HEIGHT / 2, HEIGHT].map((y) => `M0 ${y}H${values.length}`).join('')} />
            <path class="chart-area" d=${runs.map((run) => `${lineOf(run)}V${HEIGHT}H${run[0][0]}z`).join('')} />
            <path class="chart-line" d=${runs.map(lineOf).join('')} />
            ${limit > 0 && limit <= top && html`<path class="chart-limit" d="M0 ${yOf(limit)}H${values.length}" />`}
            ${pointed.value !== null && html`<path class="chart-pointer" d="M${pointed.value + 0.5} 0V${HEIGHT}" />`}
        </svg>
        <div class="chart-times soft" aria-hidden="true"><span>${say('usage.ago', { minutes: 60 })}</span><span>${say('usage.ago', { minutes: 30 })}</span><span>${say('usage.now')}</span></div>
    </figure>`;
}
