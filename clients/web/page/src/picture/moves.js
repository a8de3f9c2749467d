// Animates a rescheduled task's box from the previous node to the new node.

/** @typedef {import('./scene.js').Scene} Scene */

const FLIGHT = { duration: 500, easing: 'cubic-bezier(0.3, 0, 0.1, 1)' };
const MOST = 60;

const wantsRest = matchMedia('(prefers-reduced-motion: reduce)');

/** @param {{ x: number, y: number }} place */
const at = ({ x, y }) => `translate(${x}px, ${y}px)`;

/**
 * Animates the boxes whose node differs between two layouts, unless the user prefers reduced motion.
 *
 * @param {SVGSVGElement} drawing that shows `after`
 * @param {Scene} before
 * @param {Scene} after
 */
export function showMoves(drawing, before, after) {
    if (before === after || before.width !== after.width || wantsRest.matches) return;
    const places = new Map(before.boxes.map((box) => [box.key, box]));
    const moved = after.boxes.filter((box) => {
        const old = places.get(box.key);
        return old && old.task.node !== box.task.node;
    });
    // Nobody can follow so many simultaneous animations.
    if (moved.length > MOST) return;
    for (const box of moved) {
        const old = places.get(box.key);
        const element = drawing.querySelector(`[data-task="${CSS.escape(box.task.id)}"]`);
        // Animating the constant stroke width keeps the box in the SVG's compositing layer. In a separate layer, a moving box
        // would force all overlapping elements into layers too.
        if (old) element?.animate({ transform: [at(old), at(box)], strokeWidth: ['1px', '1px'] }, FLIGHT);
    }
}
