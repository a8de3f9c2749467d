// A terminal's keyboard shortcuts and clipboard access.
import { showToast } from '../parts/toasts.js';
import { say } from '../words.js';

/**
 * Copies a terminal's selection to the clipboard, or shows a toast if the browser refuses.
 *
 * @param {import('@xterm/xterm').Terminal} terminal
 */
export async function copy(terminal) {
    try {
        await navigator.clipboard.writeText(terminal.getSelection());
        terminal.clearSelection();
    } catch {
        showToast(say('terminal.notCopied'), 'bad');
    }
}

/**
 * Installs the shortcuts to copy, paste, search and leave a terminal.
 *
 * Ctrl+C copies if text is selected. Ctrl+V pastes, except in a full-screen program, which may use that key. Ctrl+Shift+V always
 * pastes.
 *
 * @param {import('@xterm/xterm').Terminal} terminal
 * @param {{ onLeave?: (to: 'tab' | 'next' | 'previous') => void, onSearch?: () => void }} heard
 */
export function bindKeys(terminal, { onLeave, onSearch }) {
    /** @type {Record<string, () => void>} */
    const shifted = {
        KeyC: () => copy(terminal),
        KeyF: () => onSearch?.(),
        ArrowUp: () => onLeave?.('tab'),
        ArrowRight: () => onLeave?.('next'),
        ArrowLeft: () => onLeave?.('previous'),
    };
    terminal.attachCustomKeyEventHandler((event) => {
        if (!event.ctrlKey || event.altKey || event.metaKey) return true;
        if (event.code === 'KeyV') {
            // The browser pastes, and xterm.js takes it from there.
            return !event.shiftKey && terminal.buffer.active.type === 'alternate';
        }
        const isCopy = !event.shiftKey && event.code === 'KeyC' && terminal.hasSelection();
        const work = event.shiftKey ? shifted[event.code] : isCopy ? shifted.KeyC : undefined;
        if (!work) return true;
        event.preventDefault();
        if (event.type === 'keydown') work();
        return false;
    });
}
