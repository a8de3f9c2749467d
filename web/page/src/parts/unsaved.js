// Text that somebody has typed and not saved: the page asks before it loses any.
import { useLayoutEffect } from 'preact/hooks';
import { say } from '../words.js';
import { question } from './dialogs.js';

/** @type {Set<{ name: string, place: string }>} */
const unsaved = new Set();

addEventListener('beforeunload', (event) => unsaved.size && event.preventDefault());

export const hasUnsaved = () => unsaved.size > 0;

/**
 * Guards a text against a reload, a closed window, a link and the browser's Back.
 *
 * @param {string} name what the question calls it; empty while nothing would be lost
 * @param {string} [place] for `mayLeave`
 */
export function useUnsaved(name, place = '') {
    useLayoutEffect(() => {
        const text = { name, place };
        if (name) unsaved.add(text);
        return () => void unsaved.delete(text);
    }, [name, place]);
}

/**
 * @param {string} [place] the only one that is left; otherwise the whole page is
 * @returns {Promise<boolean>} whether nothing is unsaved there, or the reader gives it up
 */
export async function mayLeave(place) {
    const names = [...unsaved].filter((text) => place === undefined || text.place === place).map((text) => text.name);
    if (!names.length) return true;
    const title = say('parts.unsaved');
    return (await question({ title, text: say('parts.unsavedIn', { names: names.join(', ') }), action: say('parts.discard'), danger: true })) !== null;
}
