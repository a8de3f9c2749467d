// The map's panel for the selected node, service or task.
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { Menu } from '../parts/Menu.js';
import { say } from '../words.js';
import { buildNodeMenu, buildServiceMenu } from './actions.js';
import { standingOf } from './Column.js';
import { quote, reasonOf } from './reasons.js';
import { nameOf } from './scene.js';
import { conditionOf, senseOf } from './states.js';
import { clock } from './TimeLine.js';

/** @typedef {{ kind: 'logs' | 'shell', of: { kind: 'service' | 'task', id: string, name: string } }} Opened */

const GIB = 2 ** 30;

/** @param {Record<string, unknown>} facts values by translation key; empty values are omitted */
const Facts = (facts) => html`<dl class="facts">
    ${Object.entries(facts).map(([key, value]) => value && html`<div><dt>${say('picture.' + key)}</dt><dd>${value}</dd></div>`)}
</dl>`;

/** @param {Picture} picture @param {ClusterTask} task */
function taskFacts(picture, task) {
    const isLate = task.message && task.message !== task.state && !task.error;
    return {
        state: say('picture.state.' + senseOf(task)) + (task.state === 'running' ? '' : ` (${task.state})`),
        reason: reasonOf(task.errorReason),
        machine: picture.nodes.get(task.node)?.name,
        image: html`<code>${task.image}</code>`,
        health: task.health && say('picture.health.' + task.health),
        since: task.since && clock(task.since),
        message: isLate && task.state !== 'running' && quote(task.message),
    };
}

/** @param {Picture} picture @param {ClusterService} service */
const serviceFacts = (picture, service) => ({
    state: html`<span class=${'mark ' + conditionOf(service)[0]}>${conditionOf(service)[1]}</span>`,
    running: `${service.running}/${service.wanted}`,
    lastFailure: service.failures && reasonOf(service.failures.errorReason),
    stack: service.stack,
    image: html`<code>${service.image}</code>`,
    ports: service.ports.map((port) => `${port.published} → ${port.target}/${port.protocol}`).join(', '),
    networks: service.networks.map((id) => picture.networks.get(id)?.name ?? id).join(', '),
    update: service.update && say('picture.update.' + service.update),
});

/** @param {ClusterNode} node */
const nodeFacts = (node) => ({
    standing: standingOf(node),
    address: html`<code>${node.address}</code>`,
    size: say('picture.cores', { cores: node.cpus, memory: (node.memory / GIB).toFixed(1) }),
    engine: node.version,
    labels: Object.entries(node.labels).map(([key, value]) => `${key}=${value}`).join(', '),
});

/**
 * Renders the selected object's details and actions. Changes are not offered while the map shows the past.
 *
 * @param {{
 *   scope: string, view: import('./view.js').View, rights: import('../rights.js').Rights, onOpen: (what: Opened) => void,
 *   link: (section: string, name: string) => string,
 * }} given
 */
export function Details({ scope, view, rights, link, onOpen }) {
    const picture = view.picture.value;
    const chosen = view.chosen.value;
    if (!picture || !chosen) return null;
    const { kind, id } = chosen;
    const task = kind === 'task' ? picture.tasks.get(id) : undefined;
    const node = kind === 'node' ? picture.nodes.get(id) : undefined;
    const service = picture.services.get(task ? task.service : id);
    const name = task ? nameOf(picture, task) : (node ?? service)?.name;
    const isPast = view.time.value !== null;
    const mayChange = rights.changes(service?.stack, [service?.name ?? '']) && !isPast;
    const items = node ? buildNodeMenu(scope, node) : service ? buildServiceMenu(scope, service) : [];
    /** @param {Opened['kind']} what @param {string} name */
    const open = (what, name) => onOpen({ kind: what, of: { kind: task ? 'task' : 'service', id, name } });
    return html`<section class="details card" aria-label=${name ?? ''}>
        <header class="row">
            <h2 class="grow">${name ?? say('picture.gone')}</h2>
            <${Button} icon="close" bare small kind="quiet" label=${say('picture.close')} onClick=${() => (view.chosen.value = null)} />
        </header>
        ${task && Facts(taskFacts(picture, task))} ${node && Facts(nodeFacts(node))} ${!task && service && Facts(serviceFacts(picture, service))}
        ${name &&
        html`<div class="details-actions">
            ${!node && html`<${Button} small icon="file" label=${say('picture.logs')} onClick=${() => open('logs', name)} />`}
            ${task && mayChange && html`<${Button} small icon="terminal" label=${say('picture.shell')} disabled=${task.state !== 'running'} onClick=${() => open('shell', name)} />`}
            ${mayChange && items.length > 0 && html`<${Menu} small icon="more" label=${task && service ? say('picture.changeOf', { name: service.name }) : say('picture.actions')} items=${items} />`}
            ${(node ?? service) && html`<a class="button small" href=${node ? link('nodes', node.id) : link('services', service?.name ?? '')}><${Icon} name="pulse" />${say('picture.page')}</a>`}
        </div>`}
    </section>`;
}
