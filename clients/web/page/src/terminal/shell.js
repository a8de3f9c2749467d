// Connects an xterm.js terminal to a shell on the server.
import { effect, signal } from '@preact/signals';
import { FitAddon } from '@xterm/addon-fit';
import { SearchAddon } from '@xterm/addon-search';
import { Unicode11Addon } from '@xterm/addon-unicode11';
import { WebLinksAddon } from '@xterm/addon-web-links';
import { Terminal } from '@xterm/xterm';
import { connect } from '../server.js';
import { say } from '../words.js';
import { openFlow, recordKeystroke } from './flow.js';
import { bindKeys } from './keys.js';
import { colours, fontSize, screenReader } from './settings.js';

/** @typedef {ReturnType<typeof openShell>} Shell */

const SCROLLBACK_LINES = 10_000;
const INTERRUPTED_MS = 500;
/** Input that has waited longer for a connection is dropped, because nobody expects it to run any more. */
const TYPED_AHEAD_MS = 10_000;

/** Matches a terminal's automatic responses: reports of status, colours and focus. */
const ANSWER = /^\x1b(\[[?>]?[\d;]*[cnRtu]|\[\?[\d;]*\$y|\[[IO]|[\]P].*(\x07|\x1b\\))$/s;
const ENTER = '\r';
const INTERRUPT = '\x03';
const CLEARED = '\x1bc';

const encoder = new TextEncoder();

/**
 * Waits until the terminal prints something or the timeout expires.
 *
 * @param {Terminal} terminal
 * @param {number} mostMs
 */
function awaitOutput(terminal, mostMs) {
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
 * Creates a terminal for a remote shell. The WebSocket connects after both `fit` and `allow(true)` have been called.
 *
 * @param {string} path of the websocket
 * @param {{
 *   onTyped?: (text: string) => void,
 *   onLeave?: (to: 'tab' | 'next' | 'previous') => void,
 *   onSearch?: () => void,
 * }} [heard] `onTyped` intercepts keyboard input, and may forward the input to several shells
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

    /**
     * The connection's state: `waiting` until the container has a size, then `open`, `lost` while reconnecting, and `ended` once
     * the shell exits.
     */
    const state = signal(/** @type {'waiting' | 'open' | 'lost' | 'ended'} */ ('waiting'));
    /** The shell's working directory, if reported by OSC 7. */
    const directory = signal('');
    const width = signal(0);
    /** @type {ReturnType<typeof connect> | undefined} */
    let connection;
    let saw = openFlow(terminal, () => {});
    // Replayed output contains old terminal queries, so automatic responses are suppressed until the user types.
    let hasTyped = false;
    /** Buffers input while disconnected. */
    let early = '';
    /** @type {number | undefined} */
    let earlySince;
    /** Each learns whether the shell has opened, or its machine has stopped first. @type {((isOpen: boolean) => void)[]} */
    const onceOpen = [];
    /** Whether the machine runs; undefined until `allow` says so. @type {boolean | undefined} */
    let isAllowed;
    /** Whether the connection has had a shell, so that it must find the same one again. */
    let isResuming = false;
    let isFocusWanted = false;

    /** @param {string} text */
    function type(text) {
        if (isAllowed === false) return;
        hasTyped = true;
        recordKeystroke(terminal);
        if (state.value === 'ended') {
            if (text.includes(ENTER)) start();
            return;
        }
        if (state.value === 'open' && connection?.send(encoder.encode(text))) return;
        early += text;
        earlySince ??= Date.now();
    }

    /** Shows that the shell has ended, below its last output. @param {string} notice */
    function end(notice) {
        connection?.close();
        state.value = 'ended';
        [early, earlySince] = ['', undefined];
        terminal.write(`\r\n\x1b[0m\x1b[2m${notice}\x1b[0m\r\n`);
        if (onceOpen.length) start();
    }

    /** Begins to show the shell that a connection has reached. */
    function attach() {
        const mine = (saw = openFlow(terminal, (seen) => mine === saw && connection?.send({ seen })));
        hasTyped = false;
        isResuming = true;
        // Clear the screen, because the server replays the previous output.
        terminal.write(CLEARED);
        connection?.send({ columns: terminal.cols, rows: terminal.rows });
        state.value = 'open';
        if (early && Date.now() - (earlySince ?? 0) < TYPED_AHEAD_MS) type(early);
        [early, earlySince] = ['', undefined];
        onceOpen.splice(0).forEach((next) => next(true));
    }

    /** Handles output, a reset or the shell's end. @param {any} message */
    function onMessage(message) {
        if (message.gone) return end(say('terminal.gone'));
        if (state.value === 'lost') attach();
        if (message instanceof Uint8Array) {
            // Bytes of a lost connection must not be acknowledged on the next connection.
            const mine = saw;
            terminal.write(message, () => mine(message.length));
        } else if (message.reset) {
            terminal.write(CLEARED);
        } else if (message.ended !== undefined) {
            end(say('terminal.ended', { status: message.ended }));
        }
    }

    /** Connects, or connects anew: to the same shell, or to a new one when that has ended. */
    function start() {
        connection?.close();
        state.value = 'lost';
        isResuming = false;
        const address = () => `${path}?columns=${terminal.cols}&rows=${terminal.rows}${isResuming ? '&resume=true' : ''}`;
        connection = connect(address, onMessage, {
            // When resuming, the screen stays until the server has said whether the shell still runs.
            onOpen: () => isResuming || attach(),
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
        /**
         * Focuses the terminal once visible. On a touch screen, where the keyboard covers half of it, only if `isAsked`.
         *
         * @param {boolean} [isAsked] whether the user has opened this terminal to type in it
         */
        focus(isAsked) {
            isFocusWanted = isAsked || !matchMedia('(pointer: coarse)').matches;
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
        /**
         * Connects or disconnects as the machine starts or stops. A restarted machine has new shells.
         *
         * @param {boolean} isThere
         */
        allow(isThere) {
            if (isThere && !isAllowed && terminal.element) start();
            if (!isThere && connection) stop();
            if (!isThere) [early, earlySince] = ['', undefined];
            if (!isThere && isAllowed) onceOpen.splice(0).forEach((next) => next(false));
            isAllowed = isThere;
        },
        /**
         * Types a command and presses Enter, once connected. Several lines are sent as one bracketed paste, if the shell supports
         * that.
         *
         * @param {string} text
         * @param {{ interrupt?: boolean }} [more] `interrupt`: sends Ctrl+C first
         * @returns {Promise<boolean>} false if the machine has stopped or the terminal has closed before
         */
        async run(text, { interrupt } = {}) {
            if (state.value === 'ended') start();
            if (state.value !== 'open' && !(await new Promise((next) => onceOpen.push(next)))) return false;
            if (interrupt) {
                type(INTERRUPT);
                // The interrupted program may discard typed-ahead input, so wait for output as a sign of the exit.
                await awaitOutput(terminal, INTERRUPTED_MS);
            }
            const lines = text.trimEnd().replace(/\r?\n/g, ENTER);
            const isOne = lines.includes(ENTER) && terminal.modes.bracketedPasteMode;
            type((isOne ? `\x1b[200~${lines}\x1b[201~` : lines) + ENTER);
            return true;
        },
        /** Ends the shell on the server, with what runs in it. */
        hangUp: () => void connection?.send({ close: true }),
        close() {
            onceOpen.splice(0).forEach((next) => next(false));
            stopLooks();
            connection?.close();
            terminal.dispose();
        },
    };
}
