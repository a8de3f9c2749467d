// The file tree, with keyboard navigation.
import { useSignal } from '@preact/signals';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { say } from '../words.js';

/** Returns a click handler that acts in place of the row's own. @param {() => void} act */
const instead = (act) => (/** @type {Event} */ event) => {
    event.stopPropagation();
    act();
};

/**
 * Renders the entries of the expanded directories, each with its actions.
 *
 * @typedef {import('./directories.js').Entry} Entry
 * @param {{
 *   tree: ReturnType<typeof import('./directories.js').openTree>, current?: string, href: (path: string) => string,
 *   onOpen: (entry: Entry) => void, onRename: (entry: Entry) => void, onRemove: (entry: Entry) => void,
 * }} given
 */
export function Tree({ tree, current, href, onOpen, onRename, onRemove }) {
    const rows = tree.rows();
    const at = useSignal('');
    const focused = rows.some((row) => row.path === at.value) ? at.value : rows[0]?.path;
    const top = tree.top.value;

    /** @param {KeyboardEvent & { currentTarget: HTMLElement }} event */
    function move(event) {
        const index = rows.findIndex((row) => row.path === focused);
        const row = rows[index];
        if (!row) return;
        const isOpen = tree.isOpen(row.path);
        /** @type {Record<string, () => void>} */
        const keys = {
            ArrowDown: () => go(index + 1),
            ArrowUp: () => go(index - 1),
            Home: () => go(0),
            End: () => go(rows.length - 1),
            ArrowRight: () => (row.directory && !isOpen ? onOpen(row) : go(index + 1)),
            ArrowLeft: () => (isOpen ? onOpen(row) : go(rows.findLastIndex((candidate, i) => i < index && candidate.depth < row.depth))),
            Enter: () => onOpen(row),
            ' ': () => onOpen(row),
            F2: () => onRename(row),
            Delete: () => onRemove(row),
        };
        const work = keys[event.key];
        if (!work) return;
        event.preventDefault();
        work();
        /** @param {number} to */
        function go(to) {
            if (!rows[to]) return;
            at.value = rows[to].path;
            /** @type {HTMLElement} */ (event.currentTarget.querySelectorAll('[role=treeitem]')[to]).focus();
        }
    }
    const above = top === '/' ? null : top.replace(/\/[^/]*$/, '') || '/';
    return html`<div class="tree-top mono">
            <span class="clip grow">${top}</span>
            ${above && html`<button type="button" class="button quiet small" onClick=${() => tree.go(above)}><${Icon} name="up" />${above}</button>`}
        </div>
        <ul class="tree" role="tree" aria-label=${say('files.tree')} onKeyDown=${move}>
            ${rows.map(
                (row) => html`<li
                    role="treeitem"
                    key=${row.path}
                    aria-level=${row.depth}
                    aria-expanded=${row.directory ? String(tree.isOpen(row.path)) : undefined}
                    aria-selected=${String(row.path === current)}
                    tabindex=${row.path === focused ? 0 : -1}
                    style=${`--depth: ${row.depth}`}
                    onClick=${() => {
                        at.value = row.path;
                        onOpen(row);
                    }}
                >
                    <${Icon} name=${row.directory ? (tree.isOpen(row.path) ? 'down' : 'right') : 'file'} />
                    <span class="clip grow">${row.name}</span>
                    ${!row.directory &&
                    html`<a class="tree-action" tabindex="-1" href=${href(row.path)} download=${row.name} title=${say('files.download')}
                        aria-label=${say('files.download')} onClick=${(/** @type {Event} */ event) => event.stopPropagation()}><${Icon} name="download" /></a>`}
                    <button type="button" class="tree-action" tabindex="-1" title=${say('files.rename') + ' (F2)'} aria-label=${say('files.rename')}
                        onClick=${instead(() => onRename(row))}><${Icon} name="text" /></button>
                    <button type="button" class="tree-action" tabindex="-1" title=${say('machine.removeAction')} aria-label=${say('machine.removeAction')}
                        onClick=${instead(() => onRemove(row))}><${Icon} name="bin" /></button>
                </li>`,
            )}
        </ul>`;
}
