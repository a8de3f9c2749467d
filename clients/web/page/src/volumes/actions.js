// The actions on a pinned volume. One that discards data first says what is lost. Each returns whether it has begun, or throws.
import './words.js';
import { signal } from '@preact/signals';
import { formatMoment } from '../dashboard/formats.js';
import { byName } from '../dashboard/Table.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { engineOf } from '../picture/engine.js';
import { ask, Refusal } from '../server.js';
import { say } from '../words.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {import('./states.js').Volume} Volume */

/** This tab's last restore: the link of the volume's page, and the secrets that have changed since the snapshot. */
export const lastRestore = signal({ link: '', changedSecrets: /** @type {string[]} */ ([]) });

/** @param {Cluster} cluster @param {Volume} volume @param {string} action */
const post = ({ scope }, { name }, action) => ask('POST', `${engineOf(scope)}/panal/volumes/${encodeURIComponent(name)}/${action}`);

/** Begins an action that needs no confirmation. @param {Cluster} cluster @param {Volume} volume @param {string} action such as `backup` */
export const begin = (cluster, volume, action) => post(cluster, volume, action).then(() => true);

/** Returns the nodes to which a volume could move. @param {Cluster} cluster @param {Volume} volume */
export const listMoveTargets = ({ picture }, volume) => [...picture.nodes.values()].filter((node) => node.id !== volume.node && node.state === 'ready' && node.availability === 'active').sort(byName);

/** Prompts for a node, and moves the volume there. @param {Cluster} cluster @param {Volume} volume */
export async function move(cluster, volume) {
    /** @type {[string, string][]} */
    const options = listMoveTargets(cluster, volume).map((node) => [node.id, node.name]);
    if (!options.length) throw new Refusal(409, say('volumes.noTarget'));
    const formValues = await question({ title: say('volumes.moveTitle', { name: volume.name }), text: say('volumes.moveWhat'), action: say('volumes.move'), fields: [{ name: 'node', label: say('volumes.node'), options }] });
    return formValues !== null && begin(cluster, volume, 'move?node=' + formValues.node);
}

/** Says which writes the standby lacks, and starts the standby. @param {Cluster} cluster @param {Volume} volume */
export async function failOver(cluster, volume) {
    const { standby } = volume;
    if (!standby?.takeoverEpoch) throw new Refusal(409, say('volumes.trouble.standbyUnfit'));
    const loss = standby.lossSeconds === 0 ? 'volumes.losesNothing' : standby.lossSeconds > 0 ? 'volumes.losesSeconds' : 'volumes.loses';
    const dialog = {
        title: say('volumes.takeOverTitle', { name: volume.name }),
        text: say('volumes.takeOverWhat', { standby: standby.hostname, node: volume.hostname, volumes: standby.volumes.join(', ') }),
        details: html`<p class="notice warn">${say(loss, { time: formatMoment(standby.copiedAt), seconds: standby.lossSeconds })}</p>
            ${standby.isStopPlanned && html`<p>${say('volumes.stopPlanned', { node: volume.hostname })}</p>`}`,
    };
    return (await question({ ...dialog, action: say('volumes.takeOver'), danger: true })) !== null && begin(cluster, volume, 'takeover?version=' + standby.takeoverEpoch);
}

/**
 * Says which writes a snapshot lacks, and restores the snapshot.
 *
 * @param {Cluster} cluster
 * @param {Volume} volume
 * @param {{ ID: string, Time: string, IsOwn?: boolean, Check?: string }} [snapshot] by default the last good backup
 */
export async function restore(cluster, volume, snapshot = { ID: '', Time: volume.backups.lastGood?.at ?? '' }) {
    const dialog = {
        title: say('volumes.restoreTitle', { name: volume.name }),
        text: say('volumes.restoreWhat', { services: volume.services.join(', ') || say('volumes.unused') }),
        details: html`<p class="notice warn">${say('volumes.loses', { time: formatMoment(snapshot.Time) })}</p>
            ${snapshot.IsOwn === false && html`<p class="notice warn">${say('volumes.foreignSnapshot')}</p>`}
            ${(snapshot.Check === 'failed' || snapshot.Check === 'suspect') && html`<p class="notice warn">${say('volumes.snapshot.' + snapshot.Check, { id: snapshot.ID })}</p>`}
            ${!snapshot.ID && volume.backups.lastCheck?.result === 'failed' && html`<p class="notice warn">${say('volumes.trouble.checkFailed')}</p>`}`,
    };
    if (!(await question({ ...dialog, action: say('volumes.restore'), danger: true }))) return false;
    const response = await post(cluster, volume, 'restore?snapshot=' + encodeURIComponent(snapshot.ID));
    lastRestore.value = { link: cluster.link('volumes', volume.name), changedSecrets: response.ChangedSecrets ?? [] };
    document.querySelector('main')?.scrollTo(0, 0);
    return true;
}
