// Cards that explain one problem and link to the affected object.
import { LastOutput } from '../logs/LastOutput.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { reasonOf } from '../picture/reasons.js';
import { conditionOf } from '../picture/states.js';
import { say } from '../words.js';
import { useAnswer } from './answers.js';
import { Ago } from './formats.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */

const LINES = 4;

/**
 * Renders the frame of a problem card: severity (`kind`), the object's name, status badge and time.
 *
 * @param {{ kind: string, name: string, link?: string, mark?: string, at?: string, children?: unknown }} given
 */
export function TroubleCard({ kind, name, link, mark, at, children }) {
    return html`<article class=${'trouble card ' + kind}>
        <header>
            <${Icon} name=${kind === 'bad' ? 'warning' : 'clock'} />
            ${link ? html`<a href=${link}>${name}</a>` : html`<b>${name}</b>`}
            ${mark && html`<span class=${'mark ' + kind}>${mark}</span>`}
            ${at && html`<span class="soft"><${Ago} at=${at} /></span>`}
        </header>
        ${children}
    </article>`;
}

/** @param {NonNullable<ClusterService['failures']>} failures */
function failuresText({ count, atLeast, exit, errorReason }) {
    const times = say(atLeast ? 'dashboard.failedAtLeast' : count === 1 ? 'dashboard.failedOnce' : 'dashboard.failedTimes', { count });
    const hasOwnReason = errorReason && errorReason.Kind !== 'EXIT';
    return html`${times} ${hasOwnReason || exit === null ? reasonOf(errorReason) : say(count === 1 ? 'dashboard.exited' : 'dashboard.lastExited', { exit })}`;
}

/** Why tasks of a service do not run, each reason once. @param {Picture} picture @param {ClusterService} service */
function reasonsOf(picture, service) {
    const late = [...picture.tasks.values()].filter((task) => task.service === service.id && task.error && task.wanted !== 'shutdown' && task.id !== service.failures?.task);
    return [...new Set(late.map((task) => reasonOf(task.errorReason)))].slice(0, 3);
}

/**
 * Renders why a service is unhealthy: a paused update, failures, missing tasks and the last output.
 *
 * @param {{ cluster: Cluster, service: ClusterService, isOnItsPage?: boolean, isBrief?: boolean, severity?: string, children?:
 *   unknown }} given `isBrief`:
 *     without the last output, which costs a request; `severity`: the severity that the leader reports, if any
 */
export function ServiceTrouble({ cluster, service, isOnItsPage, isBrief, severity, children }) {
    const [kind, text] = conditionOf(service);
    const { failures, running, wanted } = service;
    const about = isOnItsPage ? { name: say('dashboard.whatIsWrong') } : { name: service.name, link: cluster.link('services', service.name), mark: text };
    const repeatsFailure = failures?.error && service.updateMessage?.endsWith(failures.error);
    const isShort = !service.mode.endsWith('job') && service.condition !== 'crashing' && running < wanted;
    return html`<${TroubleCard} kind=${severity ?? kind} at=${failures?.at} ...${about}>
        ${service.condition === 'paused' && html`<p>${say('dashboard.updatePaused')} ${service.updateMessage && !repeatsFailure && reasonOf(service.updateReason)}</p>`}
        ${failures && html`<p>${failuresText(failures)}</p>`}
        ${isShort && html`<p>${say('dashboard.runningOf', { running, wanted })}</p>`}
        ${reasonsOf(cluster.picture, service).map((reason) => html`<p key=${reason}>${reason}</p>`)}
        ${service.condition === 'waiting' && html`<p><a href=${cluster.link('services', service.name, 'placement')}>${say('dashboard.whyEachNode')}</a></p>`}
        ${failures?.task && failures.exit !== null && !isBrief && html`<${LastOutput} scope=${cluster.scope} task=${failures.task} lines=${LINES} />`}
        ${children}
    <//>`;
}

/**
 * Renders the last lines of a service's newest task in a state. That explains a problem of a service whose tasks run.
 *
 * @param {{ cluster: Cluster, service: ClusterService, state: 'running' | 'failed' }} props
 */
export function NewestOutput({ cluster, service, state }) {
    /** @type {ClusterTask[]} */
    const tasks = useAnswer(`${cluster.scope}/services/${service.id}/tasks`, [service.updatedAt, service.running]).value ?? [];
    const task = tasks.find((candidate) => candidate.state === state);
    return task && html`<${LastOutput} scope=${cluster.scope} task=${task.id} lines=${LINES} />`;
}
