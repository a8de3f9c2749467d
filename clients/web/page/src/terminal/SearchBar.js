// Searches a terminal's output.
import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { isDark } from '../parts/theme.js';
import { say } from '../words.js';

/** How matches are marked. @returns {import('@xterm/addon-search').ISearchDecorationOptions} */
const marks = () => ({
    matchBackground: isDark.value ? '#5c4714' : '#ffe7b3',
    matchOverviewRuler: '#f5a800',
    activeMatchBackground: isDark.value ? '#9a6c00' : '#f5a800',
    activeMatchBorder: isDark.value ? '#ffd574' : '#805300',
    activeMatchColorOverviewRuler: '#f5a800',
});

/**
 * Renders the search field, the number of matches, and buttons for the previous and next match.
 *
 * @param {{ search: import('@xterm/addon-search').SearchAddon, onClose: () => void }} given
 */
export function SearchBar({ search, onClose }) {
    const input = useRef(/** @type {HTMLInputElement | null} */ (null));
    const found = useSignal('');
    useEffect(() => {
        input.current?.focus();
        const listening = search.onDidChangeResults(({ resultIndex, resultCount }) => {
            found.value = resultCount ? `${resultIndex + 1}/${resultCount}` : '0';
        });
        return () => {
            listening.dispose();
            search.clearDecorations();
        };
    }, [search]);

    /** @param {'findNext' | 'findPrevious'} way @param {boolean} [incremental] */
    const find = (way, incremental) => search[way](input.current?.value ?? '', { incremental, decorations: marks() });
    /** @param {KeyboardEvent} event */
    function press(event) {
        if (event.key === 'Escape') onClose();
        if (event.key === 'Enter') find(event.shiftKey ? 'findNext' : 'findPrevious');
    }
    return html`<div class="terminal-search card" role="search" onKeyDown=${press}>
        <input class="input" type="text" ref=${input} aria-label=${say('terminal.search')} placeholder=${say('terminal.search')}
            onInput=${() => find('findPrevious', true)} />
        <span class="soft mono" aria-live="polite">${found.value}</span>
        <${Button} icon="up" bare small kind="quiet" label=${say('terminal.previous')} onClick=${() => find('findPrevious')} />
        <${Button} icon="down" bare small kind="quiet" label=${say('terminal.next')} onClick=${() => find('findNext')} />
        <${Button} icon="close" bare small kind="quiet" label=${say('terminal.endSearch')} onClick=${onClose} />
    </div>`;
}
