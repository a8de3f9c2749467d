// All services.
import { html } from '../parts/html.js';
import { conditionOf } from '../picture/states.js';
import { say } from '../words.js';
import { Page } from './Page.js';
import { byName, Table } from './Table.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */

/** @param {{ service: ClusterService }} given */
export function ServiceMark({ service }) {
    const condition = conditionOf(service);
    return condition && html`<span class=${'mark ' + condition[0]}>${condition[1]}</span>`;
}

/** @param {{ cluster: Cluster, services: ClusterService[], searchable?: boolean }} given */
export function ServiceTable({ cluster, services, searchable }) {
    /** @type {import('./Table.js').Column<ClusterService>[]} */
    const columns = [
        { label: say('picture.name'), value: (service) => service.name, cell: (service) => html`<a href=${cluster.link('services', service.name)}>${service.name}</a>` },
        { label: say('picture.state'), cell: (service) => html`<${ServiceMark} service=${service} />` },
        { label: say('picture.tasksHead'), isNumber: true, value: (service) => service.running, cell: (service) => `${service.running}/${service.wanted}` },
    ];
    return html`<${Table} label=${say('picture.services')} rows=${services.toSorted(byName)} columns=${columns} keyOf=${(/** @type {ClusterService} */ service) => service.id} empty=${say('picture.noServices')} searchable=${searchable} />`;
}

/** @param {{ cluster: Cluster }} given */
export function Services({ cluster }) {
    return html`<${Page} title=${say('dashboard.section.services')}><${ServiceTable} cluster=${cluster} services=${[...cluster.picture.services.values()]} searchable /><//>`;
}
