// The state of the file tree: caches the listings of a machine's expanded directories.
import { signal } from '@preact/signals';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';

/** @typedef {{ name: string, path: string, directory: boolean, size: number, depth: number }} Entry */

/**
 * Creates the state of a machine's file tree, which starts at `/root`.
 *
 * @param {string} place `/api/sessions/KEY/machines/NAME`
 */
export function openTree(place) {
    /**
     * The entries of each expanded directory, by path.
     *
     * @type {import('@preact/signals').Signal<Map<string, Omit<Entry, 'depth'>[]>>}
     */
    const open = signal(new Map());
    const top = signal('/root');
    /** The directory that new files go into. */
    const chosen = signal('/root');

    /** @param {string} path */
    async function read(path) {
        const response = await attempt(() => ask('GET', `${place}/files?path=${encodeURIComponent(path)}`));
        if (!response?.entries) return undefined;
        const base = path.replace(/\/$/, '');
        /** @type {Omit<Entry, 'depth'>[]} */
        const entries = response.entries.map((/** @type {Entry} */ entry) => ({ ...entry, path: `${base}/${entry.name}` }));
        return entries.sort((a, b) => Number(b.directory) - Number(a.directory) || a.name.localeCompare(b.name));
    }

    /** @param {string} path */
    async function show(path) {
        const entries = await read(path);
        if (!entries) return;
        open.value = new Map(open.value).set(path, entries);
        chosen.value = path;
    }

    return {
        top,
        chosen,
        isOpen: (/** @type {string} */ path) => open.value.has(path),
        open: show,
        /** @param {string} path */
        async toggle(path) {
            if (!open.value.has(path)) return show(path);
            const left = new Map(open.value);
            for (const cachedPath of left.keys()) if ((cachedPath + '/').startsWith(path + '/')) left.delete(cachedPath);
            open.value = left;
            chosen.value = path.replace(/\/[^/]*$/, '') || '/';
        },
        /** Makes a directory the root of the tree. @param {string} path */
        async go(path) {
            top.value = path;
            await show(path);
        },
        async refresh() {
            const paths = [...open.value.keys()];
            const read_ = await Promise.all(paths.map(read));
            open.value = new Map(paths.flatMap((path, at) => (read_[at] ? [[path, read_[at]]] : [])));
        },
        /** Returns the visible entries in display order. @returns {Entry[]} */
        rows() {
            /** @param {string} path @param {number} depth @returns {Entry[]} */
            const below = (path, depth) =>
                (open.value.get(path) ?? []).flatMap((entry) => [{ ...entry, depth }, ...(entry.directory ? below(entry.path, depth + 1) : [])]);
            return below(top.value, 1);
        },
    };
}
