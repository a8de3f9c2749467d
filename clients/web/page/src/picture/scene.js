// Computes the map's layout: a column for each node, a box for each task.
import { groupBy } from '../parts/groupBy.js';
import { sharedStarts, shortName } from './names.js';

/**
 * @typedef {{
 *   key: string, task: ClusterTask, name: string, stack: string, short: string, shared: number, tag: string, isOld: boolean,
 *   x: number, y: number, width: number, height: number,
 * }} Box `short` is its service's name in the stack; `tag` is empty unless the service runs several versions
 * @typedef {Omit<Box, 'x' | 'y' | 'width' | 'height'>} Unplaced
 * @typedef {{ node: ClusterNode, shared: number, tasks: number, x: number, y: number, width: number, height: number }} Column
 * @typedef {{ stack: string, shared: number, x: number, y: number, width: number }} Caption
 * @typedef {{
 *   columns: Column[], boxes: Box[], captions: Caption[], look: Look, width: number, height: number,
 *   lane: null | { y: number, height: number },
 * }} Scene
 * @typedef {typeof LOOKS[number]} Look
 */

const GAP = 8;
const EDGE = 6;
const WIDEST = 360;
/** The height in pixels up to which scrolling is preferred to a denser layout, which would drop the names. */
const SCROLLED = 560;
const CAPTION = { height: 16, width: 64 };

/** How boxes look, from few tasks to many. Sizes are pixels; a box with a name is at least `named` wide, and the others are squares. */
const LOOKS = /** @type {const} */ ([
    { column: 128, head: 44, box: 24, between: 4, named: 160 },
    { column: 108, head: 44, box: 20, between: 3, named: 84 },
    { column: 128, head: 30, box: 20, between: 3, named: 0 },
    { column: 120, head: 30, box: 16, between: 3, named: 0 },
    { column: 120, head: 30, box: 12, between: 2, named: 0 },
]);

const byName = new Intl.Collator(undefined, { numeric: true });

/** @param {string} a @param {string} b */
const byStack = (a, b) => (a === b ? 0 : Number(!a) - Number(!b) || byName.compare(a, b));

/** Returns the nodes sorted by name, managers first. @param {Picture} picture */
export function nodesInOrder(picture) {
    const rank = (/** @type {ClusterNode} */ node) => (node.role === 'manager' ? 0 : 1);
    return [...picture.nodes.values()].sort((a, b) => rank(a) - rank(b) || byName.compare(a.name, b.name) || (a.id < b.id ? -1 : 1));
}

/** Returns the services sorted by name. @param {Picture} picture */
export function servicesInOrder(picture) {
    return [...picture.services.values()].sort((a, b) => byName.compare(a.name, b.name));
}

/** Groups services by stack. Services without a stack come last. @param {Picture} picture */
export function stacksOf(picture) {
    return [...groupBy(servicesInOrder(picture), (service) => service.stack)].sort(([a], [b]) => byStack(a, b));
}

/**
 * Returns a task's name, such as `web.3`. A task without a slot, as in a global service, gets the service's name.
 *
 * @param {Picture} picture
 * @param {ClusterTask} task
 */
export function nameOf(picture, task) {
    const service = picture.services.get(task.service)?.name ?? task.service;
    return task.slot ? `${service}.${task.slot}` : service;
}

/** Returns an image's tag, by default `latest`. @param {string} image */
export function tagOf(image) {
    const name = image.slice(image.lastIndexOf('/') + 1);
    const colon = name.indexOf(':');
    return colon < 0 ? 'latest' : name.slice(colon + 1);
}

/**
 * Assigns a rendering key to each task. A replacement task inherits the key of the slot's previous task, so that the box moves to
 * the new node.
 *
 * @param {Map<string, { key: string, slot: string }>} before by the tasks' ids
 * @param {Iterable<ClusterTask>} tasks
 * @returns {Map<string, { key: string, slot: string }>}
 */
export function keysAfter(before, tasks) {
    const now = new Map([...tasks].map((task) => [task.id, `${task.service}/${task.slot || task.node}`]));
    /** @type {Map<string, string[]>} */
    const free = new Map();
    for (const [id, { key, slot }] of before) {
        if (!now.has(id)) free.set(slot, [...(free.get(slot) ?? []), key]);
    }
    return new Map([...now].map(([id, slot]) => [id, before.get(id) ?? { key: free.get(slot)?.pop() ?? id, slot }]));
}

/** @param {Picture} picture @param {Map<string, { key: string }>} keys */
function boxesByNode(picture, keys) {
    const tasks = [...picture.tasks.values()];
    const isOld = (/** @type {ClusterTask} */ task) => (picture.services.get(task.service)?.image ?? task.image) !== task.image;
    const updated = new Set(tasks.filter(isOld).map((task) => task.service));
    const stacks = stacksOf(picture);
    const shared = new Map(stacks.map(([stack, services]) => [stack, sharedStarts(services.map(shortName))]));
    const ranks = new Map(stacks.flatMap(([, services]) => services).map((service, at) => [service.id, at]));
    const rank = (/** @type {ClusterTask} */ task) => ranks.get(task.service) ?? ranks.size;
    const boxes = tasks
        .sort((a, b) => rank(a) - rank(b) || a.slot - b.slot || (a.id < b.id ? -1 : 1))
        .map((task) => {
            const service = picture.services.get(task.service);
            const stack = service?.stack ?? '';
            const short = service ? shortName(service) : task.service;
            return {
                key: keys.get(task.id)?.key ?? task.id,
                task,
                name: nameOf(picture, task),
                stack,
                short,
                shared: shared.get(stack)?.get(short) ?? 0,
                tag: updated.has(task.service) ? tagOf(task.image) : '',
                isOld: isOld(task),
            };
        });
    return groupBy(boxes, ({ task }) => (picture.nodes.has(task.node) ? task.node : ''));
}

