// A node's column in the cluster map.
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { fit } from './fit.js';
import { troubleOf } from './states.js';

const CROWN = 'M1.5 10.5h11M1.5 8.5L1 3l3.3 2.3L7 1.5l2.7 3.8L13 3l-.5 5.5z';
const RING = 'M7 2.5a4.5 4.5 0 110 9 4.5 4.5 0 010-9z';

/** Returns a node's short status: down, unreachable, drained or paused, and otherwise the role. @param {ClusterNode} node */
export function standingOf(node) {
    if (node.state !== 'ready') return say('picture.node.down');
    if (node.reachability === 'unreachable') return say('picture.node.unreachable');
    if (node.availability === 'drain') return say('picture.node.drain');
    if (node.availability === 'pause') return say('picture.node.pause');
    return say(node.leader ? 'picture.node.leader' : node.role === 'manager' ? 'picture.node.manager' : 'picture.node.worker');
}

/**
 * Draws a node's frame, with name, role, status and number of tasks.
 *
 * @param {{ column: import('./scene.js').Column, look: import('./scene.js').Look, chosen: boolean }} given
 */
export function Column({ column, look, chosen }) {
    const { node, x, y, width, height, tasks, shared } = column;
    const isManager = node.role === 'manager';
    const left = isManager ? 25 : 8;
    const count = String(tasks);
    const standing = standingOf(node);
    return html`<g
        class=${`column ${troubleOf(node)} ${chosen ? 'chosen' : ''}`}
        style=${`transform: translate(${x}px, ${y}px)`}
        data-node=${node.id}
    >
        <rect
            role="button"
            tabindex=${x === 0 && y === 0 ? 0 : -1}
            aria-label=${[node.name, standing, say('picture.tasks', { count })].join(', ')}
            x="0.5" y="0.5" width=${width - 1} height=${height - 1} rx="8" />
        ${isManager && html`<path class=${node.leader ? 'crown' : 'ring'} d=${node.leader ? CROWN : RING} transform="translate(7 8)" />`}
        <text aria-hidden="true" class="name" x=${left} y="19">${fit(node.name, width - left - 12 - 7 * count.length, 'name', { shared })}</text>
        <text aria-hidden="true" class="count" x=${width - 8} y="19">${count}</text>
        ${look.head > 40 && html`<text aria-hidden="true" class="standing" x="8" y="35">${fit(standing, width - 16, 'small')}</text>`}
        <title>${node.name + ' · ' + standing}</title>
    </g>`;
}
