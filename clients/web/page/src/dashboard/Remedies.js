// The buttons of a problem's remedy. The leader names the actions (`RemedyAction`), and the user's rights select among them.
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { attempt, showToast } from '../parts/toasts.js';
import { confirmAndRun, confirmRollBack } from '../picture/actions.js';
import * as engine from '../picture/engine.js';
import { navigate } from '../route.js';
import { ask, findReason, Refusal } from '../server.js';
import { returnToRelease } from '../stacks/rollback.js';
import { begin, failOver, move, restore } from '../volumes/actions.js';
import { say } from '../words.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */
/** @typedef {import('./Problems.js').Problem} Problem */

/**
 * Returns the stack of a problem's service, route or volume; empty if there is none.
 *
 * @param {Cluster} cluster
 * @param {Problem} problem
 */
export function findStack({ picture, rights }, { type, object, name }) {
    if (type !== 'volume') return picture.services.get(object)?.stack ?? '';
    return [...picture.services.values()].find((service) => service.volumes.includes(name))?.stack ?? rights.stackOf(name) ?? '';
}

/** Spreads a service's tasks, or throws the reason why none can move. @param {Cluster} cluster @param {Problem} problem */
async function rebalance({ scope }, { object, name }) {
    const path = engine.engineOf(scope) + '/panal/rebalance';
    const plan = await ask('GET', `${path}/plan?services=${object}`);
    const obstacle = plan.Moves.length ? undefined : plan.Staying[0]?.Reason;
    if (obstacle) throw new Refusal(409, obstacle, true, await findReason(obstacle));
    if (!plan.Moves.length) throw new Refusal(409, say('dashboard.nothingMoves'));
    const moves = html`<ul class="consequences card">${plan.Moves.map((/** @type {Record<string, string>} */ { Task, From, To }) => html`<li>${Task}: ${From} → ${To}</li>`)}</ul>`;
    await confirmAndRun('dashboard.rebalance', name, () => ask('POST', `${path}?services=${object}`), moves);
}

/**
 * Returns each action's label, whether the user may take it, and what it does to the problem's object.
 *
 * @param {Cluster} cluster
 * @param {Problem} problem
 * @returns {Record<string, [label: string, isAllowed: boolean, run: () => Promise<unknown>]>}
 */
function describeActions(cluster, problem) {
    const { scope, rights } = cluster;
    const { object, name } = problem;
    const stack = findStack(cluster, problem);
    const affected = [...cluster.picture.services.values()].filter(({ id, volumes }) => (problem.type === 'volume' ? volumes.includes(name) : id === object));
    const deploys = rights.changes(stack, affected.map((member) => member.name));
    const service = cluster.picture.services.get(object)?.name ?? name;
    /** @param {string} path @param {string} success the key of the message */
    const post = (path, success) => () => ask('POST', engine.engineOf(scope) + path, {}).then(() => showToast(say(success), 'good'));
    /** Acts on the volume as it is now, and leads to its page, which shows the progress. @param {typeof move} action */
    const onVolume = (action) => async () => {
        const volume = (await ask('GET', scope + '/volumes')).volumes.find((/** @type {{ name: string }} */ candidate) => candidate.name === name);
        if (!volume) throw new Refusal(404, say('volumes.unknown', { name }));
        if (await action(cluster, volume)) await navigate(cluster.link('volumes', name));
    };
    return {
        ROLL_BACK_STACK: ['dashboard.returnStack', deploys, () => returnToRelease(cluster, stack)],
        ROLL_BACK_SERVICE: ['picture.rollBack', deploys, () => confirmRollBack(scope, object, service)],
        RESTART_SERVICE: ['picture.restart', deploys, () => confirmAndRun('picture.restart', service, () => engine.restart(scope, object))],
        KEEP_SERVICE: ['dashboard.keepService', deploys, () => engine.changeService(scope, object, () => {})],
        REBALANCE_SERVICE: ['dashboard.rebalance', rights.admin, () => rebalance(cluster, problem)],
        RENEW_CERTIFICATE: ['dashboard.renew', rights.admin, post(`/panal/routes/${encodeURIComponent(name.split('/')[0])}/renew`, 'dashboard.renewing')],
        BACK_UP_VOLUME: ['volumes.backUp', deploys, onVolume((_, volume) => begin(cluster, volume, 'backup'))],
        VERIFY_VOLUME: ['volumes.verify', deploys && rights.has('verify'), onVolume((_, volume) => begin(cluster, volume, 'verify'))],
        RESTORE_VOLUME: ['volumes.restore', deploys, onVolume(restore)],
        FAIL_OVER_VOLUME: ['volumes.takeOver', deploys && rights.has('takeover'), onVolume(failOver)],
        MOVE_VOLUME: ['volumes.move', deploys && rights.has('move'), onVolume(move)],
        CANCEL_TRANSFER: ['volumes.cancel.transfer', deploys, onVolume((_, volume) => begin(cluster, volume, 'cancel'))],
        BACK_UP_SWARM: ['volumes.backUp', rights.admin, post('/panal/swarm/backup', 'dashboard.swarmSaved')],
    };
}

/**
 * Renders a button for each action of a problem that the user may take.
 *
 * @param {{ cluster: Cluster, problem: Problem, isNamed?: boolean }} props `isNamed`: the buttons are on the card of another object
 */
export function Remedies({ cluster, problem, isNamed }) {
    const running = useSignal('');
    const actions = describeActions(cluster, problem);
    const allowed = problem.actions.filter((action) => actions[action]?.[1]);
    /** @param {string} action */
    async function run(action) {
        running.value = action;
        await attempt(actions[action][2]);
        running.value = '';
        cluster.problems.again();
    }
    if (!allowed.length) return null;
    return html`<div class="remedies">
        ${isNamed && html`<b>${problem.name}</b>`}
        ${allowed.map((action) => html`<${Button} key=${action} label=${say(actions[action][0])} busy=${running.value === action} onClick=${() => run(action)} />`)}
    </div>`;
}
