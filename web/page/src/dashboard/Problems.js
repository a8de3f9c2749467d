// The swarm's own list of problems. Only Docker has none, and gets the rules of troubles.js.
import { html } from '../parts/html.js';
import { language, say } from '../words.js';
import { useAnswer } from './answers.js';
import { ServiceTrouble, TroubleCard } from './Trouble.js';
import { looksTroubled, urgencyOf } from './troubles.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */
/** @typedef {{ id: string, severity: string, type: string, object: string, name: string, since: string, cause: string, cure: string }} Problem */

/** Time alone makes a problem, so no event reports it. */
const EVERY_MS = 3000;

/** @param {string} scope @param {Picture | null} picture null asks nothing @returns {import('./answers.js').Answer<{ lists: boolean, problems: Problem[] }>} */
export const useProblems = (scope, picture) => useAnswer(picture?.reachable ? scope + '/problems' : null, [picture?.services.size], EVERY_MS);

/** The swarm speaks English, and puts commands between backticks. @param {string} text */
const sentence = (text) =>
    html`<p lang=${language.value === 'en' ? undefined : 'en'}>${(text[0].toUpperCase() + text.slice(1)).split('`').map((part, at) => (at % 2 ? html`<code>${part}</code>` : part))}</p>`;

/** @param {Cluster} cluster @param {Problem} problem */
function linkOf({ link }, { type, object, name }) {
    if (type === 'node') return link('nodes', object);
    if (type === 'service' || type === 'volume') return link(type + 's', name);
    return type === 'route' ? link('routes') : undefined;
}

/**
 * A card for each problem. That of a service also has its tasks' last output.
 *
 * @param {Cluster} cluster @param {Problem[]} problems @param {number} detailed so many first cards may ask for output
 */
export function problemCards(cluster, problems, detailed) {
    const serviceOf = (/** @type {Problem} */ problem) => (problem.type === 'service' ? cluster.picture.services.get(problem.object) : undefined);
    const rank = (/** @type {ClusterService | undefined} */ service) => (service ? urgencyOf(service) : -1);
    return problems
        .toSorted((one, other) => rank(serviceOf(one)) - rank(serviceOf(other)))
        .map((problem, at) => {
            const service = serviceOf(problem);
            if (service && looksTroubled(service)) return html`<${ServiceTrouble} key=${problem.id} cluster=${cluster} service=${service} isBrief=${at >= detailed} />`;
            const kind = problem.severity === 'critical' ? 'bad' : 'warn';
            return html`<${TroubleCard} key=${problem.id} kind=${kind} name=${problem.name || 'Swarm'} link=${linkOf(cluster, problem)} at=${problem.since}>
                ${problem.cause ? [problem.cause, problem.cure].filter(Boolean).map(sentence) : html`<p>${say('dashboard.askAdministrator')}</p>`}
            <//>`;
        });
}

/** The card of a service that is in trouble. @param {Cluster} cluster @param {ClusterService} service @param {boolean} [isOnItsPage] */
export function serviceCard(cluster, service, isOnItsPage) {
    if (looksTroubled(service)) return html`<${ServiceTrouble} key=${service.id} cluster=${cluster} service=${service} isOnItsPage=${isOnItsPage} />`;
    return problemCards(cluster, cluster.problems.value?.problems.filter(({ object }) => object === service.id) ?? [], 0);
}
