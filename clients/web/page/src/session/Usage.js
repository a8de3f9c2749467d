// A machine's current resource usage.
import { html } from '../parts/html.js';
import { language, say } from '../words.js';

/** Formats bytes in decimal units, such as `190 MB` or `1.2 GB`. @param {number} bytes */
export function memoryText(bytes) {
    const isBig = bytes >= 1e9;
    const digits = { maximumFractionDigits: isBig ? 1 : 0 };
    return (bytes / (isBig ? 1e9 : 1e6)).toLocaleString(language.value, digits) + (isBig ? ' GB' : ' MB');
}

/**
 * Renders a machine's CPU and memory usage, or nothing without a measurement.
 *
 * @param {{ machine: string, stats: import('@preact/signals').Signal<Stats> }} given
 */
export function Usage({ machine, stats }) {
    const used = stats.value[machine];
    if (!used) return null;
    return html`<span class="usage">
        <span title=${say('machine.cpu')}><span class="unseen">${say('machine.cpu')}</span>${Math.round(used.cpu * 100)} %</span>
        <span title=${say('machine.memory')}><span class="unseen">${say('machine.memory')}</span>${memoryText(used.memory)}</span>
    </span>`;
}
