// What a service's tasks print on all machines, or one of its tasks, as it comes.
import { useEffect, useRef } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { Dialog } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { authorization } from '../server.js';
import { say } from '../words.js';
import { engineOf } from './engine.js';
import { openFrames } from './frames.js';
import { nameOf } from './scene.js';

const MOST_LINES = 3000;
const NEAR_END = 40;

/**
 * Reads a log until it is told to stop.
 *
 * @param {string} scope
 * @param {{ kind: string, id: string }} of
 * @param {(lines: import('./frames.js').Line[]) => void} onLines
 * @param {AbortSignal} signal
 */
async function follow(scope, of, onLines, signal) {
    const path = `${engineOf(scope)}/${of.kind}s/${of.id}`;
    const answer = await fetch(path + '/logs?follow=1&stdout=1&stderr=1&details=1&tail=300', { signal, headers: authorization() });
    if (!answer.ok || !answer.body) throw new Error(await answer.text());
    const reader = answer.body.getReader();
    let lines;
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
        // A frame begins with its stream's number, a terminal's line with its details.
        lines ??= openFrames(part.value[0] > 3);
        onLines(lines(part.value));
    }
}

/**
 * @param {{
 *   scope: string, view: import('./view.js').View, of: { kind: 'service' | 'task', id: string, name: string }, onClose: () => void,
 * }} given
 */
export function Logs({ scope, view, of, onClose }) {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const trouble = useSignal('');
    const wanted = useSignal('');

    useEffect(() => {
        const stop = new AbortController();
        /** @type {import('./frames.js').Line[]} */
        let waiting = [];
        let frame = 0;

        /** Many lines come at once: they are shown once for each frame of the screen. */
        function show() {
            frame = 0;
            const element = place.current;
            if (!element) return;
            const isAtEnd = element.scrollHeight - element.scrollTop - element.clientHeight < NEAR_END;
            const picture = view.picture.value;
            const rows = waiting.splice(0).slice(-MOST_LINES).map((line) => {
                const row = document.createElement('div');
                const task = picture?.tasks.get(line.task);
                const whose = document.createElement('b');
                whose.textContent = picture && task ? nameOf(picture, task) + (picture.nodes.has(task.node) ? '@' + picture.nodes.get(task.node)?.name : '') : line.task.slice(0, 12);
                row.className = line.isError ? 'error' : '';
                row.append(whose, ' ', line.text);
                return row;
            });
            element.append(...rows);
            while (element.childElementCount > MOST_LINES) element.firstElementChild?.remove();
            if (isAtEnd) element.scrollTop = element.scrollHeight;
        }
        follow(scope, of, (lines) => {
            waiting.push(...lines);
            frame ||= requestAnimationFrame(show);
        }, stop.signal).catch((failure) => stop.signal.aborted || (trouble.value = failure.message));
        return () => {
            stop.abort();
            cancelAnimationFrame(frame);
        };
    }, [of.id]);

    useEffect(() => {
        const filter = wanted.value.toLowerCase();
        for (const row of place.current?.children ?? []) /** @type {HTMLElement} */ (row).hidden = !row.textContent?.toLowerCase().includes(filter);
    }, [wanted.value]);

    return html`<${Dialog} class="wide" title=${say('picture.logsOf', { name: of.name })} onClose=${onClose}>
        <input class="input" type="search" placeholder=${say('picture.filter')} aria-label=${say('picture.filter')} onInput=${(/** @type {any} */ event) => (wanted.value = event.currentTarget.value)} />
        <div class="logs" role="log" tabindex="0" aria-label=${say('picture.logsOf', { name: of.name })} ref=${place} />
        ${trouble.value && html`<p class="mark bad">${trouble.value}</p>`}
        <footer><${Button} label=${say('picture.close')} onClick=${onClose} /></footer>
    <//>`;
}
