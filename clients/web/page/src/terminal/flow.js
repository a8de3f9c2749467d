// Flow control for terminal output: the server pauses when 256 KiB are unacknowledged.

const TELL_BYTES = 1 << 16;
const TYPING_MS = 1000;
const PAUSE_MS = 200;

/** The terminal in which somebody typed last. @type {object | null} */
let typedIn = null;
let typedAt = 0;

/**
 * Records input in a terminal. For one second, other terminals with heavy output are throttled, so that keys echo at once.
 *
 * @param {object} terminal
 */
export function recordKeystroke(terminal) {
    typedIn = terminal;
    typedAt = performance.now();
}

/**
 * Returns a callback that counts one connection's rendered bytes, and acknowledges the total through `tell` every 64 KiB.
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