/**
 * Returns the number of node columns in a row, and the width of a column.
 *
 * @param {Look} look
 * @param {number} width
 * @param {number} count
 */
function grid(look, width, count) {
    const most = Math.max(1, Math.floor((width + GAP) / (look.column + GAP)));
    // Balance the rows, so that the last row is not left with a single node.
    const across = Math.max(1, Math.ceil(count / Math.ceil(count / most)));
    return { across, column: Math.min(look.named ? WIDEST : width, Math.floor((width - GAP * (across - 1)) / across)) };
}

/**
 * Lays out the map with the largest boxes that fit the height, or else with the smallest boxes.
 *
 * @param {Picture} picture
 * @param {Map<string, { key: string }>} keys from `keysAfter`
 * @param {number} width
 * @param {number} room the height that is seen without scrolling
 * @returns {Scene}
 */
export function sceneOf(picture, keys, width, room) {
    const nodes = nodesInOrder(picture);
    const boxes = boxesByNode(picture, keys);
    const stacks = sharedStarts([...picture.services.values()].map((service) => service.stack));
    for (let at = 0; ; at++) {
        const scene = layOutScene(nodes, { boxes, stacks }, LOOKS[at], width);
        if (scene.height <= (at ? Math.max(room, SCROLLED) : room) || at === LOOKS.length - 1) return scene;
    }
}

/**
 * Puts boxes into lines, stack by stack. A stack's name stands above boxes with names, and beside squares.
 *
 * @param {Scene} scene
 * @param {Unplaced[]} boxes
 * @param {Map<string, number>} stacks from `sharedStarts`
 * @param {{ x: number, y: number, width: number, column: number }} place `column`: the inner width of a node
 * @returns {number} the height that they take
 */
function fill(scene, boxes, stacks, { x, y, width, column }) {
    const { box: height, between, named } = scene.look;
    const hasCaptions = [...stacks.keys()].some(Boolean) && (named > 0 || column > 2.5 * CAPTION.width);
    const indent = hasCaptions && !named ? CAPTION.width : 0;
    const boxWidth = named ? (column + between) / Math.max(1, Math.floor((column + between) / (named + between))) - between : height;
    const inLine = Math.max(1, Math.floor((width - indent + between + 0.01) / (boxWidth + between)));
    let top = y;
    for (const [stack, group] of groupBy(boxes, (box) => (hasCaptions ? box.stack : ''))) {
        if (hasCaptions) scene.captions.push({ stack, shared: stacks.get(stack) ?? 0, x: x + 2, y: top + (indent ? height / 2 + 4 : 11), width: (indent || width) - 6 });
        if (hasCaptions && !indent) top += CAPTION.height;
        for (const [at, box] of group.entries()) {
            scene.boxes.push({ ...box, x: x + indent + (at % inLine) * (boxWidth + between), y: top + Math.floor(at / inLine) * (height + between), width: boxWidth, height });
        }
        top += Math.ceil(group.length / inLine) * (height + between) + (indent ? 2 : 0);
    }
    return Math.max(height, top - y - between);
}

/**
 * Positions the nodes, their tasks and the lane of unscheduled tasks, for one size of box.
 *
 * @param {ClusterNode[]} nodes
 * @param {{ boxes: Map<string, Unplaced[]>, stacks: Map<string, number> }} content
 * @param {Look} look
 * @param {number} width
 * @returns {Scene}
 */
function layOutScene(nodes, { boxes, stacks }, look, width) {
    const { across, column } = grid(look, width, nodes.length);
    const inner = column - 2 * EDGE;
    const shared = sharedStarts(nodes.map((node) => node.name));
    /** @type {Scene} */
    const scene = { columns: [], boxes: [], captions: [], look, width, height: 0, lane: null };
    let y = 0;
    for (let from = 0; from < nodes.length; from += across) {
        const row = nodes.slice(from, from + across).map((node, at) => ({ node, x: at * (column + GAP), taskBoxes: boxes.get(node.id) ?? [] }));
        const heights = row.map(({ taskBoxes, x }) => fill(scene, taskBoxes, stacks, { x: x + EDGE, y: y + look.head, width: inner, column: inner }));
        const height = look.head + Math.max(...heights) + EDGE;
        for (const { node, x, taskBoxes } of row) scene.columns.push({ node, shared: shared.get(node.name) ?? 0, tasks: taskBoxes.length, x, y, width: column, height });
        y += height + GAP;
    }
    const waiting = boxes.get('');
    if (waiting) {
        const height = 28 + fill(scene, waiting, stacks, { x: EDGE, y: y + 28, width: width - 2 * EDGE, column: inner }) + EDGE;
        scene.lane = { y, height };
        y += height + GAP;
    }
    scene.height = Math.max(0, y - GAP);
    return scene;
}
