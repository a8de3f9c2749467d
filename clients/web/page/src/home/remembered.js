// Stores the keys of the sessions that were opened in this browser. A session can be reached only by its key.
import { createStoredSignal } from '../parts/kept.js';

const MOST = 20;

export const remembered = createStoredSignal('sessions', /** @type {{ key: string, name: string }[]} */ ([]));

/** Puts a session at the top of the stored list of recent sessions. @param {Session} session */
export function remember({ key, name }) {
    const before = remembered.peek();
    if (before[0]?.key === key) return;
    remembered.value = [{ key, name }, ...before.filter((entry) => entry.key !== key)].slice(0, MOST);
}

/** Removes a session and its pane layout from local storage. @param {string} key */
export function forget(key) {
    remembered.value = remembered.peek().filter((entry) => entry.key !== key);
    for (const name of ['pane.', 'panes.']) localStorage.removeItem('panal.' + name + key);
}
