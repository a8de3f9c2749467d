// The map's main view: nodes as columns, and tasks as boxes that move when a task is rescheduled.
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { hueIn } from './colours.js';
import { Column } from './Column.js';
import { fit, widthOf } from './fit.js';
import { showMoves } from './moves.js';
import { neighbour } from './neighbour.js';
import { reasonOf } from './reasons.js';
import { keysAfter, sceneOf } from './scene.js';
import { senseOf, SIGNS } from './states.js';

/** @typedef {import('./scene.js').Box} Box */
/** @typedef {import('./scene.js').Scene} Scene */

/** The pixels reserved for the controls above and below the drawing. */
const AROUND = 112;

/**
 * Returns a task box's label for screen readers.
 *
 * @param {Picture} picture
 * @param {Box} box
 */
function describeTask(picture, { task, name }) {
    const node = picture.nodes.get(task.node)?.name;
    const words = [name, say('picture.state.' + senseOf(task)), node && say('picture.on', { node }), task.image, task.health && say('picture.health.' + task.health), reasonOf(task.errorReason)];
    return words.filter(Boolean).join(', ');
}

/**
 * Draws a task's box, with a state symbol and, if there is room, the name and image tag.
 *
 * @param {Picture} picture
 * @param {Box} box
 * @param {string} more classes
 * @param {number} hue
 */
function drawTaskBox(picture, box, more, hue) {
    const { task, width, height, name, short, shared } = box;
    const sense = senseOf(task);
    const isCell = width < 40;
    const tag = isCell || !box.tag ? '' : fit(box.tag, width / 3, 'small');
    const isQuiet = sense === 'running' && !more.includes('troubled');
    const left = isQuiet ? 7 : 20;
    const room = width - left - 4 - (tag ? widthOf(tag, 'small') + 6 : 0);
    const sign = sense === 'running' ? 'M6 2.5v4M6 9.3v.2' : SIGNS[sense];
    return html`<g
        key=${box.key}
        class=${`box ${sense} ${box.isOld ? 'old' : ''} ${more}`}
        style=${`--hue: ${hue}; transform: translate(${box.x}px, ${box.y}px)`}
        data-task=${task.id}
    >
        <rect role="button" tabindex="-1" aria-label=${describeTask(picture, box)} width=${width} height=${height} rx=${height < 16 ? 3 : 4} />
        ${!isQuiet && html`<path class="sign" d=${sign} transform=${`translate(${isCell ? (width - 12) / 2 : 5} ${(height - 12) / 2})`} />`}
        ${!isCell && html`<text aria-hidden="true" x=${left} y=${height / 2 + 4}>${fit(short, room, 'box', { shared, end: task.slot ? '.' + task.slot : '' })}</text>`}
        ${tag && html`<text aria-hidden="true" class="tag" x=${width - 6} y=${height / 2 + 4}>${tag}</text>`}
        <title>${name + ' · ' + task.image}</title>
    </g>`;
}

/**
 * Draws the nodes and tasks as an SVG that fits the available space, and handles selection.
 *
 * @param {{ view: import('./view.js').View }} given
 */
export function Machines({ view }) {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const width = useSignal(0);
    const height = useSignal(0);
    const memory = useRef({
        keys: /** @type {ReturnType<typeof keysAfter>} */ (new Map()),
        /** Caches each box's virtual DOM node, because Preact skips diffing an identical node. */
        drawn: /** @type {Map<string, { sign: string, node: unknown }>} */ (new Map()),
    });
    const drawing = useRef(/** @type {SVGSVGElement | null} */ (null));

    useEffect(() => {
        const element = /** @type {HTMLElement} */ (place.current);
        const whole = element.closest('.picture') ?? element;
        const watching = new ResizeObserver(() => {
            width.value = element.clientWidth;
            height.value = whole.clientHeight;
        });
        watching.observe(element);
        watching.observe(whole);
        return () => watching.disconnect();
    }, []);

    const picture = view.found.value;
    const scenes = useRef(/** @type {{ shown?: Scene, next?: Scene }} */ ({}));
    useLayoutEffect(() => {
        const { shown: currentScene, next } = scenes.current;
        if (drawing.current && currentScene && next) showMoves(drawing.current, currentScene, next);
        scenes.current.shown = next;
    });
    if (!picture || !width.value) return html`<div class="hosts" ref=${place} />`;
    const was = memory.current;
    was.keys = keysAfter(was.keys, picture.tasks.values());
    const scene = sceneOf(picture, was.keys, width.value, height.value - AROUND);
    scenes.current.next = scene;
    const next = new Map();
    const chosen = view.chosen.value;
    const service = view.service.value;

    /** @param {Box} box */
    function boxOf(box) {
        const isChosen = chosen?.kind === 'task' && chosen.id === box.task.id;
        // A task of a crash loop may be running just now.
        const isTroubled = picture?.services.get(box.task.service)?.condition === 'crashing';
        const more = (isChosen ? 'chosen' : service && service !== box.task.service ? 'dim' : '') + (isTroubled ? ' troubled' : '');
        const hue = hueIn(/** @type {Picture} */ (view.picture.value), box.task.service);
        const node = picture?.nodes.get(box.task.node)?.name;
        const { task } = box;
        const sign = [box.x, box.y, box.width, box.height, box.name, box.shared, box.tag, box.isOld, hue, more, node, task.id, task.state, task.wanted, task.image, task.health, task.error, say('picture.language')].join('|');
        const before = was.drawn.get(box.key);
        const mine = before?.sign === sign ? before : { sign, node: drawTaskBox(/** @type {Picture} */ (picture), box, more, hue) };
        next.set(box.key, mine);
        return mine.node;
    }
    // Sorted by key: a box that keeps its position among its siblings is not detached from the DOM.
    const boxes = [...scene.boxes].sort((a, b) => (a.key < b.key ? -1 : 1)).map(boxOf);
    was.drawn = next;

    /** @param {Event} event */
    function choose(event) {
        const element = /** @type {Element} */ (event.target).closest('[data-task], [data-node]');
        const { task, node } = /** @type {SVGElement | null} */ (element)?.dataset ?? {};
        if (task) view.choose('task', task);
        else if (node) view.choose('node', node);
    }

    /** @param {KeyboardEvent} event */
    function move(event) {
        if (event.key === 'Enter' || event.key === ' ') {
            event.preventDefault();
            return choose(event);
        }
        const to = neighbour(/** @type {Element} */ (event.target), event.key);
        if (!to) return;
        event.preventDefault();
        to.focus();
    }

    const { lane } = scene;
    return html`<div class="hosts" ref=${place}>
        <svg
            ref=${drawing}
            width=${scene.width}
            height=${scene.height}
            role="group"
            aria-label=${say('picture.drawing')}
            onClick=${choose}
            onKeyDown=${move}
        >
            ${scene.columns.map((column) => html`<${Column} key=${column.node.id} column=${column} look=${scene.look} chosen=${chosen?.id === column.node.id} />`)}
            ${lane &&
            html`<g class="lane" style=${`transform: translateY(${lane.y}px)`}>
                <rect x="0.5" y="0.5" width=${scene.width - 1} height=${lane.height - 1} rx="8" />
                <text x="8" y="19">${say('picture.unplaced')}</text>
            </g>`}
            <g class="captions" aria-hidden="true">
                ${scene.captions.map(({ stack, shared, x, y, width }) => html`<text x=${x} y=${y}>${fit(stack || say('picture.noStack'), width, 'small', { shared })}</text>`)}
            </g>
            <g>${boxes}</g>
        </svg>
    </div>`;
}
