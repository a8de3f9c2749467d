// The display names of panes and sessions.
import { addWords, say } from '../words.js';

addWords({ 'session.numbered': ['session {number}', 'sesión {number}'] });

/**
 * Returns a pane's title. A machine's first terminal has the machine's name, and further terminals add a number.
 *
 * @param {import('./desk.js').Pane} pane
 */
export function paneName({ machine, kind, number }) {
    if (kind === 'files') return say('pane.files', { machine });
    return number === 1 ? machine : `${machine} ${number}`;
}

/** Returns the DOM id of a pane. @param {string} id */
export const panelId = (id) => 'pane-' + id.replaceAll('/', '-');

/**
 * Returns a session's display name, translating the server's default names such as `session 1`.
 *
 * @param {{ name: string }} session
 */
export const sessionName = ({ name }) => name.replace(/^session (\d+)$/, (_, number) => say('session.numbered', { number }));
