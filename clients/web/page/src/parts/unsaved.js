// Tracks unsaved edits, and asks for confirmation before discarding any.
import { useLayoutEffect } from 'preact/hooks';
import { say } from '../words.js';
import { question } from './dialogs.js';

/** @type {Set<{ name: string, place: string }>} */
const unsaved = new Set();

addEventListener('beforeunload', (event) => unsaved.size && event.preventDefault());

/** Returns whether any editor or form has unsaved changes. */
export const hasUnsaved = () => unsaved.size > 0;

/**
 * Registers unsaved changes, so that a reload, a closing window, a link or the Back button needs confirmation.
 *
 * @param {string} name the name shown in the confirmation; empty while nothing would be lost
 * @param {string} [place] the pane's id, for `mayLeave`
 */
export function useUnsaved(name, place = '') {
    useLayoutEffect(() => {
        const text = { name, place };
        if (name) unsaved.add(text);
        return () => void unsaved.delete(text);
    }, [name, place]);
}

/**
 * Asks the user whether to discard unsaved changes, if there are any.
 *
 * @param {string} [place] the pane to check; by default the whole page
 * @returns {Promise<boolean>} whether nothing is unsaved there, or the user discards the changes
 */
export async function mayLeave(place) {
    const names = [...unsaved].filter((text) => place === undefined || text.place === place).map((text) => text.name);
    if (!names.length) return true;
    const title = say('parts.unsaved');
    return (await question({ title, text: say('parts.unsavedIn', { names: names.join(', ') }), action: say('parts.discard'), danger: true })) !== null;
}
