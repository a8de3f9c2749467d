// A shell in a task's container, on whichever machine it runs.
import '../terminal/words.js';
import { useMemo, useRef } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { Dialog } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { TerminalView } from '../terminal/TerminalView.js';
import { say } from '../words.js';

/** @typedef {import('../terminal/shell.js').Shell} Shell */

/**
 * Returns the name of this tab's shell in a task. The name outlasts a reload, so that the tab finds its shell again.
 *
 * @param {string} key of the session storage
 */
function claimName(key) {
    const name = sessionStorage.getItem(key) ?? Math.random().toString(36).slice(2, 10);
    sessionStorage.setItem(key, name);
    return name;
}

/**
 * Renders a dialog with a terminal in a task's container. Closing the dialog ends the shell; leaving the page does not.
 *
 * @param {{ scope: string, of: { id: string, name: string }, onClose: () => void }} given
 */
export function TaskShell({ scope, of, onClose }) {
    const key = 'panal.shell.' + of.id;
    const name = useMemo(() => claimName(key), [key]);
    const shell = useRef(/** @type {Shell | null} */ (null));
    /** Focuses the shell one frame later, after the dialog has focused its first button. @param {Shell | null} opened */
    function hold(opened) {
        shell.current = opened;
        requestAnimationFrame(() => opened?.focus(true));
    }
    function close() {
        shell.current?.hangUp();
        sessionStorage.removeItem(key);
        onClose();
    }
    return html`<${Dialog} class="wide" title=${say('picture.shellIn', { name: of.name })} onClose=${close}>
        <div class="task-shell"><${TerminalView} path=${`${scope}/tasks/${of.id}/terminals/${name}`} label=${say('picture.shellIn', { name: of.name })} onShell=${hold} /></div>
        <footer><${Button} label=${say('picture.close')} onClick=${close} /></footer>
    <//>`;
}
