// A step's text, with its commands to click.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { html } from '../parts/html.js';
import { attempt, tell } from '../parts/toasts.js';
import { question } from '../parts/dialogs.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { machineOf, pieces } from './actions.js';
import { block } from './block.js';
import { PORT, read } from './markdown.js';

/** @typedef {(machine: string, text: string, more?: { interrupt?: boolean }) => void} Run */

/**
 * The command with the answers that it needs from other machines in it.
 *
 * @param {string} scope @param {string} text
 */
async function answered(scope, text) {
    const all = await Promise.all(
        pieces(text).map(async (piece) => {
            if (typeof piece === 'string') return piece;
            const ran = await ask('POST', `${scope}/machines/${piece.machine}/exec`, { command: piece.command });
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
    const machine = machineOf('HOST' + (host || 1), machines);
    const answer = await attempt(() => ask('POST', `${scope}/machines/${machine}/ports/${port}`));
    if (answer) window.open(answer.url + path.replace(/^\//, ''), '_blank', 'noopener');
}

/**
 * Pictures come from the course's own files, links lead out of the page.
 *
 * @param {DocumentFragment} content @param {string} course @param {string} folder
 */
function lead(content, course, folder) {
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
 * @param {{ text: string, course: string, folder: string, scope: string, machines: Machine[], run: Run }} props `folder`:
 *     where the text lies among the courses
 */
export function Text(props) {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const newest = useRef(props);
    newest.current = props;
    const names = props.machines.map((machine) => machine.name).join();

    /** @param {import('./markdown.js').Block} piece */
    async function act({ text, action }) {
        const { scope, machines, run } = newest.current;
        if (action.kind === 'exec') {
            run(machineOf(action.machine, machines), await answered(scope, text), { interrupt: action.interrupt });
        } else if (action.kind === 'fault') {
            await ask('POST', `${scope}/machines/${action.machine}/faults`, { kind: action.fault });
        } else if (action.kind === 'mend') {
            await ask('DELETE', `${scope}/machines/${action.machine}/faults/${action.fault}`);
        }
    }

    /** @param {import('./markdown.js').Block} piece */
    async function copy({ text }) {
        await navigator.clipboard.writeText(await answered(newest.current.scope, text));
        tell(say('lesson.copied'), 'good');
    }

    useLayoutEffect(() => {
        const { content, blocks } = read(props.text);
        lead(content, props.course, props.folder);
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
