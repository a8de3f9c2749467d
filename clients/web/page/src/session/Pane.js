// One pane of a session: a machine's terminal or file browser.
import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { FilesPane } from '../files/FilesPane.js';
import { collectDroppedFiles, uploadAll } from '../files/upload.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { withoutKeys } from '../server.js';
import { TerminalView } from '../terminal/TerminalView.js';
import { say } from '../words.js';
import { switchOn } from './faults.js';
import { paneName, panelId } from './names.js';

/**
 * Renders the overlay for a machine that is not running, with a start button if it is off.
 *
 * @param {{ machine: Machine, session: Session }} given
 */
function Off({ machine, session }) {
    if (machine.state === 'running' || machine.state === 'paused') return null;
    return html`<div class="pane-off">
        ${machine.state === 'making' ? html`<span class="spinner" />` : html`<${Icon} name=${machine.state === 'failed' ? 'warning' : 'power'} />`}
        <strong>${machine.name}: ${say('machine.is.' + machine.state)}</strong>
        ${machine.error && html`<pre>${withoutKeys(machine.error)}</pre>`}
        ${machine.state === 'stopped' && html`<${Button} kind="main" icon="play" label=${say('machine.start')} onClick=${() => switchOn(session, machine)} />`}
    </div>`;
}

/**
 * Renders a terminal or file browser, and uploads files that are dropped on the pane.
 *
 * @param {{
 *   pane: import('./desk.js').Pane, machine: Machine, session: Session, desk: import('./desk.js').Desk,
 *   isSeen: boolean, hasHead: boolean,
 * }} given
 */
export function Pane({ pane, machine, session, desk, isSeen, hasHead }) {
    const isOver = useSignal(false);
    const isChosen = desk.chosen.value === pane.id;
    const isRunning = machine.state === 'running' || machine.state === 'paused';
    const place = `/api/sessions/${session.key}/machines/${machine.name}`;
    const name = paneName(pane);
    const section = useRef(/** @type {HTMLElement | null} */ (null));
    useEffect(() => {
        if (isChosen && desk.focus.value) desk.shell(pane.id)?.focus(desk.focus.value.isAsked);
    }, [isChosen, desk.focus.value]);

    /** @param {'tab' | 'next' | 'previous'} to */
    function leave(to) {
        if (to !== 'tab') return desk.step(to);
        const tab = section.current?.closest('main')?.querySelector('[role=tab][aria-selected=true]');
        /** @type {HTMLElement | null | undefined} */ (tab)?.focus();
    }
    /** @param {DragEvent} event */
    function hover(event) {
        if (!event.dataTransfer?.types.includes('Files')) return;
        event.preventDefault();
        isOver.value = true;
    }
    /** @param {DragEvent} event */
    async function drop(event) {
        isOver.value = false;
        if (!event.dataTransfer?.files.length) return;
        event.preventDefault();
        uploadAll(place, machine.name, desk.directory(pane), await collectDroppedFiles(event.dataTransfer));
    }
    return html`<section
        id=${panelId(pane.id)}
        ref=${section}
        role="tabpanel"
        aria-label=${name}
        class=${'pane' + (isChosen ? ' chosen' : '') + (isOver.value ? ' over' : '')}
        hidden=${!isSeen}
        onFocusIn=${() => (desk.chosen.value = pane.id)}
        onDragOver=${hover}
        onDragLeave=${() => (isOver.value = false)}
        onDrop=${drop}
    >
        ${hasHead &&
        html`<header class="pane-head">
            <span class="clip grow">${name}</span>
            <${Button} icon="close" bare small kind="quiet" label=${say('pane.close', { name })} onClick=${() => desk.close(pane.id)} />
        </header>`}
        <div class="pane-body">
            ${pane.kind === 'files'
                ? html`<${FilesPane} place=${place} machine=${machine.name} pane=${pane.id} />`
                : html`<${TerminalView}
                      path=${`${place}/terminals/${pane.number}`}
                      label=${name}
                      isWanted=${isRunning}
                      onShell=${(/** @type {any} */ shell) => desk.hold(pane.id, shell)}
                      onTyped=${(/** @type {string} */ text) => desk.type(pane.id, text)}
                      onLeave=${leave}
                  />`}
            <${Off} machine=${machine} session=${session} />
            ${isOver.value && html`<div class="pane-drop"><${Icon} name="upload" />${say('files.drop', { machine: machine.name, path: desk.directory(pane) })}</div>`}
        </div>
    </section>`;
}
