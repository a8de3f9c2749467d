// Lists the leader's decisions of the last week, newest first.
import { html } from '../parts/html.js';
import { formatAction, formatCause, useDecisions } from '../picture/decisions.js';
import { language, say } from '../words.js';
import { Section } from './Page.js';

/**
 * Renders the list of decisions, or nothing for a swarm without decisions, such as Docker's.
 *
 * @param {{ cluster: import('./Dashboard.js').Cluster }} given
 */
export function Decisions({ cluster }) {
    const { value: decisions = [], failure } = useDecisions(cluster.scope, cluster.picture);
    if (!decisions.length && !failure) return null;
    const dates = new Intl.DateTimeFormat(language.value, { dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23' });
    return html`<${Section} title=${say('dashboard.decisions')} note=${failure || say('dashboard.decisionsPeriod')}>
        <ul class="lines card decisions" tabindex="0" aria-label=${say('dashboard.decisions')}>
            ${[...decisions].reverse().map(
                (decision) => html`<li>
                    <time class="soft" datetime=${decision.Time}>${dates.format(Date.parse(decision.Time))}</time>
                    <b>${decision.Object.Type}/${decision.Object.Name}</b>
                    <span class=${decision.Level === 'warning' ? 'mark warn' : 'mark'}>${formatAction(decision)}</span>
                    <span>${formatCause(decision)}</span>
                </li>`,
            )}
        </ul>
    <//>`;
}
