// Tells a deployer why a service of their stack has no buttons.
import { html } from '../parts/html.js';
import { sentence } from '../parts/sentence.js';
import { say } from '../words.js';

/**
 * Renders the services that exceed the user's rights, and the reason for the first. Renders nothing if there is none.
 *
 * @param {{ rights: import('../rights.js').Rights, services: ClusterService[] }} properties
 */
export function Locked({ rights, services }) {
    const names = services.map((service) => service.name).filter(rights.lockOf);
    return names.length > 0 && html`<div class="notice anywhere"><b>${say('dashboard.locked', { names: names.join(', ') })}</b>${sentence(rights.lockOf(names[0]))}</div>`;
}
