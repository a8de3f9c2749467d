// Shows the problems that the leader reports. Docker reports none, so the rules of troubles.js apply there.
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { explained } from '../parts/sentence.js';
import { translate } from '../picture/reasons.js';
import { say } from '../words.js';
import { useAnswer } from './answers.js';
import { findStack, Remedies } from './Remedies.js';
import { NewestOutput, ServiceTrouble, TroubleCard } from './Trouble.js';
import { looksTroubled, urgencyOf } from './troubles.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */
/** @typedef {{ id: string, severity: string, type: string, object: string, name: string, since: string, cause: string, cure: string, follows: string, refersToTasks: boolean, actions: string[], explanation?: Explanation }} Problem */

/** The polling interval. A problem can arise merely because time passes, without any event. */
const EVERY_MS = 3000;
const EFFECTS = 12;
const STACK_LINKS_MAX = 3;

/**
 * Polls the leader's list of problems. `lists` is false if the engine has no such list.
 *
 * @param {string} scope
 * @param {Picture | null} picture null disables the request
 * @returns {import('./answers.js').Answer<{ lists: boolean, problems: Problem[], conditions: import('./conditions.js').Sent[] }>}
 */
export const useProblems = (scope, picture) => useAnswer(picture?.reachable ? scope + '/problems' : null, [[...(picture?.services.values() ?? [])].map(({ condition, updatedAt }) => condition + updatedAt).join()], EVERY_MS);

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
        ${effects.slice(0, EFFECTS).map((effect) => html`<a key=${effect.id} class=${'mark ' + kindOf(effect)} title=${translate(effect.cause, effect.explanation?.Reason)} href=${linkOf(cluster, effect) ?? cluster.link('nodes')}>${effect.type === 'volume' && html`<${Icon} name="disk" />`}${effect.name || say('dashboard.managers')}</a>`)}
        ${effects.length > EFFECTS && html`<span class="soft">+${effects.length - EFFECTS}</span>`}
    </p>`;

/** Renders a remedy, unless it only refers to what a service's card shows anyway. @param {Problem} problem */
const renderAdvice = ({ cure, refersToTasks, explanation }) => !refersToTasks && explained(cure, explanation?.Remedy);

/** Renders the output behind failing requests or an undone update. @param {Cluster} cluster @param {Problem} problem */
function renderOutput(cluster, { type, object, actions }) {
    const service = cluster.picture.services.get(object);
    const hasOutput = type === 'route' ? actions.includes('RESTART_SERVICE') : service?.update.startsWith('rollback');
    return service && hasOutput && html`<${NewestOutput} cluster=${cluster} service=${service} state=${type === 'route' ? 'running' : 'failed'} />`;
}

/**
 * Returns a card for each root cause and its effects, critical problems first. A service's card includes the last output of a
 * failed task.
 *
 * @param {Cluster} cluster
 * @param {Problem[]} problems
 * @param {number} detailed the number of leading cards that may request task output
 * @param {boolean} [linksStacks] whether each card leads to the page of its stack
 */
export function problemCards(cluster, problems, detailed, linksStacks) {
    const serviceOf = (/** @type {Problem} */ problem) => (problem.type === 'service' ? cluster.picture.services.get(problem.object) : undefined);
    const rank = (/** @type {ClusterService | undefined} */ service) => (service ? urgencyOf(service) : -1);
    const listed = new Set(problems.map(({ id }) => id));
    return problems
        .filter(({ follows }) => !listed.has(follows))
        .sort((one, other) => kindOf(one).localeCompare(kindOf(other)) || rank(serviceOf(one)) - rank(serviceOf(other)))
        .map((problem, at) => {
            const service = serviceOf(problem);
            const effects = problems.filter(({ follows }) => follows === problem.id);
            const stacks = new Set(linksStacks ? [problem, ...effects].map((affected) => findStack(cluster, affected)).filter(Boolean) : []);
            const footer = html`<${Remedies} cluster=${cluster} problem=${problem} />
                ${effectList(cluster, effects)}
                ${effects.filter(({ actions }) => actions.includes('FAIL_OVER_VOLUME')).map((effect) => html`<${Remedies} key=${effect.id} cluster=${cluster} problem=${effect} isNamed />`)}
                ${stacks.size > 0 && html`<div class="remedies">${[...stacks].slice(0, STACK_LINKS_MAX).map((name) => html`<a class="button" href=${cluster.link('stacks', name)}>${say('dashboard.openStack', { name })}</a>`)}</div>`}`;
            if (service && looksTroubled(service) && problem === problems.find((first) => serviceOf(first) === service)) return html`<${ServiceTrouble} key=${problem.id} cluster=${cluster} service=${service} severity=${kindOf(problem)} isBrief=${at >= detailed}>${renderAdvice(problem)}${footer}<//>`;
            return html`<${TroubleCard} key=${problem.id} kind=${kindOf(problem)} name=${problem.name || 'Swarm'} link=${linkOf(cluster, problem)} at=${problem.since}>
                ${problem.cause ? [explained(problem.cause, problem.explanation?.Reason), explained(problem.cure, problem.explanation?.Remedy)] : html`<p>${say('dashboard.askAdministrator')}</p>`}
                ${at < detailed && renderOutput(cluster, problem)}
                ${footer}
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
    const problem = cluster.problems.value?.problems.find(({ type, object }) => type === 'service' && object === service.id);
    const remedy = problem && html`${renderAdvice(problem)}<${Remedies} cluster=${cluster} problem=${problem} />`;
    if (looksTroubled(service)) return html`<${ServiceTrouble} key=${service.id} cluster=${cluster} service=${service} severity=${cluster.conditions('service', service.name).level === 'critical' ? 'bad' : undefined} isOnItsPage=${isOnItsPage}>${remedy}<//>`;
    return problemCards(cluster, cluster.problems.value?.problems.filter(({ object }) => object === service.id) ?? [], 0);
}
