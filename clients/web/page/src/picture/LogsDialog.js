// The dialog with the logs of a selected task or service.
import { Logs } from '../logs/Logs.js';
import { Button } from '../parts/Button.js';
import { Dialog } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { say } from '../words.js';

/**
 * Renders the log viewer in a modal dialog.
 *
 * @param {{ scope: string, picture: Picture, of: import('../logs/Logs.js').Subject, onClose: () => void }} given
 */
export function LogsDialog({ scope, picture, of, onClose }) {
    return html`<${Dialog} class="wide" title=${say('logs.of', { name: of.name })} onClose=${onClose}>
        <div class="logs-dialog"><${Logs} scope=${scope} picture=${picture} of=${of} /></div>
        <footer><${Button} label=${say('picture.close')} onClick=${onClose} /></footer>
    <//>`;
}
