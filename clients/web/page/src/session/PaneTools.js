// The toolbar beside the tabs of a session's panes.
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Menu } from '../parts/Menu.js';
import { screenReader, zoom } from '../terminal/settings.js';
import { say } from '../words.js';
import { isNarrow } from './layout.js';

/**
 * Renders the controls for a new terminal, typing in all terminals, the grid layout and the terminal settings.
 *
 * @param {{ session: Session, desk: import('./desk.js').Desk }} given
 */
export function PaneTools({ session, desk }) {
    const pane = desk.panes.value.find((candidate) => candidate.id === desk.chosen.value);
    const machine = pane?.machine ?? '';
    const isGrid = desk.layout.value === 'grid';
    const shell = () => desk.shell(desk.chosen.value);
    const items = [
        { label: say('pane.search'), hint: 'Ctrl+Shift+F', icon: 'search', disabled: pane?.kind !== 'terminal', onSelect: () => shell()?.find() },
        { label: say('pane.larger'), icon: 'text', onSelect: () => zoom(1) },
        { label: say('pane.smaller'), icon: 'text', onSelect: () => zoom(-1) },
        { label: say('pane.files', { machine }), icon: 'folder', disabled: !machine, onSelect: () => desk.files(machine) },
        { label: say('pane.reader'), checked: screenReader.value, onSelect: () => (screenReader.value = !screenReader.value) },
        'line',
        { label: say('pane.closeThis'), icon: 'close', disabled: !pane, onSelect: () => desk.close(desk.chosen.value) },
        'line',
        { title: say('pane.keys') },
        { title: 'Ctrl+C / Ctrl+V: ' + say('pane.keys.copy') },
        { title: 'Ctrl+Shift+← →: ' + say('pane.keys.step') },
        { title: 'Ctrl+Shift+↑: ' + say('pane.keys.leave') },
    ];
    return html`<div class="pane-tools">
        <${Button} icon="add" bare small kind="quiet" label=${say('pane.another', { machine })} disabled=${!machine} onClick=${() => desk.another(machine)} />
        ${!isNarrow.value &&
        html`<${Button} icon="all" bare small kind="quiet" label=${say('pane.toAll')} pressed=${desk.isToAll.value} onClick=${() => desk.toggleAll(session.machines)} />
            <${Button} icon="grid" bare small kind="quiet" label=${say('pane.grid')} pressed=${isGrid} onClick=${() => (desk.layout.value = isGrid ? 'one' : 'grid')} />`}
        <${Menu} icon="more" bare small kind="quiet" label=${say('pane.more')} items=${items} />
    </div>`;
}
