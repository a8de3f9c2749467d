// What panes and sessions are called.
import { addWords, say } from '../words.js';

addWords({ 'session.numbered': ['session {number}', 'sesión {number}'] });

/** A machine's first terminal has the machine's name. @param {import('./desk.js').Pane} pane */
export function paneName({ machine, kind, number }) {
    if (kind === 'files') return say('pane.files', { machine });
    return number === 1 ? machine : `${machine} ${number}`;
}

/** The id of a pane's element. @param {string} id */
export const panelId = (id) => 'pane-' + id.replaceAll('/', '-');

/** The server calls a session without a name `session 1`. @param {{ name: string }} session */
export const sessionName = ({ name }) => name.replace(/^session (\d+)$/, (_, number) => say('session.numbered', { number }));
