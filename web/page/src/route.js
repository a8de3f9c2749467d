// Which page is shown. Links inside the page change it without a load.
import { signal } from '@preact/signals';
import { hasUnsaved, mayLeave } from './parts/unsaved.js';

export const path = signal(location.pathname);

/** @param {string} to */
export async function go(to) {
    if (to !== path.value && hasUnsaved() && !(await mayLeave())) return;
    history.pushState(null, '', to);
    path.value = location.pathname;
}

addEventListener('popstate', async () => {
    const to = location.pathname;
    // The address has changed already: if the reader stays, it changes back.
    if (to === path.value || !hasUnsaved() || (await mayLeave())) path.value = to;
    else history.pushState(null, '', path.value);
});

addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const isOther = event.defaultPrevented || event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey;
    if (!link || isOther || link.target || link.origin !== location.origin || link.hasAttribute('download')) return;
    if (!/^\/($|s\/|cluster|class)/.test(link.pathname)) return;
    event.preventDefault();
    go(link.pathname);
});
