// The tail of a task's log, also after the task has exited.
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { openLines } from './lines.js';
import { outputOf } from './Output.js';
import { readOnce } from './reading.js';

const LONGEST = 400;

/**
 * Renders a task's last lines. The previous task's lines stay while the new lines load, so that a crash loop does not make the
 * page jump.
 *
 * @param {{ scope: string, task: string, lines?: number }} given `task`: its id
 */
export function LastOutput({ scope, task, lines = 10 }) {
    const read = useSignal(/** @type {{ lines: import('./lines.js').Line[], gap: string | null } | null} */ (null));
    useEffect(() => {
        const stop = new AbortController();
        const joining = openLines(LONGEST);
        /** @type {NonNullable<typeof read.value>} */
        const found = { lines: [], gap: null };
        readOnce({ scope, sources: 'task=' + encodeURIComponent(task) }, '&tail=' + lines, stop.signal, (message) => {
            const line = message.from && joining.take(message);
            if (line) found.lines.push(line);
            found.gap = message.missing ?? found.gap;
        })
            .catch((failure) => (found.gap = failure.message))
            .then(() => stop.signal.aborted || (read.value = found));
        return () => stop.abort();
    }, [scope, task, lines]);
    const found = read.value;
    const note = !found ? say('parts.loading') : found.gap !== null ? say('logs.unread') : !found.lines.length && say('logs.silent');
    return html`<pre class="output ansi" tabindex="0">${found?.lines.map((line) => html`<div>${outputOf(line)}</div>`)}${note && html`<i class="soft" title=${found?.gap}>${note}</i>`}</pre>`;
}
