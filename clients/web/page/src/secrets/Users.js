// The services that use a secret or config, and the progress of a rotation. The progress is derived from the swarm's state, and
// so survives a reload.
import { useSignal } from '@preact/signals';
import { useAnswer } from '../dashboard/answers.js';
import { Section } from '../dashboard/Page.js';
import { byName, Table } from '../dashboard/Table.js';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { engineOf } from '../picture/engine.js';
import { reasonOf } from '../picture/reasons.js';
import { conditionOf } from '../picture/states.js';
import { say } from '../words.js';
import { rollOutVersion } from './store.js';
import { progressOf, usersOf, usesIn } from './versions.js';

const ENDED = ['complete', 'failed', 'rejected', 'shutdown', 'orphaned', 'remove'];

/** The CSS class of each rotation state, worst first. @type {[progress: ReturnType<typeof progressOf>, kind: string][]} */
const KINDS = [['failing', 'bad'], ['rolledBack', 'warn'], ['behind', 'warn'], ['updating', 'busy'], ['done', 'good']];

/**
 * Renders the services that use any of the versions, with a button to resume an incomplete rotation.
 *
 * @param {{
 *   cluster: import('../dashboard/Dashboard.js').Cluster, kind: import('./versions.js').Kind, store: import('./store.js').Store,
 *   versions: import('./versions.js').Stored[], onChanged: () => void,
 * }} given
 */
export function Users({ cluster, kind, store, versions, onChanged }) {
    const { scope, picture, link } = cluster;
    const isBusy = useSignal(false);
    const names = versions.map((version) => version.Spec.Name);
    const users = usersOf(kind, versions, store.services, store.all).sort(byName);
    const ids = users.map((user) => user.id);
    const isRotated = versions.length > 1 && users.length > 0;
    const changes = [...picture.tasks.values()].filter((task) => ids.includes(task.service)).map((task) => task.id + task.state);
    /** @type {import('../dashboard/answers.js').Answer<any[]>} */
    const tasks = useAnswer(isRotated ? `${engineOf(scope)}/tasks?filters=${encodeURIComponent(JSON.stringify({ service: ids }))}` : null, [changes.join()], 5000);
    const rows = users.map((user) => {
        const service = picture.services.get(user.id);
        const liveTasks = tasks.value?.filter((task) => task.ServiceID === user.id && !ENDED.includes(task.Status.State)) ?? [];
        const running = liveTasks.flatMap((task) => usesIn(kind, task.Spec, store.all).map((use) => use.name)).filter((name) => names.includes(name));
        return { ...user, service, progress: progressOf(user.uses.map((use) => use.name), running, names[0], service) };
    });
    const named = (/** @type {string[]} */ ...progresses) => rows.filter((row) => progresses.includes(row.progress)).map((row) => row.name).join(', ');

    async function resumeRotation() {
        const jobs = rows.filter((row) => row.isJob && ['behind', 'rolledBack'].includes(row.progress)).map((row) => row.name).join(', ');
        const text = `${say('secrets.continueWhat', { name: names[0], names: named('behind', 'rolledBack') })} ${jobs && say('secrets.jobsRun', { names: jobs })}`;
        if (!(await question({ title: say('secrets.continue'), text, action: say('secrets.update') }))) return;
        isBusy.value = true;
        await rollOutVersion(scope, kind, versions[0], store);
        isBusy.value = false;
        onChanged();
    }
    /** @param {(typeof rows)[number]} row */
    function state({ service }) {
        const [mark, text] = service ? conditionOf(service) : [];
        return html`<span class=${'mark ' + mark} title=${reasonOf(service?.updateReason)}>${text}</span>`;
    }
    /** @type {import('../dashboard/Table.js').Column<(typeof rows)[number]>[]} */
    const columns = [
        { label: say('secrets.service'), value: (row) => row.name, cell: (row) => html`<a class="name" href=${link('services', row.name)}>${row.name}</a>` },
        { label: say('picture.state'), cell: state },
        {
            label: say('secrets.as'),
            isMinor: isRotated,
            cell: (row) => row.uses.map(({ file, volume }) => html`<div>${volume ? say('secrets.asRepository', { volume }) : file && html`<code>${file.startsWith('/') ? file : (kind === 'secrets' ? '/run/secrets/' : '/') + file}</code>`}</div>`),
        },
    ];
    if (isRotated) columns.push({ label: say('secrets.version'), value: (row) => [...new Set(row.uses.map((use) => use.name))].join(', ') });
    const statusKinds = isRotated && tasks.value ? KINDS.filter(([progress]) => named(progress) && (progress !== 'done' || rows.every((row) => row.progress === 'done'))) : [];
    const canGoOn = isRotated && named('behind', 'rolledBack');
    return html`<${Section} title=${say('secrets.usedBy')} actions=${canGoOn && html`<${Button} kind="main" busy=${isBusy.value} label=${say('secrets.continue')} onClick=${resumeRotation} />`}>
        ${tasks.failure && html`<p class="notice bad" role="alert">${tasks.failure}</p>`}
        ${statusKinds.map(([progress, mark]) => html`<p key=${progress} class=${'notice ' + mark} role="status">${say('secrets.progress.' + progress, { name: names[0], names: named(progress) })}</p>`)}
        <${Table} label=${say('secrets.usedBy')} rows=${rows} columns=${columns} keyOf=${(/** @type {{ id: string }} */ row) => row.id} empty=${say('secrets.noUsers')} />
    <//>`;
}
