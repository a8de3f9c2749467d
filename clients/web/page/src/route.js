// The client-side router: internal links change the page without a reload.
import { signal } from '@preact/signals';
import { hasUnsaved, mayLeave } from './parts/unsaved.js';

export const path = signal(location.pathname);

/** Navigates to a path, unless the user chooses to keep unsaved changes. @param {string} to */
export async function navigate(to) {
    if (to !== path.value && hasUnsaved() && !(await mayLeave())) return;
    history.pushState(null, '', to);
    path.value = location.pathname;
}

addEventListener('popstate', async () => {
    const to = location.pathname;
    // The URL has already changed, so restore the URL if the user stays.
    if (to === path.value || !hasUnsaved() || (await mayLeave())) path.value = to;
    else history.pushState(null, '', path.value);
});

addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const isOther = event.defaultPrevented || event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey;
    if (!link || isOther || link.target || link.origin !== location.origin || link.hasAttribute('download')) return;
    if (!/^\/($|s\/|cluster|class)/.test(link.pathname)) return;
    event.preventDefault();
    navigate(link.pathname);
});
