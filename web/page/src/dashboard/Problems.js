// Shows the problems that the leader reports. Docker reports none, so the rules of troubles.js apply there.
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { sentence } from '../parts/sentence.js';
import { say } from '../words.js';
import { useAnswer } from './answers.js';
import { ServiceTrouble, TroubleCard } from './Trouble.js';
import { isCritical, looksTroubled, urgencyOf } from './troubles.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */
/** @typedef {{ id: string, severity: string, type: string, object: string, name: string, since: string, cause: string, cure: string, follows: string }} Problem */

/** The polling interval. A problem can arise merely because time passes, without any event. */
const EVERY_MS = 3000;
const EFFECTS = 12;

/**
 * Polls the leader's list of problems. `lists` is false if the engine has no such list.
 *
 * @param {string} scope
 * @param {Picture | null} picture null disables the request
 * @returns {import('./answers.js').Answer<{ lists: boolean, problems: Problem[] }>}
 */
export const useProblems = (scope, picture) => useAnswer(picture?.reachable ? scope + '/problems' : null, [picture?.services.size], EVERY_MS);

/** @param {Cluster} cluster @param {Problem} problem */
function linkOf({ link }, { type, object, name }) {
    if (type === 'node') return link('nodes', object);
    if (type === 'service' || type === 'volume') return link(type + 's', name);
    return type === 'route' ? link('routes') : undefined;
}

/** @param {Problem} problem */
const kindOf = (problem) => (problem.severity === 'critical' ? 'bad' : 'warn');

/** @param {Cluster} cluster @param {Problem[]} effects */
const effectList = (cluster, effects) =>
    effects.length > 0 &&
    html`<p class="several">
        <span class="soft">${say('dashboard.affects')}</span>
        ${effects.slice(0, EFFECTS).map((effect) => html`<a key=${effect.id} class=${'mark ' + kindOf(effect)} title=${effect.cause} href=${linkOf(cluster, effect) ?? cluster.link('nodes')}>${effect.type === 'volume' && html`<${Icon} name="disk" />`}${effect.name || say('dashboard.managers')}</a>`)}
        ${effects.length > EFFECTS && html`<span class="soft">+${effects.length - EFFECTS}</span>`}
    </p>`;

/**
 * Returns a card for each root cause and its effects, critical problems first. A service's card includes the last output of a
 * failed task.
 *
 * @param {Cluster} cluster
 * @param {Problem[]} problems
 * @param {number} detailed the number of leading cards that may request task output
 */
export function problemCards(cluster, problems, detailed) {
    const serviceOf = (/** @type {Problem} */ problem) => (problem.type === 'service' ? cluster.picture.services.get(problem.object) : undefined);
    const rank = (/** @type {ClusterService | undefined} */ service) => (service ? urgencyOf(service) : -1);
    const listed = new Set(problems.map(({ id }) => id));
    return problems
        .filter(({ follows }) => !listed.has(follows))
        .sort((one, other) => kindOf(one).localeCompare(kindOf(other)) || rank(serviceOf(one)) - rank(serviceOf(other)))
        .map((problem, at) => {
            const service = serviceOf(problem);
            const effects = effectList(cluster, problems.filter(({ follows }) => follows === problem.id));
            if (service && looksTroubled(service)) return html`<${ServiceTrouble} key=${problem.id} cluster=${cluster} service=${service} severity=${kindOf(problem)} isBrief=${at >= detailed}>${effects}<//>`;
            return html`<${TroubleCard} key=${problem.id} kind=${kindOf(problem)} name=${problem.name || 'Swarm'} link=${linkOf(cluster, problem)} at=${problem.since}>
                ${problem.cause ? [problem.cause, problem.cure].filter(Boolean).map(sentence) : html`<p>${say('dashboard.askAdministrator')}</p>`}
                ${effects}
            <//>`;
        });
}

/**
 * Renders the card, or cards, that explain an unhealthy service.
 *
 * @param {Cluster} cluster
 * @param {ClusterService} service
 * @param {boolean} [isOnItsPage]
 */
export function serviceCard(cluster, service, isOnItsPage) {
    if (looksTroubled(service)) return html`<${ServiceTrouble} key=${service.id} cluster=${cluster} service=${service} severity=${isCritical(cluster.problems.value, service) ? 'bad' : undefined} isOnItsPage=${isOnItsPage} />`;
    return problemCards(cluster, cluster.problems.value?.problems.filter(({ object }) => object === service.id) ?? [], 0);
}
