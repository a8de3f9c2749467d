// Abbreviates long names, keeping the part that distinguishes each name from the others.

/** Returns a service's name without the stack's prefix. @param {ClusterService} service */
export const shortName = ({ name, stack }) => (stack && name.startsWith(stack + '_') ? name.slice(stack.length + 1) : name);

/** @param {string} a @param {string} b */
function equalStart(a, b) {
    let at = 0;
    while (at < a.length && a[at] === b[at]) at++;
    return at;
}

/** Returns, for each name, the length of the longest prefix shared with another name. @param {Iterable<string>} names */
export function sharedStarts(names) {
    const sorted = [...new Set(names)].sort();
    return new Map(sorted.map((name, at) => [name, Math.max(equalStart(name, sorted[at - 1] ?? ''), equalStart(name, sorted[at + 1] ?? ''))]));
}

/**
 * Returns the index of the start of the word in which a name first differs from all other names.
 *
 * @param {string} name
 * @param {number} shared
 */
export const ownStart = (name, shared) => name.slice(0, Math.min(shared, name.length - 1)).search(/[^-_. ]*$/);

/** The greatest number up to `most` that fits, or 0. @param {number} most @param {(count: number) => boolean} fits */
function greatest(most, fits) {
    let least = 0;
    while (least < most) {
        const middle = (least + most + 1) >> 1;
        if (fits(middle)) least = middle;
        else most = middle - 1;
    }
    return least;
}

/**
 * Shortens a name with an ellipsis until `fits` accepts the result. Cuts the shared prefix if cutting the end would make names
 * look alike.
 *
 * @param {string} name
 * @param {(text: string) => boolean} fits
 * @param {{ shared?: number, end?: string }} [more] `shared` is from `sharedStarts`; `end`, such as a task's slot, is
 *     added and never cut
 */
export function cut(name, fits, { shared = 0, end = '' } = {}) {
    if (fits(name + end)) return name + end;
    /** @param {string} text @param {number} count */
    const start = (text, count) => text.slice(0, count) + '…' + end.replace(/^\./, '');
    const plain = greatest(name.length, (count) => fits(start(name, count)));
    if (plain > shared || !shared) return plain || end ? start(name, plain) : '';
    for (const from of [ownStart(name, shared), Math.min(shared, name.length - 1)]) {
        const tail = '…' + name.slice(from);
        if (fits(tail + end)) return name.slice(0, greatest(from, (count) => fits(name.slice(0, count) + tail + end))) + tail + end;
    }
    const tail = '…' + name.slice(shared);
    return start(tail, greatest(tail.length, (count) => fits(start(tail, count)))).replace('……', '…');
}
