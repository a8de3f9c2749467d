// The top of a stack's page: whether the stack is well, why not, and the way back.
import { useAnswer } from '../dashboard/answers.js';
import { Ago } from '../dashboard/formats.js';
import { Locked } from '../dashboard/Locked.js';
import { problemCards, serviceCard } from '../dashboard/Problems.js';
import { urgencyOf } from '../dashboard/troubles.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { sentence } from '../parts/sentence.js';
import { attempt } from '../parts/toasts.js';
import { translate } from '../picture/reasons.js';
import { say } from '../words.js';
import { historyPath, lastRollback, returnToRelease } from './rollback.js';
import { statusOf } from './status.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */

/** Limits the cards, each of which may request a task's output. */
const CARDS_MAX = 6;

/**
 * Polls a stack's releases.
 *
 * @param {Cluster} cluster
 * @param {string} name
 * @returns {import('../dashboard/answers.js').Answer<import('./rollback.js').History>}
 */
export const useHistory = (cluster, name) => useAnswer(historyPath(cluster, name), [lastRollback.value], 2000);

/**
 * Returns a stack's problems, and their causes outside the stack, such as a node that is down.
 *
 * @param {Cluster} cluster
 * @param {string} name
 */
function selectProblems(cluster, name) {
    const all = cluster.problems.value?.problems ?? [];
    const inside = all.filter(({ id }) => cluster.conditions('stack', name).problems.includes(id));
    const causes = all.filter((cause) => !inside.includes(cause) && inside.some(({ follows }) => follows === cause.id));
    // An outside cause does not absorb its effects, because these have the remedies that a deployer can apply.
    return { inside: inside.map((problem) => (causes.some(({ id }) => id === problem.follows) ? { ...problem, follows: '' } : problem)), causes };
}

/**
 * Renders a stack's state in one sentence, the button that returns to the previous good release, and a card for each problem.
 *
 * @param {{ cluster: Cluster, stack: import('./Stacks.js').Stack, history: ReturnType<typeof useHistory> }} props
 */
export function Health({ cluster, stack: { name, services }, history }) {
    const { inside, causes } = selectProblems(cluster, name);
    const troubled = services.filter(cluster.isTroubled).sort((one, other) => urgencyOf(one) - urgencyOf(other));
    const newest = history.value?.Releases?.[0];
    const isKnown = cluster.live.freshness.value.state !== 'stale' && history.value && !history.failure;
    const [kind, key] = isKnown ? statusOf(cluster.conditions('stack', name)) : ['', 'unknown'];
    const hasFailed = key === 'failed' || key === 'returnFailed';
    const mayReturnHelp = hasFailed || (['down', 'troubled'].includes(key) && troubled.length > 0 && !causes.length && !newest?.ReturnsTo);
    const target = (mayReturnHelp && !history.value?.AtRollbackTarget && history.value?.RollbackTarget) || 0;
    const differing = history.value?.Releases?.find((release) => release.Number === target)?.Differing ?? [];
    // The return of the whole stack replaces the rollback buttons of single problems.
    const problems = [...causes, ...inside].map((problem) => ({ ...problem, actions: problem.actions.filter((action) => !target || !action.startsWith('ROLL_BACK_')) }));
    const cards = cluster.problems.value?.lists ? problemCards(cluster, problems, CARDS_MAX) : troubled.map((service) => serviceCard(cluster, service));
    const summary = newest?.Source?.Message || newest?.Source?.Subject;
    const rollback = lastRollback.value;
    const warnings = rollback.history === historyPath(cluster, name) && rollback.returnsTo === newest?.ReturnsTo ? rollback.warnings : [];
    return html`<div class=${'stack-status notice ' + kind}>
            ${kind === 'busy' ? html`<span class="spinner" />` : html`<${Icon} name=${kind === 'good' ? 'check' : kind ? 'warning' : 'clock'} />`}
            <div class="grow">
                <b role="status">${say('stacks.status.' + key, { name, target: newest?.ReturnsTo ?? 0 })}</b>
                ${newest && key !== 'unknown' && html`<div>${say('stacks.release', { number: newest.Number })}, ${newest.By && newest.By + ', '}<${Ago} at=${newest.CreatedAt} />${summary && ': ' + summary}</div>`}
                ${(hasFailed || newest?.Open || newest?.Verdict === 'succeeded') && html`<div>${translate(newest?.Cause ?? '', newest?.CauseReason)}</div>`}
                <div>${history.failure || cluster.problems.failure}</div>
                ${target > 0 && !cluster.rights.deploys(name) && html`<div>${say('stacks.deployerReturns', { number: target })} <code>panal stack rollback ${name}</code></div>`}
            </div>
            ${target > 0 && cluster.rights.changes(name, differing) && html`<${Button} icon="back" kind=${hasFailed ? 'main' : undefined} label=${say('stacks.returnTo', { number: target })} onClick=${() => attempt(() => returnToRelease(cluster, name, target))} />`}
        </div>
        <${Locked} rights=${cluster.rights} services=${services} />
        ${warnings.length > 0 && html`<div class="notice warn" role="alert">${warnings.map(sentence)}</div>`}
        ${cards.length > 0 && html`<div class="troubles">${cards.slice(0, CARDS_MAX)}</div>`}
        ${cards.length > CARDS_MAX && html`<p class="soft">${say('stacks.moreChanges', { count: cards.length - CARDS_MAX })}</p>`}`;
}
