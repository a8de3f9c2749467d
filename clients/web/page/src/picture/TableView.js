// The map's table view, a text alternative to the drawing.
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { standingOf } from './Column.js';
import { reasonOf } from './reasons.js';
import { nameOf, nodesInOrder, servicesInOrder } from './scene.js';
import { conditionOf, senseOf, troubleOf } from './states.js';

const MARKS = { running: 'good', coming: 'busy', waiting: 'warn', bad: 'bad', done: '', leaving: '' };
const byName = new Intl.Collator(undefined, { numeric: true });

/** @param {{ caption: string, heads: string[], children?: unknown }} given */
function Table({ caption, heads, children }) {
    return html`<table>
        <caption>${say('picture.' + caption)}</caption>
        <thead><tr>${heads.map((head) => html`<th scope="col">${say('picture.' + head)}</th>`)}</tr></thead>
        <tbody>${children}</tbody>
    </table>`;
}

/**
 * Renders tables of nodes, services and tasks. Selecting a service filters the tasks.
 *
 * @param {{ view: import('./view.js').View }} given
 */
export function TableView({ view }) {
    const picture = view.found.value;
    if (!picture) return null;
    const chosen = view.chosen.value;
    const service = view.service.value;
    /** @param {import('./view.js').Chosen['kind']} kind @param {string} id @param {string} name */
    const name = (kind, id, name) => html`<th scope="row">
        <button type="button" class="link" aria-pressed=${String(chosen?.id === id)} onClick=${() => view.choose(kind, id)}>${name}</button>
    </th>`;
    const counts = new Map();
    for (const { node } of picture.tasks.values()) counts.set(node, (counts.get(node) ?? 0) + 1);
    const tasks = [...picture.tasks.values()]
        .filter((task) => !service || task.service === service)
        .map((task) => ({ task, name: nameOf(picture, task) }))
        .sort((a, b) => byName.compare(a.name, b.name));
    return html`<div class="lists">
        <${Table} caption="nodes" heads=${['name', 'standing', 'address', 'tasksHead']}>
            ${nodesInOrder(picture).map(
                (node) => html`<tr key=${node.id}>
                    ${name('node', node.id, node.name)}
                    <td><span class=${'mark ' + (troubleOf(node) || (node.leader ? 'accent' : ''))}>${standingOf(node)}</span></td>
                    <td class="mono">${node.address}</td>
                    <td>${counts.get(node.id) ?? 0}</td>
                </tr>`,
            )}
        <//>
        <${Table} caption="services" heads=${['name', 'state', 'running', 'image', 'networks']}>
            ${servicesInOrder(picture).map(
                (entry) => html`<tr key=${entry.id}>
                    ${name('service', entry.id, entry.name)}
                    <td><span class=${'mark ' + conditionOf(entry)[0]}>${conditionOf(entry)[1]}</span></td>
                    <td>${entry.running}/${entry.wanted}</td>
                    <td class="mono">${entry.image}</td>
                    <td>${entry.networks.map((id) => picture.networks.get(id)?.name ?? id).join(', ')}</td>
                </tr>`,
            )}
        <//>
        <${Table} caption="tasksHead" heads=${['name', 'state', 'machine', 'image', 'reason']}>
            ${tasks.map(
                ({ task, name: called }) => html`<tr key=${task.id}>
                    ${name('task', task.id, called)}
                    <td><span class=${'mark ' + MARKS[senseOf(task)]}>${say('picture.state.' + senseOf(task))}</span></td>
                    <td>${picture.nodes.get(task.node)?.name ?? ''}</td>
                    <td class="mono">${task.image}</td>
                    <td>${reasonOf(task.errorReason)}</td>
                </tr>`,
            )}
        <//>
    </div>`;
}
