// A shell on the server, and the terminal that shows it.
import { effect, signal } from '@preact/signals';
import { FitAddon } from '@xterm/addon-fit';
import { SearchAddon } from '@xterm/addon-search';
import { Unicode11Addon } from '@xterm/addon-unicode11';
import { WebLinksAddon } from '@xterm/addon-web-links';
import { Terminal } from '@xterm/xterm';
import { connect } from '../server.js';
import { say } from '../words.js';
import { openFlow, typing } from './flow.js';
import { bindKeys } from './keys.js';
import { colours, fontSize, screenReader } from './settings.js';

/** @typedef {ReturnType<typeof openShell>} Shell */

const SCROLLBACK_LINES = 10_000;
const INTERRUPTED_MS = 500;

/** What a terminal answers by itself: its state, its colours, whether it has the focus. */
const ANSWER = /^\x1b(\[[?>]?[\d;]*[cnRtu]|\[\?[\d;]*\$y|\[[IO]|[\]P].*(\x07|\x1b\\))$/s;
const ENTER = '\r';
const INTERRUPT = '\x03';
const CLEARED = '\x1bc';

const encoder = new TextEncoder();

/** Until something is printed, or the time is over. @param {Terminal} terminal @param {number} mostMs */
function printed(terminal, mostMs) {
    return new Promise((next) => {
        const listening = terminal.onWriteParsed(done);
        const limit = setTimeout(done, mostMs);
        function done() {
            listening.dispose();
            clearTimeout(limit);
            next(undefined);
        }
    });
}

/**
 * @param {string} path of the websocket
 * @param {{
 *   onTyped?: (text: string) => void,
 *   onLeave?: (to: 'tab' | 'next' | 'previous') => void,
 *   onSearch?: () => void,
 * }} [heard] `onTyped` gets what a person typed in place of the shell, and may hand it to several
 */
export function openShell(path, heard = {}) {
    const terminal = new Terminal({
        allowProposedApi: true,
        cursorBlink: false,
        fontFamily: getComputedStyle(document.documentElement).getPropertyValue('--mono'),
        lineHeight: 1.15,
        linkHandler: { activate: (_, link) => open(link, '_blank', 'noopener') },
        minimumContrastRatio: 4.5,
        scrollback: SCROLLBACK_LINES,
    });
    const fitting = new FitAddon();
    const search = new SearchAddon();
    for (const addon of [fitting, search, new Unicode11Addon()]) terminal.loadAddon(addon);
    terminal.loadAddon(new WebLinksAddon((_, link) => open(link, '_blank', 'noopener')));
    terminal.unicode.activeVersion = '11';

    /** `waiting` until the place has a size, then `open`, `lost` while it reconnects, and `ended` with the shell. */
    const state = signal(/** @type {'waiting' | 'open' | 'lost' | 'ended'} */ ('waiting'));
    /** The shell's working directory, when it tells. */
    const directory = signal('');
    const width = signal(0);
    /** @type {ReturnType<typeof connect> | undefined} */
    let connection;
    let saw = openFlow(terminal, () => {});
    // Old output that comes again holds old questions of programs: they are not answered until somebody types.
    let hasTyped = false;
    /** What was typed while there is no connection. */
    let early = '';
    /** @type {(() => void)[]} */
    const onceOpen = [];
    let isAllowed = false;
    let isFocusWanted = false;

    /** @param {string} text */
    function type(text) {
        hasTyped = true;
        typing(terminal);
        if (state.value === 'ended') {
            if (text.includes(ENTER)) start();
            return;
        }
        if (!connection?.send(encoder.encode(text))) early += text;
    }

    /** @param {any} message */
    function hear(message) {
        if (message instanceof Uint8Array) {
            // Bytes of a connection that was lost count no more for the next one.
            const mine = saw;
            terminal.write(message, () => mine(message.length));
        } else if (message.reset) {
            terminal.write(CLEARED);
        } else if (message.ended !== undefined) {
            connection?.close();
            state.value = 'ended';
            terminal.write(`\r\n\x1b[0m\x1b[2m${say('terminal.ended', { status: message.ended })}\x1b[0m\r\n`);
        }
    }

    /** Connects, or connects anew: to the same shell, or to a new one when that has ended. */
    function start() {
        connection?.close();
        state.value = 'lost';
        const address = () => `${path}?columns=${terminal.cols}&rows=${terminal.rows}`;
        connection = connect(address, hear, {
            onOpen() {
                const mine = (saw = openFlow(terminal, (seen) => mine === saw && connection?.send({ seen })));
                hasTyped = false;
                // What was printed before comes again.
                terminal.write(CLEARED);
                connection?.send({ columns: terminal.cols, rows: terminal.rows });
                state.value = 'open';
                if (early) type(early);
                early = '';
                onceOpen.splice(0).forEach((next) => next());
            },
            onLost: () => (state.value = 'lost'),
        });
    }

    function stop() {
        connection?.close();
        connection = undefined;
        state.value = 'waiting';
    }

    terminal.onData((text) => {
        if (ANSWER.test(text)) {
            if (hasTyped) connection?.send(encoder.encode(text));
        } else if (heard.onTyped) heard.onTyped(text);
        else type(text);
    });
    terminal.onBinary((text) => connection?.send(Uint8Array.from(text, (character) => character.charCodeAt(0))));
    terminal.onResize(({ cols, rows }) => connection?.send({ columns: cols, rows }));
    terminal.parser.registerOscHandler(7, (url) => {
        directory.value = URL.canParse(url) ? decodeURIComponent(new URL(url).pathname) : '';
        return true;
    });
    bindKeys(terminal, heard);
    const stopLooks = effect(() => {
        terminal.options.fontSize = fontSize(width.value);
        terminal.options.theme = colours.value;
        terminal.options.screenReaderMode = screenReader.value;
        if (terminal.element) fitting.fit();
    });

    return {
        terminal,
        search,
        state,
        directory,
        type,
        /** Gives it the keyboard, as soon as it is shown. On a touch screen that would cover half of it. */
        focus() {
            isFocusWanted = !matchMedia('(pointer: coarse)').matches;
            if (isFocusWanted) terminal.focus();
        },
        /** Opens the search. */
        find: () => heard.onSearch?.(),
        /** Shows the terminal in an element, or fits it to the element's new size. @param {HTMLElement} place */
        fit(place) {
            if (!place.clientWidth || !place.clientHeight) return;
            width.value = place.clientWidth;
            if (!terminal.element) {
                terminal.open(place);
                if (isFocusWanted) terminal.focus();
            }
            fitting.fit();
            if (!connection && isAllowed) start();
        },
        /** Whether there is a machine to connect to; when it comes back, its shells are new. @param {boolean} isThere */
        allow(isThere) {
            if (isThere && !isAllowed && terminal.element) start();
            if (!isThere && connection) stop();
            isAllowed = isThere;
        },
        /**
         * Types a command and presses Enter, as soon as the shell is there. Lines are given as one, where it can.
         *
         * @param {string} text
         * @param {{ interrupt?: boolean }} [more] `interrupt`: what runs there is interrupted first
         */
        async run(text, { interrupt } = {}) {
            if (state.value === 'ended') start();
            if (state.value !== 'open') await new Promise((next) => onceOpen.push(() => next(undefined)));
            if (interrupt) {
                type(INTERRUPT);
                // A program may throw away what was typed ahead: its end is seen by what is printed then.
                await printed(terminal, INTERRUPTED_MS);
            }
            const lines = text.trimEnd().replace(/\r?\n/g, ENTER);
            const isOne = lines.includes(ENTER) && terminal.modes.bracketedPasteMode;
            type((isOne ? `\x1b[200~${lines}\x1b[201~` : lines) + ENTER);
        },
        close() {
            stopLooks();
            connection?.close();
            terminal.dispose();
        },
    };
}
