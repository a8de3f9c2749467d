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
    /**
     * The latest request for each directory that is expanded or being expanded, by path.
     *
     * @type {Map<string, Promise<unknown>>}
     */
    const requests = new Map();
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

    /**
     * Lists a directory and expands it, or collapses it if the request fails. The response is ignored if the directory was
     * collapsed or requested again in the meantime.
     *
     * @param {string} path
     */
    async function load(path) {
        const request = read(path);
        requests.set(path, request);
        const entries = await request;
        if (requests.get(path) !== request) return;
        if (entries) open.value = new Map(open.value).set(path, entries);
        else collapse(path);
    }

    /** Collapses a directory and all directories below it. @param {string} path */
    function collapse(path) {
        for (const other of requests.keys()) if ((other + '/').startsWith(path + '/')) requests.delete(other);
        open.value = new Map([...open.value].filter(([other]) => requests.has(other)));
    }

    /** @param {string} path */
    async function show(path) {
        await load(path);
        if (requests.has(path)) chosen.value = path;
    }

    return {
        top,
        chosen,
        isOpen: (/** @type {string} */ path) => open.value.has(path),
        open: show,
        /** @param {string} path */
        async toggle(path) {
            if (!open.value.has(path)) return show(path);
            collapse(path);
            chosen.value = path.replace(/\/[^/]*$/, '') || '/';
        },
        /** Forgets a file or directory that is gone, so that nothing lists it or puts new files into it. @param {string} path */
        forget(path) {
            collapse(path);
            if ((chosen.value + '/').startsWith(path + '/')) chosen.value = path.replace(/\/[^/]*$/, '') || '/';
        },
        /** Makes a directory the root of the tree. @param {string} path */
        async go(path) {
            top.value = path;
            await show(path);
        },
        async refresh() {
            await Promise.all([...requests.keys()].map(load));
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
