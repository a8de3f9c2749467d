// The backup section of a volume's page: schedule, latest results and the repository's snapshots.
import { useSignal } from '@preact/signals';
import { useAnswer } from '../dashboard/answers.js';
import { Ago, formatMoment, size } from '../dashboard/formats.js';
import { Answered, Facts, Section } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { engineOf } from '../picture/engine.js';
import { reasonOf } from '../picture/reasons.js';
import { say } from '../words.js';
import { restore } from './actions.js';

/** @typedef {{ cluster: import('../dashboard/Dashboard.js').Cluster, volume: import('./states.js').Volume }} Given */
/** @typedef {{ ID: string, Time: string, Hostname: string, Method: string, SizeBytes?: number, Check?: string }} Snapshot */

/**
 * Renders the time and result of a backup, check or move, if there was any.
 *
 * @param {import('./states.js').Outcome | null} outcome
 */
export const outcomeOf = (outcome) => outcome && html`<${Ago} at=${outcome.at} />, ${say('volumes.result.' + outcome.result)}`;

/** @param {Given['cluster']} cluster @param {Given['volume']} volume */
const mayRestore = ({ rights }, volume) => rights.changes(volume.stack, volume.services);

/**
 * Renders the repository's snapshots. Each request runs restic, so the list is refetched only after a backup or a move,
 * and when the volume's node goes down or returns.
 *
 * @param {Given} given
 */
function Snapshots({ cluster, volume }) {
    const response = useAnswer(`${engineOf(cluster.scope)}/panal/volumes/${volume.name}/snapshots`, [volume.backups.last?.at, volume.node, volume.state === 'down']);
    const restoring = useSignal('');
    /** @param {Snapshot} snapshot */
    async function restoreSnapshot(snapshot) {
        restoring.value = snapshot.ID;
        await attempt(() => restore(cluster, volume, snapshot));
        restoring.value = '';
    }
    /** @type {import('../dashboard/Table.js').Column<Snapshot>[]} */
    const columns = [
        { label: say('volumes.snapshot'), isMinor: true, value: (snapshot) => snapshot.ID, cell: (snapshot) => html`<code>${snapshot.ID.slice(0, 8)}</code>` },
        { label: say('volumes.made'), value: (snapshot) => Date.parse(snapshot.Time), cell: (snapshot) => formatMoment(snapshot.Time) },
        { label: say('volumes.node'), isMinor: true, value: (snapshot) => snapshot.Hostname },
        { label: say('volumes.method'), isMinor: true, value: (snapshot) => snapshot.Method, cell: (snapshot) => html`<code>${snapshot.Method}</code>` },
        { label: say('volumes.verdict'), value: (snapshot) => (snapshot.Check ? say('volumes.verdict.' + snapshot.Check) : '–') },
        { label: say('volumes.size'), isNumber: true, value: (snapshot) => snapshot.SizeBytes ?? 0, cell: (snapshot) => (snapshot.SizeBytes === undefined ? '–' : size(snapshot.SizeBytes)) },
    ];
    if (mayRestore(cluster, volume) && !volume.moves.current) columns.push({ label: say('volumes.action'), value: () => '', cell: (snapshot) => html`<${Button} label=${say('volumes.restore')} busy=${restoring.value === snapshot.ID} onClick=${() => restoreSnapshot(snapshot)} />` });
    /** @param {{ Snapshots: Snapshot[], Warning?: string }} found */
    const table = ({ Snapshots: all, Warning: warning }) => html`
        ${warning && html`<p class="notice warn">${warning}</p>`}
        <${Table} label=${say('volumes.snapshots')} rows=${all.toSorted((one, other) => Date.parse(other.Time) - Date.parse(one.Time))} columns=${columns} keyOf=${(/** @type {Snapshot} */ snapshot) => snapshot.ID} empty=${say('volumes.noSnapshots')} />
        ${all.length > 0 && html`<p class="soft">${say('volumes.toRestore')} <code>panal volume restore ${volume.name} SNAPSHOT</code></p>`}`;
    return html`<${Section} title=${say('volumes.snapshots')}><${Answered} answer=${response}>${table}<//><//>`;
}

/** Renders a volume's backup settings and results, and the snapshots for those who may restore them. @param {Given} given */
export function Backups({ cluster, volume }) {
    const { repository, schedule, keep, nextAt, last, lastGood, lastCheck, lastGoodCheck } = volume.backups;
    if (!repository && !schedule && !last) {
        return html`<${Section} title=${say('volumes.backups')}><p class="page-empty card soft">${say(cluster.rights.change ? 'volumes.noRepository' : 'volumes.noBackups')}</p><//>`;
    }
    const facts = [
        [say('volumes.lastGood'), lastGood ? html`<${Ago} at=${lastGood.at} />` : say('volumes.never')],
        [say('volumes.lastTry'), last?.result !== 'good' && outcomeOf(last)],
        [say('volumes.proven'), lastGoodCheck ? html`<${Ago} at=${lastGoodCheck.at} />` : say('volumes.never')],
        [say('volumes.lastCheck'), lastCheck?.result !== 'good' && outcomeOf(lastCheck)],
        [say('volumes.schedule'), schedule ? html`<code>${schedule}</code>` : say('volumes.byHand')],
        [say('volumes.next'), nextAt && html`<${Ago} at=${nextAt} />`],
        [say('volumes.keep'), keep ? html`<code>${keep}</code>` : say('volumes.keepAll')],
        [say('volumes.repository'), repository],
    ];
    return html`<${Section} title=${say('volumes.backups')}>
            ${last?.result === 'good' && last.text && html`<p class="notice warn">${reasonOf(last.textReason)}</p>`}
            ${lastCheck?.result === 'failed' && lastCheck.text && html`<p class="notice warn">${reasonOf(lastCheck.textReason)}</p>`}
            <${Facts} of=${facts} />
        <//>
        ${repository && lastGood && (!cluster.isLimited || mayRestore(cluster, volume)) && html`<${Snapshots} cluster=${cluster} volume=${volume} />`}`;
}
