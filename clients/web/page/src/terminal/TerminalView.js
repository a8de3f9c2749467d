// The terminal component.
import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { SearchBar } from './SearchBar.js';
import { openShell } from './shell.js';
import { toControlCharacter, TouchKeys } from './TouchKeys.js';

const isTouched = matchMedia('(pointer: coarse)').matches;

/**
 * Renders a terminal that fills its container. The connection closes when the component is unmounted.
 *
 * @param {{
 *   path: string, label: string, isWanted?: boolean,
 *   onShell?: (shell: import('./shell.js').Shell | null) => void,
 *   onTyped?: (text: string) => void,
 *   onLeave?: (to: 'tab' | 'next' | 'previous') => void,
 * }} given `path` is that of the websocket; `label` tells a screen reader whose terminal it is; with
 *     `isWanted` false it does not connect
 */
export function TerminalView({ path, label, isWanted = true, onShell, ...heard }) {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const shell = useSignal(/** @type {import('./shell.js').Shell | null} */ (null));
    const isSearching = useSignal(false);
    const isControl = useSignal(false);
    /** @param {string} text */
    function type(text) {
        const meant = isControl.value ? toControlCharacter(text) : text;
        isControl.value = false;
        (heard.onTyped ?? shell.value?.type)?.(meant);
    }
    const newest = useRef({ ...heard, type });
    newest.current = { ...heard, type };

    useEffect(() => {
        const element = /** @type {HTMLElement} */ (place.current);
        const opened = openShell(path, {
            onTyped: (text) => newest.current.type(text),
            onLeave: (to) => newest.current.onLeave?.(to),
            onSearch: () => (isSearching.value = true),
        });
        shell.value = opened;
        onShell?.(opened);
        let frame = 0;
        const watching = new ResizeObserver(() => {
            cancelAnimationFrame(frame);
            frame = requestAnimationFrame(() => opened.fit(element));
        });
        watching.observe(element);
        return () => {
            cancelAnimationFrame(frame);
            watching.disconnect();
            onShell?.(null);
            opened.close();
        };
    }, [path]);

    useEffect(() => {
        const input = shell.value?.terminal.textarea;
        input?.setAttribute('aria-label', label + '. ' + say('terminal.howToLeave'));
    });
    useEffect(() => {
        shell.value?.allow(isWanted);
    }, [isWanted, shell.value]);

    function endSearch() {
        isSearching.value = false;
        shell.value?.focus(true);
    }
    return html`<div class=${'terminal' + (isTouched ? ' touched' : '')}>
        <div class="terminal-place" ref=${place} />
        ${isTouched && html`<${TouchKeys} onKey=${type} isControl=${isControl} />`}
        ${isSearching.value && shell.value && html`<${SearchBar} search=${shell.value.search} onClose=${endSearch} />`}
        ${shell.value?.state.value === 'lost' && html`<div class="terminal-lost mark warn" role="status">${say('terminal.lost')}</div>`}
    </div>`;
}
