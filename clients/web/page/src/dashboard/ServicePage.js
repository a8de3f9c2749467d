// The page of a service: state, current and previous tasks, logs, placement and spec.
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { Logs } from '../logs/Logs.js';
import { html } from '../parts/html.js';
import { buildServiceMenu } from '../picture/actions.js';
import { reasonOf } from '../picture/reasons.js';
import { useRoutesOf } from '../routes/Routes.js';
import { Traffic } from '../routes/Traffic.js';
import { Scaling } from '../usage/Scaling.js';
import { Usage } from '../usage/Usage.js';
import { say } from '../words.js';
import { useAnswer } from './answers.js';
import { Ago } from './formats.js';
import { Locked } from './Locked.js';
import { Actions, Answered, Facts, Missing, Page, Section } from './Page.js';
import { serviceCard } from './Problems.js';
import { portsOf, ServiceMark, tasksOf } from './Services.js';
import { byName, Table } from './Table.js';
import { hasEnded, TaskTable } from './Tasks.js';

/** @typedef {{ cluster: import('./Dashboard.js').Cluster, service: ClusterService }} Given */

/** @param {Given} given */
function Summary({ cluster, service }) {
    const { picture, scope, link, rights } = cluster;
    const drawn = [...picture.tasks.values()].filter((task) => task.service === service.id);
    const current = drawn.filter((task) => !hasEnded(task)).sort((one, other) => one.slot - other.slot || one.node.localeCompare(other.node));
    const all = useAnswer(`${scope}/services/${service.id}/tasks`, [drawn.map((task) => task.id + hasEnded(task)).join()]);
    /** @param {string} section @param {string[]} names @param {boolean} hasPage */
    const several = (section, names, hasPage) => names.length > 0 && html`<span class="several">${names.map((name) => (hasPage ? html`<a href=${link(section, name)}>${name}</a>` : html`<span>${name}</span>`))}</span>`;
    const routes = useRoutesOf(cluster, service.name);
    const isJob = service.mode.endsWith('job');
    /** @type {[string, unknown][]} */
    const facts = [
        [say('picture.image'), html`<code>${service.image}</code>`],
        [say('dashboard.mode'), say('dashboard.mode.' + service.mode)],
        [say(isJob ? 'dashboard.completed' : 'picture.running'), tasksOf(service)],
        [say('dashboard.changed'), html`<${Ago} at=${service.updatedAt} />`],
        [say('dashboard.changedBy'), service.updatedBy],
        [say('picture.update'), service.update && say('picture.update.' + service.update)],
        [say('picture.ports'), portsOf(service)],
        [say('dashboard.section.routes'), routes],
        [say('picture.networks'), service.networks.map((id) => picture.networks.get(id)?.name ?? id).join(', ')],
        [say('dashboard.section.volumes'), several('volumes', service.volumes, true)],
        [say('dashboard.section.secrets'), several('secrets', service.secrets, rights.deploys(service.stack))],
        [say('dashboard.section.configs'), several('configs', service.configs, rights.deploys(service.stack))],
    ];
    return html`${cluster.isTroubled(service) && serviceCard(cluster, service, true)}
        <${Facts} of=${facts} />
        ${routes && html`<${Traffic} cluster=${cluster} service=${service} />`}
        <${Scaling} cluster=${cluster} service=${service} />
        ${(current.length > 0 || !isJob) &&
        html`<${Section} title=${say('picture.tasksHead')}><${TaskTable} cluster=${cluster} label=${say('picture.tasksHead')} tasks=${current} empty=${say('dashboard.noTasks')} /><//>`}
        <${Section} title=${say('dashboard.earlierTasks')}>
            <${Answered} answer=${all}>
                ${(/** @type {ClusterTask[]} */ tasks) => html`<${TaskTable} cluster=${cluster} label=${say('dashboard.earlierTasks')} tasks=${tasks.filter(hasEnded)} empty=${say('dashboard.noEarlierTasks')} />`}
            <//>
        <//>
        <${Usage} cluster=${cluster} of=${{ kind: 'service', id: service.id }} />`;
}

/** Renders why each node accepts or rejects the service's tasks, like `panal service why`. @param {Given} given */
function Placement({ cluster, service }) {
    /** @typedef {{ node: string, name: string, reason: string, why: Reason }} Verdict */
    const response = useAnswer(`${cluster.scope}/services/${service.id}/why`, [service, cluster.picture.nodes]);
    /** @type {import('./Table.js').Column<Verdict>[]} */
    const columns = [
        { label: say('dashboard.node'), value: (row) => row.name, cell: (row) => html`<a href=${cluster.link('nodes', row.node)}>${row.name}</a>` },
        { label: say('dashboard.accepts'), value: (row) => say(row.reason ? 'dashboard.no' : 'dashboard.yes'), cell: (row) => html`<span class=${'mark ' + (row.reason ? '' : 'good')}>${say(row.reason ? 'dashboard.no' : 'dashboard.yes')}</span>` },
        { label: say('picture.reason'), value: (row) => row.reason, cell: (row) => reasonOf(row.why) },
    ];
    return html`<${Answered} answer=${response}>
        ${(/** @type {Verdict[]} */ rows) => html`<${Table} label=${say('dashboard.tab.placement')} rows=${rows.toSorted(byName)} columns=${columns} keyOf=${(/** @type {Verdict} */ row) => row.node} empty=${say('dashboard.onlyPanalTells')} />`}
    <//>`;
}

