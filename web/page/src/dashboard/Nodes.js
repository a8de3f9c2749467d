// All nodes.
import { html } from '../parts/html.js';
import { standingOf } from '../picture/Column.js';
import { say } from '../words.js';
import { Page } from './Page.js';
import { byName, Table } from './Table.js';

/** @param {{ cluster: import('./Dashboard.js').Cluster }} given */
export function Nodes({ cluster }) {
    const columns = [
        { label: say('picture.name'), value: (/** @type {ClusterNode} */ node) => node.name },
        { label: say('picture.standing'), value: standingOf },
    ];
    return html`<${Page} title=${say('dashboard.section.nodes')}>
        <${Table} label=${say('dashboard.section.nodes')} rows=${[...cluster.picture.nodes.values()].sort(byName)} columns=${columns} keyOf=${(/** @type {ClusterNode} */ node) => node.id} empty=${say('picture.none')} searchable />
    <//>`;
}
