// A shell in a task's container, on whichever machine it runs.
import '../terminal/words.js';
import { useMemo } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { Dialog } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { TerminalView } from '../terminal/TerminalView.js';
import { say } from '../words.js';

/**
 * Focuses the shell one frame later, after the dialog has focused its first button.
 *
 * @param {import('../terminal/shell.js').Shell | null} shell
 */
const focusShell = (shell) => requestAnimationFrame(() => shell?.focus());

/**
 * Renders a dialog with a new terminal in a task's container.
 *
 * @param {{ scope: string, of: { id: string, name: string }, onClose: () => void }} given
 */
export function TaskShell({ scope, of, onClose }) {
    const terminal = useMemo(() => Math.random().toString(36).slice(2, 10), []);
    return html`<${Dialog} class="wide" title=${say('picture.shellIn', { name: of.name })} onClose=${onClose}>
        <div class="task-shell"><${TerminalView} path=${`${scope}/tasks/${of.id}/terminals/${terminal}`} label=${say('picture.shellIn', { name: of.name })} onShell=${focusShell} /></div>
        <footer><${Button} label=${say('picture.close')} onClick=${onClose} /></footer>
    <//>`;
}
