// One entry of a session's list of machines.
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { Menu } from '../parts/Menu.js';
import { sentence } from '../parts/sentence.js';
import { attempt, showToast } from '../parts/toasts.js';
import { ask, withoutKeys } from '../server.js';
import { say } from '../words.js';
import { faultItems, faultText, removeFault, switchOn } from './faults.js';
import { area } from './layout.js';
import { Ports } from './Ports.js';
import { Usage } from './Usage.js';

const KINDS = { making: 'busy', running: 'good', stopped: '', paused: 'warn', failed: 'bad' };

/** @param {Session} session @param {Machine} machine */
async function remove(session, machine) {
    const title = say('machine.remove', { machine: machine.name });
    if (!(await question({ title, text: say('machine.removeWhat'), action: say('machine.removeAction'), danger: true }))) return;
    await attempt(() => ask('DELETE', `/api/sessions/${session.key}/machines/${machine.name}`));
}

/** @param {{ machine: Machine }} given */
function RoleMark({ machine }) {
    if (!machine.role) return null;
    const isManager = machine.role === 'manager';
    const text = say(machine.leader ? 'machine.leader' : 'machine.' + machine.role);
    return html`<span class=${'mark' + (isManager ? ' accent' : '')}>${machine.leader && html`<${Icon} name="crown" />`}${text}</span>`;
}

/**
 * Renders a machine's state, role, address, ports, faults and usage, with the action menus.
 *
 * @param {{
 *   machine: Machine, session: Session, live: import('../live.js').Live, desk: import('./desk.js').Desk,
 * }} given
 */
export function MachineCard({ machine, session, live, desk }) {
    const isChosen = desk.panes.value.some((pane) => pane.id === desk.chosen.value && pane.machine === machine.name);
    /** @param {() => void} show */
    const inMiddle = (show) => () => {
        area.value = 'panes';
        show();
    };
    const open = inMiddle(() => desk.terminal(machine.name));
    async function copy() {
        await navigator.clipboard.writeText(machine.address);
        showToast(say('machine.addressCopied', { address: machine.address }), 'good');
    }
    const actions = [
        { label: say('machine.terminal'), icon: 'terminal', onSelect: inMiddle(() => desk.another(machine.name)) },
        { label: say('machine.files'), icon: 'folder', onSelect: inMiddle(() => desk.files(machine.name)) },
        { label: say('machine.copyAddress'), icon: 'copy', disabled: !machine.address, onSelect: copy },
        'line',
        { label: say('machine.removeAction'), icon: 'bin', danger: true, onSelect: () => remove(session, machine) },
    ];
    return html`<li class=${'machine' + (isChosen ? ' chosen' : '')} data-state=${machine.state}>
        <div class="machine-head">
            <span class=${'dot ' + KINDS[machine.state]} title=${say('machine.is.' + machine.state)} />
            <button type="button" class="machine-name clip" onClick=${open}>
                ${machine.name}<span class="unseen">, ${say('machine.is.' + machine.state)}</span>
            </button>
            <${RoleMark} machine=${machine} />
            <span class="grow" />
            ${machine.state === 'stopped' &&
            html`<${Button} icon="play" bare small kind="quiet" label=${say('machine.startOne', { machine: machine.name })} onClick=${() => switchOn(session, machine)} />`}
            <${Menu} icon="bolt" bare small kind="quiet" label=${say('fault.title', { machine: machine.name })} items=${faultItems(session, machine)} />
            <${Menu} icon="more" bare small kind="quiet" label=${say('machine.actions', { machine: machine.name })} items=${actions} />
        </div>
        <div class="machine-line">
            <span class="machine-address soft">${machine.address}</span>
            <${Ports} session=${session} machine=${machine} />
            ${machine.faults.map(
                (fault) => html`<button type="button" class="mark warn fault" title=${say('fault.mend')} onClick=${() => removeFault(session, machine, fault.kind)}>
                    ${faultText(fault)}<${Icon} name="close" /><span class="unseen">${say('fault.mend')}</span>
                </button>`,
            )}
            ${machine.state === 'running'
                ? html`<${Usage} machine=${machine.name} stats=${live.stats} />`
                : !machine.faults.length && html`<span class=${'mark ' + KINDS[machine.state]}>${say('machine.is.' + machine.state)}</span>`}
        </div>
        ${machine.error && html`<div class="machine-error">${sentence(withoutKeys(machine.error))}</div>`}
    </li>`;
}
