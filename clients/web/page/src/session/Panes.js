// A session's main area, with terminals and file browsers.
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { Tabs } from '../parts/Tabs.js';
import { say } from '../words.js';
import { Empty } from './Empty.js';
import { isNarrow } from './layout.js';
import { paneName, panelId } from './names.js';
import { Pane } from './Pane.js';
import { PaneTools } from './PaneTools.js';

/**
 * Renders the open panes as tabs or as a grid. Hidden panes stay mounted.
 *
 * @param {{ session: Session, desk: import('./desk.js').Desk, isShown: boolean }} given
 */
export function Panes({ session, desk, isShown }) {
    const panes = desk.panes.value;
    const isGrid = desk.layout.value === 'grid' && !isNarrow.value;
    const tabs = panes.map((pane) => ({
        key: pane.id,
        label: html`<${Icon} name=${pane.kind === 'files' ? 'folder' : 'terminal'} />${paneName(pane)}`,
        onClose: () => desk.close(pane.id),
    }));
    return html`<main class=${'panes' + (desk.isToAll.value ? ' to-all' : '')} hidden=${!isShown}>
        ${panes.length > 0 &&
        html`<div class="panes-head">
            <${Tabs} label=${say('pane.tabs')} tabs=${tabs} chosen=${desk.chosen.value} onChoose=${desk.look} panel=${panelId} />
            <${PaneTools} session=${session} desk=${desk} />
        </div>`}
        ${desk.isToAll.value && html`<div class="notice accent" role="status"><${Icon} name="all" />${say('pane.isToAll')}</div>`}
        <div class=${'panes-body' + (isGrid ? ' grid' : '')}>
            ${panes.map((pane) => {
                const machine = session.machines.find((candidate) => candidate.name === pane.machine);
                if (!machine) return null;
                const isSeen = isGrid || pane.id === desk.chosen.value;
                return html`<${Pane} key=${pane.id} pane=${pane} machine=${machine} session=${session} desk=${desk} isSeen=${isSeen} hasHead=${isGrid} />`;
            })}
            ${!panes.length && html`<${Empty} session=${session} />`}
        </div>
    </main>`;
}
