// The sidebar with a session's machines.
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Menu } from '../parts/Menu.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { MachineCard } from './MachineCard.js';
import { useTemplates } from './templates.js';

/**
 * Renders the list of machines, and the controls that add a machine or apply a template.
 *
 * @param {{
 *   session: Session, live: import('../live.js').Live, desk: import('./desk.js').Desk, children?: unknown,
 * }} given
 */
export function Machines({ session, live, desk, children }) {
    const isAdding = useSignal(false);
    const templates = useTemplates();
    const { machines, limit, key } = session;
    const isFull = machines.length >= limit;
    // The server refuses a second change while one is in progress.
    const isBusy = isAdding.value || session.state === 'making';
    const hasSwarm = machines.some((machine) => machine.role);

    /** @param {Role} role */
    async function add(role) {
        isAdding.value = true;
        const made = await attempt(() => ask('POST', `/api/sessions/${key}/machines`, role ? { role } : {}));
        isAdding.value = false;
        if (made) desk.awaitTerminal(made.name);
    }
    const roles = [
        { label: say('session.addPlain'), icon: 'add', onSelect: () => add('') },
        { label: say('session.addWorker'), icon: 'add', disabled: !hasSwarm, onSelect: () => add('worker') },
        { label: say('session.addManager'), icon: 'add', disabled: !hasSwarm, onSelect: () => add('manager') },
    ];
    const forms = templates.value.map((template) => ({
        label: template.text,
        disabled: machines.length > 0 || template.machines > limit,
        onSelect: () => attempt(() => ask('POST', `/api/sessions/${key}/setup`, { template: template.name })),
    }));
    const title = { title: say(machines.length ? 'session.templatesLater' : 'session.templates') };

    return html`<aside class="machines" aria-label=${say('session.machines')}>
        <div class="machines-head">
            <${Button} class="grow" icon="add" kind=${machines.length ? undefined : 'main'} label=${say('session.add')} busy=${isBusy}
                disabled=${isFull} tip=${isFull ? say('session.full', { limit }) : undefined} onClick=${() => add('')} />
            <${Menu} icon="down" bare label=${say('session.addAs')} disabled=${isFull || isBusy} items=${roles} />
            <${Menu} icon="wrench" bare label=${say('session.templates')} items=${[title, ...forms]} />
        </div>
        <h2 class="unseen">${say('session.machines')} ${machines.length}/${limit}</h2>
        <ul class="machines-list">
            ${machines.map((machine) => html`<${MachineCard} key=${machine.name} machine=${machine} session=${session} live=${live} desk=${desk} />`)}
        </ul>
        ${children}
    </aside>`;
}
