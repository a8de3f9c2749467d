// `Map.groupBy`, which Node 20 lacks.

/**
 * Groups items by a key.
 *
 * @template T, K
 * @param {Iterable<T>} things
 * @param {(thing: T) => K} keyOf
 * @returns {Map<K, T[]>} in the order in which the keys first appear
 */
export function groupBy(things, keyOf) {
    const groups = new Map();
    for (const thing of things) {
        const key = keyOf(thing);
        if (!groups.get(key)?.push(thing)) groups.set(key, [thing]);
    }
    return groups;
}
