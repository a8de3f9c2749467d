// The ports that a machine's services are published on, as links that open them.
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { describeFailure } from '../parts/refusals.js';
import { showToast } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';

/**
 * Opens a machine's port in a new window, at the URL that the server returns.
 *
 * @param {string} scope the path of the session's API
 * @param {string} machine
 * @param {number | string} port
 * @param {string} [path] what follows the URL's last slash
 */
export async function openPort(scope, machine, port, path = '') {
    // Open the window before the request: browsers block popups that do not directly follow a click.
    const page = open('', '_blank');
    try {
        const url = (await ask('POST', `${scope}/machines/${machine}/ports/${port}`)).url + path;
        if (!page) return showToast(say('machine.blocked', { url }), 'bad');
        page.opener = null;
        page.location.replace(url);
    } catch (failure) {
        page?.close();
        showToast(describeFailure(failure), 'bad');
    }
}

/** Renders a link for each published port of a machine. @param {{ session: Session, machine: Machine }} given */
export function Ports({ session, machine }) {
    return html`
        ${machine.ports.map(
            (port) => html`<a
                class="port"
                role="link"
                href=${`http://${machine.address}:${port}/`}
                target="_blank"
                rel="noopener"
                title=${say('machine.port', { port })}
                onClick=${(/** @type {MouseEvent} */ event) => {
                    event.preventDefault();
                    openPort('/api/sessions/' + session.key, machine.name, port);
                }}
                onAuxClick=${(/** @type {MouseEvent} */ event) => {
                    if (event.button !== 1) return;
                    event.preventDefault();
                    openPort('/api/sessions/' + session.key, machine.name, port);
                }}
                >${port}<${Icon} name="link"
            /></a>`,
        )}
    `;
}
