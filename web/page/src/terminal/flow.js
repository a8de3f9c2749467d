// How fast the server may print: it waits when it has sent 256 KiB more than it was told were seen.

const TELL_BYTES = 1 << 16;
const TYPING_MS = 1000;
const PAUSE_MS = 200;

/** The terminal in which somebody typed last. @type {object | null} */
let typedIn = null;
let typedAt = 0;

/** Somebody types in a terminal: for a second, others that print much go slower, so that each key is answered at once. @param {object} terminal */
export function typing(terminal) {
    typedIn = terminal;
    typedAt = performance.now();
}

/**
 * Counts the bytes of one connection that were shown.
 *
 * @param {object} terminal
 * @param {(seen: number) => void} tell
 */
export function openFlow(terminal, tell) {
    let renderedBytes = 0;
    let acknowledgedBytes = 0;
    return (/** @type {number} */ bytes) => {
        renderedBytes += bytes;
        if (renderedBytes - acknowledgedBytes < TELL_BYTES) return;
        const seen = (acknowledgedBytes = renderedBytes);
        const isOther = typedIn !== terminal && performance.now() - typedAt < TYPING_MS;
        if (isOther) setTimeout(() => tell(seen), PAUSE_MS);
        else tell(seen);
    };
}
