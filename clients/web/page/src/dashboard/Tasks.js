// The table of tasks, with buttons that open a task's logs or a shell.
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { LogsDialog } from '../picture/LogsDialog.js';
import { reasonOf } from '../picture/reasons.js';
import { nameOf } from '../picture/scene.js';
import { senseOf } from '../picture/states.js';
import { TaskShell } from '../picture/TaskShell.js';
import { say } from '../words.js';
import { Ago, imageCell } from './formats.js';
import { Table } from './Table.js';

/** @type {Record<import('../picture/states.js').Sense, string>} */
const KINDS = { running: 'good', coming: 'busy', waiting: 'warn', bad: 'bad', done: '', leaving: '' };

/** Returns whether a task is in a terminal state. @param {ClusterTask} task */
export const hasEnded = (task) => ['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned'].includes(task.state);

/**
 * Returns the CSS class and text of a task's status badge. On a node that is down the state is unknown, because the node cannot
 * report an exit.
 *
 * @param {Picture} picture
 * @param {ClusterTask} task
 * @returns {[kind: string, text: string]}
 */
function stateOf(picture, task) {
    const sense = senseOf(task);
    if (!hasEnded(task) && picture.nodes.get(task.node)?.state === 'down') return ['warn', say('dashboard.task.unknown')];
    return [KINDS[sense], say(sense === 'leaving' && hasEnded(task) ? 'dashboard.task.stopped' : 'picture.state.' + sense)];
}

/** Why a task has ended, or does not run yet. @param {Picture} picture @param {ClusterTask} task */
function whyOf(picture, task) {
    if (task.error) return reasonOf(task.errorReason);
    if (task.state === 'complete') return say('dashboard.exited', { exit: 0 });
    if (task.state === 'orphaned') return say('dashboard.task.orphaned');
    if (!hasEnded(task)) return '';
    return say(picture.services.get(task.service)?.image === task.image ? 'dashboard.task.replaced' : 'dashboard.task.otherImage', { image: task.image });
}

/**
 * Renders a table of tasks. With `isOfNode`, a column of images replaces the column of nodes.
 *
 * @param {{ cluster: import('./Dashboard.js').Cluster, label: string, tasks: ClusterTask[], empty: string, isOfNode?: boolean }} given
 */
export function TaskTable({ cluster, label, tasks, empty, isOfNode }) {
    const { picture, link, scope, rights } = cluster;
    const opened = useSignal(/** @type {{ what: 'logs' | 'shell', of: { kind: 'task', id: string, name: string } } | null} */ (null));
    /** @param {'logs' | 'shell'} what @param {ClusterTask} task */
    const open = (what, task) => (opened.value = { what, of: { kind: 'task', id: task.id, name: nameOf(picture, task) } });
    const close = () => (opened.value = null);
    const nodeOf = (/** @type {ClusterTask} */ task) => picture.nodes.get(task.node)?.name ?? '';
    /** @param {ClusterTask} task */
    function nameCell(task) {
        const service = isOfNode && picture.services.get(task.service);
        return service ? html`<a href=${link('services', service.name)}>${nameOf(picture, task)}</a>` : html`<span title=${task.id}>${nameOf(picture, task)}</span>`;
    }
    /** @param {ClusterTask} task */
    function stateCell(task) {
        const [kind, text] = stateOf(picture, task);
        return html`<span class=${'mark ' + kind}>${text}</span> <span class="why soft">${whyOf(picture, task)}</span>`;
    }
    /** @param {ClusterTask} task */
    const actions = (task) => html`<span class="row-actions">
        ${task.node && html`<${Button} small bare kind="quiet" icon="lines" label=${say('logs.of', { name: nameOf(picture, task) })} onClick=${() => open('logs', task)} />`}
        ${rights.changes(picture.services.get(task.service)?.stack, [picture.services.get(task.service)?.name ?? '']) && task.state === 'running' && html`<${Button} small bare kind="quiet" icon="terminal" label=${say('picture.shellIn', { name: nameOf(picture, task) })} onClick=${() => open('shell', task)} />`}
    </span>`;
    /** @type {import('./Table.js').Column<ClusterTask>[]} */
    const columns = [
        { label: say('dashboard.task'), width: '26%', value: (task) => nameOf(picture, task), cell: nameCell },
        { label: say('picture.state'), value: (task) => stateOf(picture, task)[1], words: (task) => stateOf(picture, task)[1] + ' ' + task.error, cell: stateCell },
        isOfNode
            ? { label: say('picture.image'), width: '20%', isMinor: true, value: (task) => task.image, cell: (task) => imageCell(task.image) }
            : { label: say('dashboard.node'), width: '14%', isMinor: true, value: nodeOf, cell: (task) => nodeOf(task) && html`<a href=${link('nodes', task.node)}>${nodeOf(task)}</a>` },
        { label: say('dashboard.when'), width: '14%', isMinor: true, value: (task) => -Date.parse(task.since), cell: (task) => html`<${Ago} at=${task.since} />` },
        { label: '', width: '88px', isNumber: true, cell: actions },
    ];
    const { what, of } = opened.value ?? {};
    return html`<${Table} label=${label} rows=${tasks} columns=${columns} keyOf=${(/** @type {ClusterTask} */ task) => task.id} empty=${empty} />
        ${what === 'shell' && html`<${TaskShell} scope=${scope} of=${of} onClose=${close} />`}
        ${what === 'logs' && html`<${LogsDialog} scope=${scope} picture=${picture} of=${of} onClose=${close} />`}`;
}
