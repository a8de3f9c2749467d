// The page of a volume: node, services, moves and backups.
import { useEffect } from 'preact/hooks';
import { Ago, size } from '../dashboard/formats.js';
import { Answered, Facts, Missing, Page } from '../dashboard/Page.js';
import { problemCards } from '../dashboard/Problems.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { reasonOf } from '../picture/reasons.js';
import { say } from '../words.js';
import { begin, failOver, lastRestore, listMoveTargets, move } from './actions.js';
import { Backups, outcomeOf } from './Backups.js';
import { useVolumes } from './troubles.js';
import { instancesOf, findMountingServices, nodeLink, serviceLinks, standbyOf, VolumeMark, VolumeTable } from './Volumes.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {import('./states.js').Volume} Volume */

/** @param {{ cluster: Cluster, volume: Volume, onBegun: () => void }} given */
function VolumeActions({ cluster, volume, onBegun }) {
    const { moves, backups, standby } = volume;
    const request = (/** @type {string} */ action) => attempt(() => begin(cluster, volume, action)).then(onBegun);
    if (standby?.takeoverEpoch && cluster.rights.has('takeover')) return html`<${Button} icon="right" label=${say('volumes.takeOver')} onClick=${() => attempt(() => failOver(cluster, volume)).then(onBegun)} />`;
    if (moves.current || backups.isRunning) return html`<${Button} label=${say('volumes.cancel.' + (moves.current?.kind ?? 'backup'))} onClick=${() => request('cancel')} />`;
    if (volume.state !== 'ready') return null;
    return html`${backups.repository && html`<${Button} icon="save" label=${say('volumes.backUp')} onClick=${() => request('backup')} />`}
    ${cluster.rights.has('move') && listMoveTargets(cluster, volume).length > 0 && html`<${Button} icon="right" label=${say('volumes.move')} onClick=${() => attempt(() => move(cluster, volume)).then(onBegun)} />`}`;
}

/** @param {{ cluster: Cluster, volume: Volume }} given */
function Pinned({ cluster, volume }) {
    const { current, last, atDrain } = volume.moves;
    const facts = [
        [say('volumes.node'), nodeLink(cluster, volume)],
        [say('volumes.standby'), standbyOf(cluster, volume)],
        [say('volumes.lacks'), volume.standby && volume.standby.lossSeconds >= 0 && say(volume.standby.lossSeconds ? 'volumes.lacksSome' : 'volumes.lacksNone', { seconds: volume.standby.lossSeconds })],
        [say('volumes.atLoss'), volume.standby && say(volume.standby.isAutomatic ? 'volumes.lossAuto' : 'volumes.lossManual')],
        [say('volumes.size'), volume.size > 0 && size(volume.size)],
        [say('volumes.usedBy'), serviceLinks(cluster, volume.services)],
        [say('volumes.made'), html`<${Ago} at=${volume.createdAt} />`],
        [say('volumes.atDrain'), say(atDrain ? 'volumes.drainMoves' : 'volumes.drainStays')],
        [say('volumes.lastMove'), outcomeOf(last)],
    ];
    const { link, changedSecrets } = lastRestore.value;
    const phase = current && say('volumes.phase.' + (['copying', 'stopping'].includes(current.phase) ? current.phase : 'finishing'));
    const amount = current?.total ? ' ' + say('dashboard.someOf', { some: size(Math.min(current.done, current.total)), all: size(current.total) }) : '';
    // The page's own buttons replace those of the remedies.
    const problems = cluster.problems.value?.problems.filter(({ id }) => cluster.conditions('volume', volume.name).problems.includes(id)).map((problem) => ({ ...problem, actions: [] })) ?? [];
    return html`${problems.length > 0 && html`<div class="troubles">${problemCards(cluster, problems, 0)}</div>`}
        ${volume.notice && html`<p class="notice warn">${reasonOf(volume.noticeReason)}</p>`}
        ${current && html`<p class="notice busy" role="status">${say('volumes.under.' + current.kind, { node: current.hostname })} ${phase}${amount}</p>`}
        ${volume.backups.isRunning && html`<p class="notice busy" role="status">${say('volumes.under.backup')}</p>`}
        ${link === cluster.link('volumes', volume.name) && changedSecrets.length > 0 && html`<p class="notice warn" role="alert">${say('volumes.changedSecrets', { names: changedSecrets.join(', ') })}</p>`}
        <${Facts} of=${facts} />
        <${Backups} cluster=${cluster} volume=${volume} />`;
}

/**
 * Renders a pinned volume's details, the instances of a templated name, or the services that mount an unpinned volume.
 *
 * @param {{ cluster: Cluster, name: string }} given
 */
export function VolumePage({ cluster, name }) {
    const response = useVolumes(cluster, 2000);
    useEffect(() => void response.again(), [lastRestore.value]);
    const volume = response.value?.volumes.find((candidate) => candidate.name === name);
    /** @param {{ volumes: Volume[] }} known */
    function content({ volumes }) {
        if (volume) return html`<${Pinned} cluster=${cluster} volume=${volume} />`;
        const instances = instancesOf(cluster.picture, name, volumes);
        if (instances.length) return html`<${VolumeTable} cluster=${cluster} volumes=${instances} />`;
        const users = findMountingServices(cluster.picture, name).map((service) => service.name);
        if (!users.length) return html`<${Missing} text=${say('volumes.unknown', { name })} isLimited=${cluster.isLimited} />`;
        return html`<p class="notice">${say('volumes.notPinned')}</p><${Facts} of=${[[say('volumes.usedBy'), serviceLinks(cluster, users)]]} />`;
    }
    return html`<${Page}
        title=${name}
        above=${[[say('dashboard.section.volumes'), cluster.link('volumes')]]}
        mark=${volume && html`<${VolumeMark} cluster=${cluster} volume=${volume} />`}
        actions=${volume && cluster.rights.changes(cluster.rights.stackOf(name), volume.services) && html`<${VolumeActions} cluster=${cluster} volume=${volume} onBegun=${response.again} />`}
    >
        ${cluster.picture.nodes.size ? html`<${Answered} answer=${response}>${content}<//>` : html`<${Missing} text=${say('picture.none')} />`}
    <//>`;
}
