// The list of services, unhealthy services first.
import { html } from '../parts/html.js';
import { conditionOf } from '../picture/states.js';
import { useUsageColumns } from '../usage/Usage.js';
import { say } from '../words.js';
import { hasProblem, LEVELS, rankOf } from './conditions.js';
import { imageCell } from './formats.js';
import { Page } from './Page.js';
import { byName, Table } from './Table.js';
import { urgencyOf } from './troubles.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */

/**
 * Returns the CSS class and text of a service's status badge.
 *
 * A problem overrides the state of the tasks, because these can be healthy while their clients get errors.
 *
 * @param {Cluster} cluster
 * @param {ClusterService} service
 * @returns {[kind: string, text: string]}
 */
export function markOf({ conditions }, service) {
    const [kind, text] = conditionOf(service);
    const condition = conditions('service', service.name);
    if (!hasProblem(condition)) return [kind, text];
    const isSpotless = kind === 'good' || kind === '';
    return [kind === 'bad' ? kind : LEVELS[condition.level], isSpotless ? say(condition.level === 'critical' ? 'dashboard.failing' : 'dashboard.needsAttention') : text];
}

/** Renders a service's status badge. @param {{ cluster: Cluster, service: ClusterService }} given */
export function ServiceMark({ cluster, service }) {
    const [kind, text] = markOf(cluster, service);
    return html`<span class=${'mark ' + kind}>${text}</span>`;
}

/** Formats running and desired tasks as `2/3`. For a job, counts the completed tasks. @param {ClusterService} service */
export const tasksOf = (service) => `${service.mode.endsWith('job') ? service.completed : service.running}/${service.wanted}`;

/** Formats a service's published ports as `8080 → 80`. @param {ClusterService} service */
export const portsOf = (service) => service.ports.map(({ published, target, protocol }) => `${published}\u00a0→\u00a0${target}${protocol === 'tcp' ? '' : '/' + protocol}`).join(', ');

/**
 * Renders a table of services, the most urgent first.
 *
 * @param {{ cluster: Cluster, services: ClusterService[], searchable?: boolean }} given
 */
export function ServiceTable({ cluster, services, searchable }) {
    const { link, conditions } = cluster;
    const rank = (/** @type {ClusterService} */ service) => 10 * Math.min(2, rankOf(conditions('service', service.name))) + urgencyOf(service);
    /** @type {import('./Table.js').Column<ClusterService>[]} */
    const columns = [
        { label: say('picture.name'), value: (service) => service.name, cell: (service) => html`<a href=${link('services', service.name)}>${service.name}</a>` },
        { label: say('picture.state'), value: rank, words: (service) => markOf(cluster, service)[1], cell: (service) => html`<${ServiceMark} cluster=${cluster} service=${service} />` },
        { label: say('picture.tasksHead'), isNumber: true, value: (service) => service.wanted, cell: tasksOf },
        { label: say('picture.image'), isMinor: true, value: (service) => service.image, cell: (service) => imageCell(service.image) },
        { label: say('picture.ports'), isMinor: true, value: portsOf },
        ...useUsageColumns(cluster, 'Services', (/** @type {ClusterService} */ service) => [service.id]),
    ];
    if (new Set(services.map((service) => service.stack)).size > 1) {
        columns.splice(3, 0, { label: say('picture.stack'), isMinor: true, value: (service) => service.stack, cell: ({ stack }) => stack && html`<a href=${link('stacks', stack)}>${stack}</a>` });
    }
    const rows = services.toSorted((one, other) => rank(one) - rank(other) || byName(one, other));
    return html`<${Table} label=${say('picture.services')} rows=${rows} columns=${columns} keyOf=${(/** @type {ClusterService} */ service) => service.id} empty=${say('picture.noServices')} searchable=${searchable} />`;
}

/** Renders the page that lists all services. @param {{ cluster: Cluster }} given */
export function Services({ cluster }) {
    return html`<${Page} title=${say('dashboard.section.services')}><${ServiceTable} cluster=${cluster} services=${[...cluster.picture.services.values()]} searchable /><//>`;
}
