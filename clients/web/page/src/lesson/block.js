// A lesson's code block, which the user can copy or run with a click.
import { render } from 'preact';
import { useState } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { say } from '../words.js';
import { machineOf, splitAtPlaceholders } from './actions.js';

/** @typedef {import('./markdown.js').Block} Block */
/** @typedef {{ act: (block: Block) => Promise<boolean>, copy: (block: Block) => Promise<void> }} Hands */

/** @param {{ text: string }} given */
function Code({ text }) {
    return html`<code
        >${splitAtPlaceholders(text).map((piece) =>
            typeof piece === 'string'
                ? piece.split(/(\s+)/).map((word, at) => (at % 2 || !word ? word : html`<span class="word">${word}</span>`))
                : html`<var title=${say('lesson.answer', { command: piece.command, machine: piece.machine })}>${piece.name}</var>`,
        )}</code
    >`;
}

/** @param {{ block: Block, machine: string, hands: Hands }} given */
function Piece({ block, machine, hands }) {
    const { kind } = block.action;
    const [isBusy, setBusy] = useState(false);
    const [isDone, setDone] = useState(false);

    async function act() {
        setBusy(true);
        const done = await attempt(() => hands.act(block));
        setBusy(false);
        setDone(Boolean(done));
    }
    // A click that selects text must not run the command: the user wants to copy.
    const click = () => getSelection()?.isCollapsed !== false && !isBusy && act();

    if (kind === 'fault' || kind === 'mend') {
        const icon = kind === 'fault' ? 'bolt' : 'power';
        return html`<${Button} icon=${isDone ? 'check' : icon} busy=${isBusy} label=${block.text} onClick=${act} />`;
    }
    const runs = kind === 'exec' && html`<${Button}
        class="run"
        small
        icon=${isDone ? 'check' : 'play'}
        busy=${isBusy}
        label=${machine}
        aria-label=${say('lesson.run', { command: block.text.split('\n')[0], machine })}
        tip=${say('lesson.runIn', { machine })}
        onClick=${act}
    />`;
    if (block.inline) {
        const copies = kind === 'copy' && html`<${Button} small bare icon="copy" kind="quiet" label=${say('lesson.copy')} onClick=${() => attempt(() => hands.copy(block))} />`;
        return html`<${Code} text=${block.text} />${runs}${copies}`;
    }
    const lines = block.text.split(/(?<=\n)/).map((line) => html`<${Code} text=${line} />`);
    return html`<pre class=${kind === 'exec' ? 'runs' : ''} tabindex="0" onClick=${kind === 'exec' ? click : undefined}>${lines}</pre>
        <div class="tools">
            ${kind !== 'none' &&
            html`<${Button} small bare icon="copy" kind="quiet" label=${say('lesson.copy')} onClick=${() => attempt(() => hands.copy(block))} />`}
            ${runs}
        </div>`;
}

/**
 * Creates the DOM element of a code block, whose buttons call the callbacks in `hands`.
 *
 * @param {Block} block
 * @param {Machine[]} machines
 * @param {Hands} hands
 * @returns {HTMLElement}
 */
export function block(block, machines, hands) {
    const place = document.createElement(block.inline ? 'span' : 'div');
    place.className = block.inline ? 'inline' : 'block';
    const machine = block.action.kind === 'exec' ? machineOf(block.action.machine, machines) : '';
    render(html`<${Piece} block=${block} machine=${machine} hands=${hands} />`, place);
    return place;
}
