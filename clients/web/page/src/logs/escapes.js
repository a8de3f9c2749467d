// Parses ANSI escape sequences in logs. Colours and emphasis are applied; all other sequences are dropped.

/** Control sequences, strings for the terminal such as titles and links, and short sequences. */
const ESCAPE = /\x1b(?:\[([0-?]*)[ -/]*([@-~])?|[\]PX^_][^\x07\x1b]*(?:\x07|\x1b\\)?|[ -/]*[0-~]?)/g;

/** Matches control characters and Unicode's bidirectional controls. */
const UNPRINTABLE = /[\x00-\x08\x0a-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;

/** Limits the styled spans of a line, because each span is a DOM element. */
const MOST_SPANS = 64;

/** @param {string} text */
const printable = (text) => text.replace(UNPRINTABLE, (control) => (control === '\r' ? ' ' : '\ufffd'));

/** Returns the text without escape sequences, and with unprintable characters replaced. @param {string} text */
export const plain = (text) => printable(text.replace(ESCAPE, ''));

/** The nearest of the eight colours, for which the themes have readable shades. @param {number[]} channels red, green, blue */
function nearest(channels) {
    const middle = (Math.max(...channels) + Math.min(...channels)) / 2;
    return channels.reduce((colour, channel, at) => colour | (channel > middle * 1.1 ? 1 << at : 0), 0) || 7;
}

/**
 * Maps a 256-colour or RGB code to one of the eight basic colours.
 *
 * @param {number[]} codes the SGR codes after 38 or 48; the consumed codes are removed
 */
function parseExtendedColour(codes) {
    if (codes.shift() === 2) return nearest(codes.splice(0, 3));
    const index = codes.shift() ?? 0;
    if (index < 16) return index % 8;
    return index >= 232 ? 7 : nearest([36, 6, 1].map((step) => Math.floor((index - 16) / step) % 6));
}

/** @param {Record<string, string>} style classes, by what they set @param {number[]} codes */
function restyle(style, codes) {
    for (let code = codes.shift(); code !== undefined; code = codes.shift()) {
        if (code === 0) for (const key of Object.keys(style)) style[key] = '';
        else if (code === 1 || code === 2 || code === 22) style.weight = code === 1 ? 'bold' : code === 2 ? 'soft' : '';
        else if (code === 3 || code === 23) style.slant = code === 3 ? 'italic' : '';
        else if (code === 4 || code === 24) style.line = code === 4 ? 'underlined' : '';
        else if (code === 38) style.ink = 'ink' + parseExtendedColour(codes);
        else if (code === 48) style.paper = 'paper' + parseExtendedColour(codes);
        else if ((code >= 30 && code <= 39) || (code >= 90 && code <= 97)) style.ink = code === 39 ? '' : 'ink' + (code % 10);
        else if ((code >= 40 && code <= 49) || (code >= 100 && code <= 107)) style.paper = code === 49 ? '' : 'paper' + (code % 10);
    }
}

/**
 * Splits a line into spans, with CSS classes for the ANSI styles.
 *
 * @param {string} text one line
 * @returns {{ text: string, classes: string }[]}
 */
export function spansOf(text) {
    /** @type {Record<string, string>} */
    const style = {};
    /** @type {{ text: string, classes: string }[]} */
    const spans = [];
    /** @param {string} part */
    function add(part) {
        const classes = spans.length < MOST_SPANS ? Object.values(style).filter(Boolean).join(' ') : '';
        const last = spans.at(-1);
        if (last?.classes === classes) last.text += printable(part);
        else if (part) spans.push({ text: printable(part), classes });
    }
    let at = 0;
    for (const escape of text.matchAll(ESCAPE)) {
        add(text.slice(at, escape.index));
        at = escape.index + escape[0].length;
        if (escape[2] === 'm') restyle(style, escape[1].replace('::', ':').split(/[;:]/).map(Number));
    }
    add(text.slice(at));
    return spans;
}
