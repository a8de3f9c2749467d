// The sessions that were opened in this browser: their keys are all that leads to them.
import { kept } from '../parts/kept.js';

const MOST = 20;

export const remembered = kept('sessions', /** @type {{ key: string, name: string }[]} */ ([]));

/** @param {Session} session */
export function remember({ key, name }) {
    const before = remembered.peek();
    if (before[0]?.key === key) return;
    remembered.value = [{ key, name }, ...before.filter((entry) => entry.key !== key)].slice(0, MOST);
}

/** @param {string} key */
export function forget(key) {
    remembered.value = remembered.peek().filter((entry) => entry.key !== key);
    for (const name of ['pane.', 'panes.']) localStorage.removeItem('panal.' + name + key);
}
