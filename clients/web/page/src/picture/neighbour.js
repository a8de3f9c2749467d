// Arrow key navigation in the map.

/** @type {Record<string, [x: number, y: number]>} */
const DIRECTIONS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/**
 * Returns the nearest button of the SVG in an arrow key's direction, or null if there is none.
 *
 * @param {Element} from
 * @param {string} key
 * @returns {SVGElement | null}
 */
export function neighbour(from, key) {
    const direction = DIRECTIONS[key];
    const svg = from.closest('svg');
    if (!direction || !svg) return null;
    const [right, down] = direction;
    // Measure near the top left corner, where a node's column has its name.
    const place = (/** @type {Element} */ element) => {
        const box = element.getBoundingClientRect();
        return { x: box.x + Math.min(box.width, 40) / 2, y: box.y + 8 };
    };
    const here = place(from);
    let nearest = null;
    let least = Infinity;
    for (const element of svg.querySelectorAll('[role=button]')) {
        const there = place(element);
        const along = (there.x - here.x) * right + (there.y - here.y) * down;
        const aside = Math.abs((there.x - here.x) * down) + Math.abs((there.y - here.y) * right);
        const distance = along + 3 * aside;
        if (element !== from && along > 2 && distance < least) {
            least = distance;
            nearest = element;
        }
    }
    return /** @type {SVGElement | null} */ (nearest);
}
