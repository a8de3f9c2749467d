// The warnings above the map: services that keep failing, and tasks that have no node.
import { groupBy } from '../parts/groupBy.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { say } from '../words.js';
import { reasonOf } from './reasons.js';
import { servicesInOrder } from './scene.js';
import { conditionOf } from './states.js';

/** Counts unscheduled tasks, grouped by service and reason. @param {Picture} picture */
export function waitingOf(picture) {
    // A new task has no error until the leader's next scheduling pass, and is ignored.
    const waiting = [...picture.tasks.values()].filter((task) => !task.node && task.error);
    return [...groupBy(waiting, (task) => task.service + ' ' + task.error).values()].map((tasks) => ({ service: tasks[0].service, reason: tasks[0].error, why: tasks[0].errorReason, count: tasks.length }));
}

/**
 * Renders a line for each failing service and each group of unscheduled tasks.
 *
 * @param {{ view: import('./view.js').View }} given
 */
export function Troubles({ view }) {
    const picture = view.found.value;
    if (!picture) return null;
    const failing = servicesInOrder(picture).flatMap((service) => {
        const [kind, text] = conditionOf(service);
        return kind === 'bad' && service.failures ? [{ service: service.id, kind, text, reason: service.failures.error, why: service.failures.errorReason }] : [];
    });
    const waiting = waitingOf(picture).map(({ service, reason, why, count }) => ({ service, kind: 'warn', text: say(count === 1 ? 'picture.waits' : 'picture.wait', { count }), reason, why }));
    if (!failing.length && !waiting.length) return null;
    return html`<div class="picture-troubles" role="status" tabindex="0">
        ${[...failing, ...waiting].map(
            ({ service, kind, text, reason, why }) => html`<p key=${service + kind + reason} class=${kind}>
                <${Icon} name=${kind === 'bad' ? 'warning' : 'clock'} />
                <span><b>${picture.services.get(service)?.name ?? service}</b> · ${text}${reason && ': ' + reasonOf(why)}</span>
            </p>`,
        )}
    </div>`;
}
