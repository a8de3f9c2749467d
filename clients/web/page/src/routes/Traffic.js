// Charts of the last hour's traffic on a service's routes. A route without requests has no charts.
import './words.js';
import '../usage/words.js';
import { useAnswer } from '../dashboard/answers.js';
import { Section } from '../dashboard/Page.js';
import { html } from '../parts/html.js';
import { Chart } from '../usage/Chart.js';
import { language, say } from '../words.js';

/** @typedef {{ Requests: number, Errors: number, Timeouts: number, WaitMillis: number }} Counts */

const STEPS = 240;
const STEP_SECONDS = 15;

/** @type {{ title: () => string, unit: string, least: number, limit: number, of: (step: Counts) => number | null }[]} */
const CURVES = [
    { title: () => say('routes.rate'), unit: '', least: 1, limit: 0, of: (step) => step.Requests / STEP_SECONDS },
    { title: () => say('routes.failures'), unit: '\u00a0%', least: 100, limit: 100, of: (step) => (100 * (step.Errors + step.Timeouts)) / (step.Requests || 1) },
    { title: () => say('routes.wait'), unit: '\u00a0ms', least: 10, limit: 0, of: (step) => (step.Requests ? step.WaitMillis / step.Requests : null) },
];

/** @param {number} at */
const noteOf = (at) => new Date(Date.now() - (STEPS - at) * STEP_SECONDS * 1000).toLocaleTimeString(language.value, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });

/** @param {(typeof CURVES)[number]} curve @param {Counts[]} steps */
function chartOf({ title, unit, least, limit, of }, steps) {
    const values = [...Array(STEPS - steps.length).fill(null), ...steps.map(of)];
    const format = (/** @type {number} */ value) => value.toLocaleString(language.value, { maximumFractionDigits: value < 10 ? 1 : 0 }) + unit;
    return html`<${Chart} title=${title()} values=${values} limit=${limit} limitText="" least=${least} format=${format} noteOf=${noteOf} />`;
}

/**
 * Renders the request rate, failure rate and mean latency of each route of a service.
 *
 * @param {{ cluster: import('../dashboard/Dashboard.js').Cluster, service: ClusterService }} given
 */
export function Traffic({ cluster, service }) {
    /** @type {{ Name: string, Steps?: Counts[] }[]} */
    const routes = useAnswer(`${cluster.scope}/traffic/${service.name}`, [], 5_000).value?.Routes ?? [];
    return routes.map(({ Name, Steps }) => html`<${Section} key=${Name} title=${say('routes.traffic', { name: Name })}>
        <div class="charts">${CURVES.map((curve) => chartOf(curve, Steps ?? []))}</div>
    <//>`);
}
