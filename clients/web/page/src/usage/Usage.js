// CPU and memory usage. Only Panal's nodes measure usage, so nothing is shown for other engines.
import './words.js';
import { useAnswer } from '../dashboard/answers.js';
import { size } from '../dashboard/formats.js';
import { html } from '../parts/html.js';
import { language, say } from '../words.js';
import { Chart } from './Chart.js';

/**
 * @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster
 * @typedef {{ kind: 'cluster' | 'node' | 'service' | 'stack', id?: string }} Subject
 * @typedef {{ Cpu: number, Memory: number }} Amount
 * @typedef {{
 *   At: string, StepSeconds: number, Cpu: (number | null)[], Memory: (number | null)[], Measuring: number[],
 *   Nodes: Record<string, Amount>, Services: Record<string, Amount>, CpuLimit?: number, MemoryLimit?: number,
 *   Pressure?: Record<string, (number | null)[]>, Silent: { ID: string, Hostname: string, Error: string }[],
 * }} Measured
 */

const EVERY_MS = 15_000;
const NAMED = 5;
const STARVED_PERCENT = 50;

const CORES = Object.fromEntries(['en', 'es'].map((locale) => [locale, new Intl.NumberFormat(locale, { maximumFractionDigits: 3 })]));

/** @param {number} value */
const cores = (value) => CORES[language.value].format(value < 0.1 ? value : Number(value.toFixed(2)));

/** @param {number} value */
const percent = (value) => `${Math.round(value)}\u00a0%`;

/** @param {Cluster} cluster @param {Subject} of @returns {{ measured: Measured | undefined, failure: string }} */
function useMeasured({ scope }, { kind, id = '' }) {
    const { value, failure } = useAnswer(`${scope}/usage${kind === 'cluster' ? '' : `?${kind}=${encodeURIComponent(id)}`}`, [], EVERY_MS);
    return { measured: value?.At ? value : undefined, failure };
}

/**
 * Returns table columns for the current CPU and memory usage, or no columns while the usage is unknown.
 *
 * @template T
 * @param {Cluster} cluster
 * @param {'Nodes' | 'Services'} kind
 * @param {(row: T) => string[]} idsOf returns the ids whose usage is added up for a row
 * @returns {import('../dashboard/Table.js').Column<T>[]}
 */
export function useUsageColumns(cluster, kind, idsOf) {
    const { measured, failure } = useMeasured(cluster, { kind: 'cluster' });
    if (!measured || failure) return [];
    /** @param {string} label @param {keyof Amount} key @param {(value: number) => string} format */
    function column(label, key, format) {
        /** @param {T} row */
        function value(row) {
            const amounts = idsOf(row).flatMap((id) => measured?.[kind][id] ?? []);
            return amounts.length ? amounts.reduce((sum, amount) => sum + amount[key], 0) : -1;
        }
        return { label, isNumber: true, isMinor: true, value, cell: (/** @type {T} */ row) => (value(row) < 0 ? '' : format(value(row))) };
    }
    return [column(say('usage.cores'), 'Cpu', (value) => (value < 0.005 ? '<\u00a0' + cores(0.01) : cores(Number(value.toFixed(2))))), column(say('usage.memory'), 'Memory', size)];
}

/** @param {Measured['Silent']} silent */
function silentText(silent) {
    const names = silent.slice(0, NAMED).map((node) => node.Hostname || node.ID);
    return say('usage.silent', { names: names.join(', ') + (silent.length > NAMED ? ` (+${silent.length - NAMED})` : '') });
}

/**
 * Renders the last hour's CPU and memory charts of a cluster, node, service or stack. A node also gets pressure charts.
 *
 * @param {{ cluster: Cluster, of: Subject }} given
 */
export function Usage({ cluster, of }) {
    const { measured, failure } = useMeasured(cluster, of);
    if (!measured) return null;
    const { At, StepSeconds, Measuring, Silent } = measured;
    const isOfHosts = of.kind === 'cluster' || of.kind === 'node';
    const hosts = [...cluster.picture.nodes.values()].filter((node) => (of.kind === 'node' ? node.id === of.id : !Silent.some((silent) => silent.ID === node.id)));
    const cpu = isOfHosts ? hosts.reduce((sum, node) => sum + node.cpus, 0) : (measured.CpuLimit ?? 0);
    const memory = isOfHosts ? hosts.reduce((sum, node) => sum + node.memory, 0) : (measured.MemoryLimit ?? 0);
    const limitKey = isOfHosts ? 'usage.capacity' : 'usage.limit';
    const most = Math.max(...Measuring);
    /** @param {number} at */
    function noteOf(at) {
        const time = new Date(Date.parse(At) - (Measuring.length - 1 - at) * StepSeconds * 1000).toLocaleTimeString(language.value, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
        return Measuring[at] && Measuring[at] < most ? `${time} · ${say('usage.partly', { some: Measuring[at], all: most })}` : time;
    }
    const pressure = measured.Pressure ?? {};
    const waited = pressure.cpu?.at(-1) ?? 0;
    /** @param {string} title @param {(number | null)[] | undefined} values */
    const waiting = (title, values) => of.kind === 'node' && values && html`<${Chart} title=${title} values=${values} limit=${100} limitText=${say('usage.ofTime')} least=${100} format=${percent} noteOf=${noteOf} />`;
    return html`<section class="charts" aria-label=${say('usage.title')}>
        <${Chart} title=${say('usage.processor')} values=${measured.Cpu} limit=${cpu} limitText=${say(limitKey, { amount: cores(cpu) })} least=${0.02} format=${cores} noteOf=${noteOf} />
        <${Chart} title=${say('usage.memory')} values=${measured.Memory} limit=${memory} limitText=${say(limitKey, { amount: size(memory) })} least=${4 << 20} isBinary format=${size} noteOf=${noteOf} />
        ${waiting(say('usage.waitCpu'), pressure.cpu)}
        ${waiting(say('usage.waitMemory'), pressure.memory)}
        ${waiting(say('usage.waitIo'), pressure.io)}
        ${waited >= STARVED_PERCENT && html`<p class="notice">${say(of.kind === 'node' ? 'usage.starved' : 'usage.oneStarved', { share: percent(waited) })}</p>`}
        ${Silent.length > 0 && html`<p class="notice warn" title=${Silent.slice(0, NAMED).map((node) => `${node.Hostname}: ${node.Error}`).join('\n')}>${silentText(Silent)}</p>`}
        ${failure && html`<p class="notice warn">${say('usage.old', { time: noteOf(Measuring.length - 1) })}</p>`}
    </section>`;
}
