// A week of a stack's requests and their 95th percentile, with a line at each release.
import './words.js';
import '../usage/words.js';
import { useAnswer } from '../dashboard/answers.js';
import { number } from '../dashboard/formats.js';
import { Section } from '../dashboard/Page.js';
import { html } from '../parts/html.js';
import { Chart } from '../usage/Chart.js';
import { language, say } from '../words.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {{ Since: string, Release: number, Requests: number, Errors: number, P95Millis: number }} Period */

/** The polling interval. Each request makes all nodes read their records. */
const EVERY_MS = 60_000;
const HOUR_MS = 3_600_000;

/**
 * Polls the last week's requests to a stack.
 *
 * @param {Cluster} cluster
 * @param {string | null} stack null disables the request
 * @param {'release' | 'hour'} step
 * @param {number} [newest] the number of the newest release
 * @returns {import('../dashboard/answers.js').Answer<{ Periods?: Period[], Silent?: string[] }>}
 */
export const useWeek = ({ scope }, stack, step, newest) => useAnswer(stack && `${scope}/requests/${encodeURIComponent(stack)}?hourly=${step === 'hour'}`, [newest], EVERY_MS);

/** Renders the charts of a stack that has a route. @param {{ cluster: Cluster, stack: string, releases: import('../stacks/rollback.js').Release[] }} props */
export function Week({ cluster, stack, releases }) {
    const { value: { Periods: hours = [], Silent: silent = [] } = {}, failure } = useWeek(cluster, stack, 'hour');
    if (!hours.length && !failure) return null;
    const steps = releases.map((release) => Math.floor((Date.parse(release.CreatedAt) - Date.parse(hours[0]?.Since)) / HOUR_MS));
    /** @param {number} at */
    function noteOf(at) {
        const time = new Date(hours[at].Since).toLocaleString(language.value, { weekday: 'short', hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
        return steps.includes(at) ? `${time}, ${say('stacks.release', { number: releases[steps.indexOf(at)].Number })}` : time;
    }
    const shared = { limit: 0, limitText: '', least: 10, noteOf, isWeek: true, marks: steps.filter((at) => at >= 0 && at < hours.length) };
    return html`<${Section} title=${say('routes.week')} note=${failure || (silent.length ? say('usage.silent', { names: silent.join(', ') }) : say('routes.weekMarks'))}>
        ${hours.length > 0 && html`<div class="charts">
            <${Chart} title=${say('routes.hourly')} values=${hours.map((hour) => hour.Requests)} format=${number} ...${shared} />
            <${Chart} title="p95" values=${hours.map((hour) => (hour.Requests ? hour.P95Millis : null))} format=${(/** @type {number} */ millis) => number(millis) + '\u00a0ms'} ...${shared} />
        </div>`}
    <//>`;
}