/** @param {Given} given */
function Spec({ cluster, service }) {
    const response = useAnswer(`${cluster.scope}/engine/services/${service.id}`, [service.updatedAt]);
    // Most visits need no YAML, so the library is loaded lazily. Meanwhile the spec is shown as JSON.
    const write = useSignal((/** @type {unknown} */ value) => JSON.stringify(value, null, 2));
    useEffect(() => void import('yaml').then((yaml) => (write.value = (value) => yaml.stringify(value, { lineWidth: 0 }))), []);
    return html`<${Answered} answer=${response}>${(/** @type {any} */ whole) => html`<pre class="spec card" tabindex="0">${write.value(whole.Spec)}</pre>`}<//>`;
}

/** @param {Given} given */
const ServiceLogs = ({ cluster, service }) => html`<${Logs} scope=${cluster.scope} picture=${cluster.picture} of=${{ kind: 'service', id: service.id, name: service.name }} />`;

/**
 * Renders the selected tab of a service, which is looked up by name or id.
 *
 * @param {{ cluster: Given['cluster'], name: string, tab: string }} given
 */
export function ServicePage({ cluster, name, tab }) {
    const { picture, link, rights, scope } = cluster;
    const service = [...picture.services.values()].find((candidate) => candidate.name === name) ?? picture.services.get(name);
    /** @type {[string, string][]} */
    const above = service?.stack ? [[say('dashboard.section.stacks'), link('stacks')], [service.stack, link('stacks', service.stack)]] : [[say('dashboard.section.services'), link('services')]];
    if (!service) return html`<${Page} title=${name} above=${above}><${Missing} text=${say('dashboard.noService', { name })} isLimited=${cluster.isLimited} /><//>`;
    const tabContent = new Map(Object.entries({ '': Summary, logs: ServiceLogs, placement: Placement, ...(rights.deploys(service.stack) && { spec: Spec }) }));
    const Shown = tabContent.get(tab);
    return html`<${Page}
        title=${service.name}
        above=${above}
        mark=${html`<${ServiceMark} cluster=${cluster} service=${service} />`}
        actions=${rights.changes(service.stack, [service.name]) && html`<${Actions} items=${buildServiceMenu(scope, service)} first=${3} />`}
        tabs=${[...tabContent.keys()].map((key) => ({ label: say('dashboard.tab.' + (key || 'summary')), link: link('services', name, key), isShown: key === tab }))}
        fills=${tab === 'logs'}
    >
        ${!tab && html`<${Locked} rights=${rights} services=${[service]} />`}
        ${Shown ? html`<${Shown} key=${service.id} cluster=${cluster} service=${service} />` : html`<${Missing} text=${say('dashboard.noPage')} isLimited=${cluster.isLimited} />`}
    <//>`;
}
