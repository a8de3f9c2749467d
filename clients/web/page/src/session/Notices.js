// Banners that concern the whole session.
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';

/**
 * Renders the warning of a lost connection, the swarms that the map does not show, and the teacher's latest message until dismissed.
 *
 * @param {{ live: import('../live.js').Live }} given
 */
export function Notices({ live }) {
    const read = useSignal('');
    const message = live.message.value;
    return html`${!live.connected.value &&
        html`<div class="notice warn" role="alert"><span class="spinner" />${say('session.lost')}</div>`}
        ${live.session.value?.otherSwarms.map(
            (machine) => html`<div class="notice accent" role="status" key=${machine}>
                <span class="grow">${say('session.otherSwarm', { machine })}</span>
                <${Button} small label=${say('session.showSwarm')} onClick=${() => attempt(() => ask('POST', `${live.scope}/machines/${machine}/show-swarm`))} />
            </div>`,
        )}
        ${message &&
        message !== read.value &&
        html`<div class="notice accent" role="alert">
            <${Icon} name="people" /><strong>${say('session.teacher')}</strong><span class="grow">${message}</span>
            <${Button} icon="close" bare small kind="quiet" label=${say('parts.dismiss')} onClick=${() => (read.value = message)} />
        </div>`}`;
}
