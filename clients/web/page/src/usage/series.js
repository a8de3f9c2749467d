// Computes a chart's geometry, without browser APIs.

/**
 * Splits a series at null values into contiguous runs of index and value.
 *
 * @param {(number | null)[]} values
 * @returns {[at: number, value: number][][]}
 */
export function runsOf(values) {
    /** @type {[number, number][][]} */
    const runs = [];
    values.forEach((value, at) => {
        if (value === null) return;
        if ((values[at - 1] ?? null) === null) runs.push([]);
        runs[runs.length - 1].push([at, value]);
    });
    return runs;
}

/**
 * Returns the maximum of a chart's y-axis: the limit, unless the peak exceeds the limit or the curve would look flat; otherwise a
 * round value above the peak.
 *
 * @param {number} peak
 * @param {number} limit zero for none
 * @param {number} least the smallest round maximum, so that noise does not look like load
 * @param {boolean} isBinary whether round values are powers of two
 */
export function topOf(peak, limit, least, isBinary) {
    if (limit > 0 && limit >= peak && limit <= Math.max(peak * 20, least)) return limit;
    const needed = Math.max(peak * 1.1, least);
    if (isBinary) return 2 ** Math.ceil(Math.log2(needed));
    const power = 10 ** Math.floor(Math.log10(needed));
    return power * ([1, 2, 4, 6].find((step) => step * power >= needed) ?? 10);
}
