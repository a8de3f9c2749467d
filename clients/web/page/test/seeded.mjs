// Random choices that repeat from run to run. PANAL_SEED chooses others.

/** Returns generators of numbers and texts. */
export function createRandom(seed = Number(process.env.PANAL_SEED ?? 1)) {
    /** Returns a whole number below `count`. @param {number} count */
    const pick = (count) => (seed = (seed * 48271) % 2147483647) % count;
    /** Returns up to `length` of the pieces, joined. @param {string | string[]} pieces @param {number} length */
    const join = (pieces, length) => Array.from({ length: pick(length + 1) }, () => pieces[pick(pieces.length)]).join('');
    return { pick, join };
}
