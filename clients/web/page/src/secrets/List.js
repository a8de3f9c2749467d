// The list of secrets or configs.
import { Ago, size } from '../dashboard/formats.js';
import { Answered, Page } from '../dashboard/Page.js';
import { byName, Table } from '../dashboard/Table.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { say } from '../words.js';
import { useStore } from './store.js';
import { plainName, stackOf, usesIn } from './versions.js';

/** @typedef {{ cluster: import('../dashboard/Dashboard.js').Cluster, kind: import('./versions.js').Kind }} Given */
/** @typedef {import('./versions.js').Stored} Stored */

/**
 * Renders a table of secrets or configs with the services that use each, and marks superseded versions.
 *
 * @param {Given & { store: import('./store.js').Store, shown: Stored[], searchable?: boolean }} given
 */
export function StoredTable({ cluster, kind, store: { all, services }, shown: visibleFiles, searchable }) {
    /** @type {Map<string, Set<string>>} */
    const users = new Map();
    for (const { Spec } of services) {
        for (const { name } of usesIn(kind, Spec.TaskTemplate, all)) users.set(name, (users.get(name) ?? new Set()).add(Spec.Name));
    }
    const family = (/** @type {Stored} */ stored) => stackOf(stored) + '/' + plainName(stored);
    const newest = new Map(all.toSorted((one, other) => Date.parse(one.CreatedAt) - Date.parse(other.CreatedAt)).map((stored) => [family(stored), stored]));
    const rows = visibleFiles.map((stored) => ({ stored, name: stored.Spec.Name, users: [...(users.get(stored.Spec.Name) ?? [])].sort(), isEarlier: newest.get(family(stored)) !== stored }));
    /** @type {import('../dashboard/Table.js').Column<(typeof rows)[number]>[]} */
    const columns = [
        {
            label: say('picture.name'),
            value: (row) => row.name,
            cell: (row) => html`<span class="several">
                <a class="name" href=${cluster.link(kind, row.name)}>${row.name}</a>
                ${row.isEarlier && html`<span class=${'mark' + (row.users.length ? ' warn' : '')}>${say('secrets.earlier')}</span>`}
            </span>`,
        },
        {
            label: say('secrets.usedBy'),
            value: (row) => row.users.join(' '),
            cell: (row) => html`<span class="several">${row.users.length ? row.users.map((name) => html`<a href=${cluster.link('services', name)}>${name}</a>`) : html`<span class="soft">${say('secrets.unused')}</span>`}</span>`,
        },
        { label: say('picture.stack'), isMinor: true, value: (row) => stackOf(row.stored) },
        { label: say('secrets.made'), isMinor: true, value: (row) => Date.parse(row.stored.CreatedAt), cell: (row) => html`<${Ago} at=${row.stored.CreatedAt} />` },
    ];
    const bytes = (/** @type {(typeof rows)[number]} */ { stored: { Spec: { Data = '' } } }) => (Data.length / 4) * 3 - (Data.endsWith('==') ? 2 : Data.endsWith('=') ? 1 : 0);
    if (kind === 'configs') columns.push({ label: say('secrets.size'), isNumber: true, isMinor: true, value: bytes, cell: (row) => size(bytes(row)) });
    return html`<${Table} label=${say('dashboard.section.' + kind)} rows=${searchable ? rows.sort(byName) : rows} columns=${columns} keyOf=${(/** @type {{ name: string }} */ row) => row.name} empty=${say(kind + '.none')} searchable=${searchable} />`;
}

/** Renders the page that lists all secrets or all configs. @param {Given} given */
export function List({ cluster, kind }) {
    const response = useStore(cluster, kind);
    return html`<${Page} title=${say('dashboard.section.' + kind)} actions=${html`<a class="button main" href=${cluster.link(kind, '+')}><${Icon} name="add" />${say(kind + '.new')}</a>`}>
        <${Answered} answer=${response}>
            ${(/** @type {import('./store.js').Store} */ store) => html`<${StoredTable} cluster=${cluster} kind=${kind} store=${store} shown=${store.all} searchable />`}
        <//>
    <//>`;
}
