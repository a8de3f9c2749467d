// Assembles log lines from the server's chunks, and drops the duplicates after a reconnect.

/** @typedef {{ service: string, task: string, node: string }} Origin */
/** @typedef {{ from: Origin, time: string, isError: boolean, text: string }} Piece */
/** @typedef {Piece & { key: number, cut: number }} Line `cut`: the number of truncated characters */

/**
 * Compares log chunks by time. Timestamps always have nine decimals, so string order is time order.
 *
 * @param {Piece} one
 * @param {Piece} other
 */
export const byTime = (one, other) => (one.time < other.time ? -1 : one.time > other.time ? 1 : 0);

/** Formats epoch milliseconds like a log timestamp: RFC 3339 with nine decimals. @param {number} milliseconds */
export const stamp = (milliseconds) => new Date(milliseconds).toISOString().replace('Z', '000000Z');

/**
 * Creates an assembler that joins chunks into lines, separately for each task and stream.
 *
 * @param {number} longest the number of characters after which a line is truncated
 */
export function openLines(longest) {
    /**
     * For each task and stream: the last piece's time, how many pieces had that time, how many of these must still
     * come again (-1: the new ones have begun), and the line that has not ended.
     *
     * @type {Map<string, { time: string, count: number, again: number, open: Line | null }>}
     */
    const places = new Map();
    let keys = 0;
    return {
        /** Prepares for a new connection, on which the server repeats chunks. */
        rewind() {
            for (const place of places.values()) place.again = place.count;
        },
        /** @param {Piece} piece @returns {Line | null} a new line; a further part changes the line that it belongs to */
        take(piece) {
            const name = piece.from.task + piece.isError;
            const place = places.get(name) ?? { time: '', count: 0, again: -1, open: null };
            places.set(name, place);
            if (place.again >= 0 && piece.time < place.time) return null;
            if (place.again > 0 && piece.time === place.time) {
                place.again--;
                return null;
            }
            place.again = -1;
            place.count = piece.time === place.time ? place.count + 1 : 1;
            place.time = piece.time;

            const hasEnded = piece.text.endsWith('\n');
            const text = hasEnded ? piece.text.slice(0, piece.text.endsWith('\r\n') ? -2 : -1) : piece.text;
            const isNew = !place.open;
            const line = place.open ?? { ...piece, text: '', key: keys++, cut: 0 };
            const kept = text.slice(0, longest - line.text.length);
            line.text += kept;
            line.cut += text.length - kept.length;
            place.open = hasEnded ? null : line;
            return isNew ? line : null;
        },
    };
}
