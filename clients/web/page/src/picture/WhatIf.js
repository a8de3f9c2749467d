// Forecasts the effects of losing or draining a node, like `panal node what-if`.
import { useAnswer } from '../dashboard/answers.js';
import { Answered, Section } from '../dashboard/Page.js';
import { html } from '../parts/html.js';
import { explained } from '../parts/sentence.js';
import { say } from '../words.js';

/** @typedef {{ Severity: 'critical' | 'warning' | 'note', Object: { Name: string }, Effect: string, Cure: string, Explanation?: Explanation }} Consequence */
/** @typedef {{ Survives?: boolean, Partial?: boolean, Consequences?: Consequence[] }} Forecast empty from Docker */

/** The polling interval. Each request runs a manager's scheduler, so the page does not refetch at each change. */
const EVERY_MS = 10000;
const SHOWN = 20;
const MARKS = { critical: 'bad', warning: 'warn', note: 'good' };

/** @param {Forecast} forecast */
const verdictOf = ({ Survives, Consequences = [] }) => (!Survives ? 'fails' : Consequences.some(({ Severity }) => Severity === 'warning') ? 'harms' : 'survives');

/** @param {Forecast} forecast */
const listOf = ({ Consequences: all = [] }) =>
    all.length > 0 &&
    html`<ul class="consequences card">
        ${all.slice(0, SHOWN).map(
            (one) => html`<li>
                <p class="row"><b>${one.Object.Name || 'Swarm'}</b><span class=${'mark ' + MARKS[one.Severity]}>${say('picture.whatIf.' + one.Severity)}</span></p>
                ${explained(one.Effect, one.Explanation?.Reason)} ${one.Cure && html`<div class="soft">${explained(one.Cure, one.Explanation?.Remedy)}</div>`}
            </li>`,
        )}
        ${all.length > SHOWN && html`<li class="soft">${say('picture.whatIf.more', { count: all.length - SHOWN })}</li>`}
    </ul>`;

/**
 * Renders the section of a node's page that forecasts the loss of the node. Renders nothing for Docker.
 *
 * @param {{ scope: string, node: ClusterNode }} given
 */
export function IfItDies({ scope, node }) {
    const response = useAnswer(`${scope}/nodes/${node.id}/what-if`, [node.availability, node.role], EVERY_MS);
    if (response.value ? !response.value.Consequences : !response.failure) return null;
    /** @param {Forecast} forecast */
    const renderForecast = (forecast) => html`<p>${say('picture.whatIf.' + verdictOf(forecast))} ${forecast.Partial && say('picture.whatIf.partial')}</p>${listOf(forecast)}`;
    return html`<${Section} title=${say('picture.whatIf.title')}><${Answered} answer=${response}>${renderForecast}<//><//>`;
}

/** Renders the forecast effects of a drain, for the confirmation dialog. @param {{ scope: string, id: string }} given */
export function IfDrained({ scope, id }) {
    return html`<${Answered} answer=${useAnswer(`${scope}/nodes/${id}/what-if?drain=1`)}>${listOf}<//>`;
}
