// The list of nodes, and the page of a single node.
import { html } from '../parts/html.js';
import { buildNodeMenu } from '../picture/actions.js';
import { standingOf } from '../picture/Column.js';
import { nameOf } from '../picture/scene.js';
import { troubleOf } from '../picture/states.js';
import { IfItDies } from '../picture/WhatIf.js';
import { Usage, useUsageColumns } from '../usage/Usage.js';
import { say } from '../words.js';
import { number, size } from './formats.js';
import { Actions, Facts, Missing, Page, Section } from './Page.js';
import { byName, Table } from './Table.js';
import { hasEnded, TaskTable } from './Tasks.js';
import { isMissed } from './troubles.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */

/** @param {ClusterNode} node */
const stateOf = (node) => (troubleOf(node) ? standingOf(node) : say('dashboard.ready'));

/** @param {ClusterNode} node */
const roleOf = (node) => say(node.leader ? 'picture.node.leader' : 'picture.node.' + node.role);

/** @param {ClusterNode} node */
const labelsOf = (node) => Object.entries(node.labels).map(([key, value]) => `${key}=${value}`);

/** @param {{ node: ClusterNode }} given */
const NodeMark = ({ node }) => html`<span class=${'mark ' + (isMissed(node) ? 'bad' : troubleOf(node) ? 'warn' : 'good')}>${stateOf(node)}</span>`;

/** Renders the table of nodes: missing nodes first, then managers, then workers. @param {{ cluster: Cluster }} given */
export function Nodes({ cluster }) {
    const { picture, link } = cluster;
    /** @type {Map<string, number>} */
    const counts = new Map();
    for (const task of picture.tasks.values()) if (task.state === 'running' && task.wanted !== 'shutdown') counts.set(task.node, (counts.get(task.node) ?? 0) + 1);
    /** @type {import('./Table.js').Column<ClusterNode>[]} */
    const columns = [
        { label: say('picture.name'), value: (node) => node.name, words: (node) => [node.name, ...labelsOf(node)].join(' '), cell: (node) => html`<a href=${link('nodes', node.id)}>${node.name}</a>` },
        { label: say('picture.state'), value: stateOf, cell: (node) => html`<${NodeMark} node=${node} />` },
        { label: say('dashboard.role'), value: roleOf },
        { label: say('picture.tasksHead'), isNumber: true, value: (node) => counts.get(node.id) ?? 0 },
        ...useUsageColumns(cluster, 'Nodes', (/** @type {ClusterNode} */ node) => [node.id]),
        { label: say('picture.address'), isMinor: true, value: (node) => node.address, cell: (node) => html`<code>${node.address}</code>` },
        { label: say('picture.engine'), isMinor: true, value: (node) => node.version },
    ];
    const rank = (/** @type {ClusterNode} */ node) => (isMissed(node) ? 0 : node.role === 'manager' ? 1 : 2);
    const rows = [...picture.nodes.values()].sort((one, other) => rank(one) - rank(other) || byName(one, other));
    return html`<${Page} title=${say('dashboard.section.nodes')}>
        <${Table} label=${say('dashboard.section.nodes')} rows=${rows} columns=${columns} keyOf=${(/** @type {ClusterNode} */ node) => node.id} empty=${say('picture.none')} searchable />
    <//>`;
}

/**
 * Renders a node's details, resource usage and tasks, and the forecast for the loss of the node.
 *
 * @param {{ cluster: Cluster, name: string }} given `name`: the node's id or host name
 */
export function NodePage({ cluster, name }) {
    const { picture, link, rights, scope } = cluster;
    const node = picture.nodes.get(name) ?? [...picture.nodes.values()].find((candidate) => candidate.name === name);
    const above = [[say('dashboard.section.nodes'), link('nodes')]];
    if (!node) return html`<${Page} title=${name} above=${above}><${Missing} text=${say('dashboard.noNode', { name })} /><//>`;
    const tasks = [...picture.tasks.values()]
        .filter((task) => task.node === node.id && !hasEnded(task))
        .sort((one, other) => byName({ name: nameOf(picture, one) }, { name: nameOf(picture, other) }));
    const facts = [
        [say('dashboard.role'), roleOf(node)],
        [say('picture.address'), html`<code>${node.address}</code>`],
        [say('picture.size'), say('dashboard.size', { cores: number(node.cpus), memory: size(node.memory) })],
        [say('picture.engine'), node.version],
        ['ID', html`<code>${node.id}</code>`],
        [say('picture.labels'), labelsOf(node).length > 0 && html`<span class="several">${labelsOf(node).map((label) => html`<code>${label}</code>`)}</span>`],
    ];
    return html`<${Page} title=${node.name} above=${above} mark=${html`<${NodeMark} node=${node} />`} actions=${rights.admin && html`<${Actions} items=${buildNodeMenu(scope, node)} first=${0} />`}>
        ${isMissed(node) && html`<p class="notice bad">${say('dashboard.nodeMissed', { address: node.address })}</p>`}
        <${Facts} of=${facts} />
        <${Usage} cluster=${cluster} of=${{ kind: 'node', id: node.id }} />
        <${Section} title=${say('picture.tasksHead')}><${TaskTable} cluster=${cluster} label=${say('picture.tasksHead')} tasks=${tasks} empty=${say('dashboard.noTasks')} isOfNode /><//>
        ${picture.reachable && node.state === 'ready' && html`<${IfItDies} scope=${scope} node=${node} />`}
    <//>`;
}
