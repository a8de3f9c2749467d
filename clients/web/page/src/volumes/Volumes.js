// The list of volumes: pinned volumes, and the other volumes that services mount.
import { rankOf } from '../dashboard/conditions.js';
import { Ago, size } from '../dashboard/formats.js';
import { Answered, Missing, Page, Section } from '../dashboard/Page.js';
import { byName, Table } from '../dashboard/Table.js';
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { stateOf } from './states.js';
import { useVolumes } from './troubles.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {import('./states.js').Volume} Volume */

/** Renders a pinned volume's status badge. @param {{ cluster: Cluster, volume: Volume }} given */
export function VolumeMark({ cluster, volume }) {
    const [kind, key] = stateOf(volume, cluster.conditions('volume', volume.name));
    return html`<span class=${'mark ' + kind}>${say('volumes.state.' + key)}</span>`;
}

/**
 * Renders links to the named services, or "unused" for an empty list.
 *
 * @param {Cluster} cluster
 * @param {string[]} names
 */
export const serviceLinks = (cluster, names) =>
    names.length ? html`<span class="several">${names.map((name) => html`<a href=${cluster.link('services', name)}>${name}</a>`)}</span>` : html`<span class="soft">${say('volumes.unused')}</span>`;

/**
 * Renders a host name, as a link if the node is still in the swarm.
 *
 * @param {Cluster} cluster
 * @param {{ node: string, hostname: string }} place
 */
export const nodeLink = (cluster, { node, hostname }) => (cluster.picture.nodes.has(node) ? html`<a href=${cluster.link('nodes', node)}>${hostname}</a>` : hostname);

/**
 * Renders the node and the age of a volume's standby replica, if there is any.
 *
 * @param {Cluster} cluster
 * @param {Volume} volume
 */
export const standbyOf = (cluster, { standby }) =>
    standby && html`<span class="several">${nodeLink(cluster, standby)} ${standby.copiedAt ? html`<${Ago} at=${standby.copiedAt} />` : html`<span class="soft">${say('volumes.noCopy')}</span>`}</span>`;

/** Renders the link to a volume's page. @param {Cluster} cluster @param {string} name */
export const volumeLink = (cluster, name) => html`<a class="name" href=${cluster.link('volumes', name)}>${name}</a>`;

/**
 * Returns the services that mount a volume.
 *
 * @param {Picture} picture
 * @param {string} name the name in the services' specs, with any placeholders
 */
export const findMountingServices = (picture, name) => [...picture.services.values()].filter((service) => service.volumes.includes(name));

/**
 * Returns the pinned volumes that match a name, which may contain placeholders such as `{{.Task.Slot}}`.
 *
 * @param {Picture} picture
 * @param {string} name
 * @param {Volume[]} volumes
 */
export function instancesOf(picture, name, volumes) {
    if (!name.includes('{{')) return volumes.filter((volume) => volume.name === name);
    const users = findMountingServices(picture, name).map((service) => service.name);
    return volumes.filter((volume) => volume.name.startsWith(name.split('{{')[0]) && volume.services.some((user) => users.includes(user)));
}

/**
 * Renders a table of pinned volumes, the worst first.
 *
 * @param {{ cluster: Cluster, volumes: Volume[], searchable?: boolean }} given
 */
export function VolumeTable({ cluster, volumes, searchable }) {
    const conditionOf = (/** @type {Volume} */ volume) => cluster.conditions('volume', volume.name);
    /** @param {Volume} volume */
    function backup({ backups: { last, lastGood } }) {
        const hasFailed = last?.result === 'failed';
        return html`<span class="several">
            ${lastGood ? html`<${Ago} at=${lastGood.at} />` : !hasFailed && html`<span class="soft">${say('volumes.never')}</span>`}
            ${hasFailed && html`<span class="mark warn">${say('volumes.backupFailed')}</span>`}
        </span>`;
    }
    /** @type {import('../dashboard/Table.js').Column<Volume>[]} */
    const columns = [
        { label: say('picture.name'), value: (volume) => volume.name, cell: (volume) => volumeLink(cluster, volume.name) },
        { label: say('picture.state'), value: (volume) => say('volumes.state.' + stateOf(volume, conditionOf(volume))[1]), cell: (volume) => html`<${VolumeMark} cluster=${cluster} volume=${volume} />` },
        { label: say('volumes.node'), isMinor: true, value: (volume) => volume.hostname, cell: (volume) => nodeLink(cluster, volume) },
        { label: say('volumes.size'), isMinor: true, isNumber: true, value: (volume) => volume.size, cell: (volume) => (volume.size ? size(volume.size) : '–') },
        { label: say('volumes.usedBy'), isMinor: true, value: (volume) => volume.services.join(' '), cell: (volume) => serviceLinks(cluster, volume.services) },
        { label: say('volumes.lastGood'), value: (volume) => Date.parse(volume.backups.lastGood?.at ?? '') || 0, cell: backup },
        { label: say('volumes.proven'), isMinor: true, value: (volume) => Date.parse(volume.backups.lastGoodCheck?.at ?? '') || 0, cell: ({ backups }) => (backups.lastGoodCheck ? html`<${Ago} at=${backups.lastGoodCheck.at} />` : html`<span class="soft">${say('volumes.never')}</span>`) },
    ];
    if (volumes.some((volume) => volume.standby)) columns.splice(3, 0, { label: say('volumes.standby'), isMinor: true, value: (volume) => volume.standby?.hostname ?? '', cell: (volume) => standbyOf(cluster, volume) });
    const rows = volumes.toSorted((one, other) => rankOf(conditionOf(one)) - rankOf(conditionOf(other)) || byName(one, other));
    return html`<${Table} label=${say('dashboard.section.volumes')} rows=${rows} columns=${columns} keyOf=${(/** @type {Volume} */ volume) => volume.name} empty=${say('volumes.none')} searchable=${searchable} />`;
}

/** Renders the page that lists pinned and unpinned volumes. @param {{ cluster: Cluster }} given */
export function Volumes({ cluster }) {
    const { picture } = cluster;
    const response = useVolumes(cluster, 5000);
    /** @param {{ pins: boolean, volumes: Volume[] }} known */
    function lists({ pins, volumes }) {
        const named = new Set([...picture.services.values()].flatMap((service) => service.volumes));
        const others = [...named].filter((name) => name && !instancesOf(picture, name, volumes).length).sort();
        const users = (/** @type {string} */ name) => findMountingServices(picture, name).map((service) => service.name);
        /** @type {import('../dashboard/Table.js').Column<string>[]} */
        const columns = [
            { label: say('picture.name'), value: (name) => name, cell: (name) => volumeLink(cluster, name) },
            { label: say('volumes.usedBy'), value: (name) => users(name).join(' '), cell: (name) => serviceLinks(cluster, users(name)) },
        ];
        const table = html`<${Table} label=${say('volumes.others')} rows=${others} columns=${columns} keyOf=${String} empty=${say('volumes.none')} searchable=${!pins} />`;
        if (!pins || (!volumes.length && others.length)) return table;
        return html`<${VolumeTable} cluster=${cluster} volumes=${volumes} searchable />
            ${others.length > 0 && html`<${Section} title=${say('volumes.others')} note=${say('volumes.notPinned')}>${table}<//>`}`;
    }
    return html`<${Page} title=${say('dashboard.section.volumes')}>
        ${picture.nodes.size ? html`<${Answered} answer=${response}>${lists}<//>` : html`<${Missing} text=${say('picture.none')} />`}
    <//>`;
}
