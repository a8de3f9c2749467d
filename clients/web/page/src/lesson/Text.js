// The text of a lesson's step, with clickable commands.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { html } from '../parts/html.js';
import { showToast } from '../parts/toasts.js';
import { question } from '../parts/dialogs.js';
import { ask } from '../server.js';
import { openPort } from '../session/Ports.js';
import { say } from '../words.js';
import { machineOf, splitAtPlaceholders } from './actions.js';
import { block } from './block.js';
import { PORT, read } from './markdown.js';

/** @typedef {(machine: string, text: string, more?: { interrupt?: boolean }) => Promise<boolean>} Run */

/**
 * Replaces each `{{NAME = machine: command}}` with that command's output, and throws if a command fails.
 *
 * @param {string} scope
 * @param {string} text
 * @param {Machine[]} machines
 */
async function expandPlaceholders(scope, text, machines) {
    const all = await Promise.all(
        splitAtPlaceholders(text).map(async (piece) => {
            if (typeof piece === 'string') return piece;
            const ran = await ask('POST', `${scope}/machines/${machineOf(piece.machine, machines)}/exec`, { command: piece.command });
            if (ran.status !== 0) throw new Error(`${piece.machine}: ${(ran.errors + ran.output).trim()}`);
            return ran.output.trim();
        }),
    );
    return all.join('');
}

/** Opens a port of a machine in a tab of its own. @param {string} scope @param {string} place `1/8000/path` @param {Machine[]} machines */
async function open(scope, place, machines) {
    let [, host, port, path] = place.match(/^(\d)?\/?(\d+)?(.*)$/) ?? [];
    if (!port) {
        const fields = [{ name: 'port', label: say('lesson.port'), value: '80', pattern: '[0-9]+', required: true }];
        const formValues = await question({ title: say('lesson.open'), action: say('lesson.open'), fields });
        if (!formValues) return;
        port = formValues.port;
    }
    await openPort(scope, machineOf('HOST' + (host || 1), machines), port, path.replace(/^\//, ''));
}

/**
 * Points relative images at the course's assets, and makes links open in a new tab.
 *
 * @param {DocumentFragment} content
 * @param {string} course
 * @param {string} folder
 */
function rewriteLinks(content, course, folder) {
    for (const picture of content.querySelectorAll('img')) {
        const at = new URL(picture.getAttribute('src') ?? '', `https://course.invalid/${folder ? folder + '/' : ''}`);
        if (at.host === 'course.invalid') picture.src = `/api/lessons/${encodeURIComponent(course)}/assets${at.pathname}`;
    }
    for (const link of content.querySelectorAll('a')) {
        link.target = '_blank';
        link.rel = 'noopener noreferrer';
        if (link.href.startsWith(PORT) && link.textContent?.startsWith(PORT)) {
            const [host, port] = link.href.slice(PORT.length).split('/');
            link.textContent = port ? say('lesson.portOf', { host, port }) : say('lesson.open');
        }
    }
}

/**
 * Renders a step's Markdown, with interactive code blocks and links to the machines' ports.
 *
 * @param {{ text: string, course: string, folder: string, scope: string, machines: Machine[], run: Run }} props `folder`:
 *     the base directory of relative image paths
 */
export function Text(props) {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const newest = useRef(props);
    newest.current = props;
    // A block is labelled with its machine, which may be chosen by its role.
    const names = props.machines.flatMap(({ name }, at) => [name, ...['manager', 'worker'].map((role) => machineOf(role + (at + 1), props.machines))]).join();

    /** Runs a block's command or fault, and resolves to whether it did. @param {import('./markdown.js').Block} piece */
    async function act({ text, action }) {
        const { scope, machines, run } = newest.current;
        if (!('machine' in action)) return false;
        const name = machineOf(action.machine, machines);
        const machine = machines.find((candidate) => candidate.name === name);
        if (!machine || (action.kind === 'exec' && machine.state === 'stopped')) throw new Error(say(machine ? 'lesson.machineOff' : 'lesson.noMachine', { name }));
        if (action.kind === 'exec') return run(name, await expandPlaceholders(scope, text, machines), { interrupt: action.interrupt });
        if (action.kind === 'fault') await ask('POST', `${scope}/machines/${name}/faults`, { kind: action.fault });
        else await ask('DELETE', `${scope}/machines/${name}/faults/${action.fault}`);
        return true;
    }

    /** @param {import('./markdown.js').Block} piece */
    async function copy({ text }) {
        const expanded = expandPlaceholders(newest.current.scope, text, newest.current.machines);
        // Safari writes only during the click, so it gets a promise of the text. Firefox before 127 lacks that form.
        if ('ClipboardItem' in globalThis) {
            const item = new ClipboardItem({ 'text/plain': expanded.then((result) => new Blob([result], { type: 'text/plain' })) });
            await Promise.all([expanded, navigator.clipboard.write([item])]);
        } else {
            await navigator.clipboard.writeText(await expanded);
        }
        showToast(say('lesson.copied'), 'good');
    }

    useLayoutEffect(() => {
        const { content, blocks } = read(props.text);
        rewriteLinks(content, props.course, props.folder);
        for (const hole of content.querySelectorAll('[data-block]')) {
            const piece = blocks[Number(hole.getAttribute('data-block'))];
            if (piece) hole.replaceWith(block(piece, props.machines, { act, copy }));
        }
        place.current?.replaceChildren(content);
    }, [props.text, props.course, names]);

    /** @param {MouseEvent} event */
    function follow(event) {
        const link = event.target instanceof Element && event.target.closest('a');
        if (!link || !link.href.startsWith(PORT)) return;
        event.preventDefault();
        open(props.scope, link.href.slice(PORT.length), props.machines);
    }

    return html`<div class="lesson-text" ref=${place} onClick=${follow} />`;
}
