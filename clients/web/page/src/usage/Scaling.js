// The autoscaling section of a service's page.
import './words.js';
import { useAnswer } from '../dashboard/answers.js';
import { Ago } from '../dashboard/formats.js';
import { Section } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { html } from '../parts/html.js';
import { reasonOf } from '../picture/reasons.js';
import { language, say } from '../words.js';
import { Chart } from './Chart.js';

/** @typedef {{ At: string, Count: number, Reason: string, Why: Reason }} Step */
/** @typedef {{ Min: number, Max: number, Count: number, Measure: string, At: string, History: { Points: { Load: number, Count: number }[], Load: number, Hold: string }, HoldReason: Reason, Steps: Step[] }} Status */

const POINTS = 240;
const POINT_MS = 15_000;

/**
 * Renders the load, the replica count and the recent scaling steps. Renders nothing unless the service scales by load.
 *
 * @param {{ cluster: import('../dashboard/Dashboard.js').Cluster, service: ClusterService }} given
 */
export function Scaling({ cluster, service }) {
    /** @type {Status | undefined} */
    const status = useAnswer(`${cluster.scope}/scaling/${service.id}`, [service.updatedAt], 5_000).value;
    if (!status?.At) return null;
    const { Min, Max, Count, Measure, At, History, Steps } = status;
    // Each point holds the peak of its interval, but the last point must show the current values.
    const points = [...History.Points.slice(1 - POINTS), { Load: History.Load, Count }];
    const valuesOf = (/** @type {'Load' | 'Count'} */ key) => [...Array(POINTS - points.length).fill(null), ...points.map((point) => point[key])];
    const format = (/** @type {number} */ value) => value.toLocaleString(language.value, { maximumFractionDigits: value < 10 ? 2 : 0 });
    const noteOf = (/** @type {number} */ at) => new Date(Date.parse(At) - (POINTS - 1 - at) * POINT_MS).toLocaleTimeString(language.value, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
    /** @type {import('../dashboard/Table.js').Column<Step>[]} */
    const columns = [
        { label: say('dashboard.changed'), value: (step) => step.At, cell: (step) => html`<${Ago} at=${step.At} />` },
        { label: say('usage.tasks'), isNumber: true, value: (step) => step.Count, cell: (step) => step.Count },
        { label: say('picture.reason'), value: (step) => step.Reason, cell: (step) => reasonOf(step.Why) },
    ];
    return html`<section class="charts" aria-label=${say('usage.scaling')}>
            <${Chart} title=${say(Measure === 'cpu' ? 'usage.load' : 'usage.requests')} values=${valuesOf('Load')} limit=${0} limitText="" least=${Measure === 'cpu' ? 0.02 : 2} format=${format} noteOf=${noteOf} />
            <${Chart} title=${say('usage.tasks')} values=${valuesOf('Count')} limit=${Max} limitText=${say('usage.range', { min: Min, max: Max })} least=${2} format=${format} noteOf=${noteOf} />
            ${History.Hold && html`<p class="notice">${say('usage.held', { why: reasonOf(status.HoldReason) })}</p>`}
        </section>
        <${Section} title=${say('usage.scaling')}>
            <${Table} label=${say('usage.scaling')} rows=${Steps.toReversed()} columns=${columns} keyOf=${(/** @type {Step} */ step) => step.At} empty=${say('usage.noSteps')} />
        <//>`;
}
