// The list of stacks, and the page of a single stack.
import './words.js';
import { useRef } from 'preact/hooks';
import { useAnswer } from '../dashboard/answers.js';
import { rankOf } from '../dashboard/conditions.js';
import { Missing, Page } from '../dashboard/Page.js';
import { Ago } from '../dashboard/formats.js';
import { byName, Table } from '../dashboard/Table.js';
import { stackPath } from '../environments/adjust.js';
import { Environments } from '../environments/Environments.js';
import { findFamily } from '../environments/family.js';
import { Settings } from '../environments/Settings.js';
import { Logs } from '../logs/Logs.js';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { attempt, showToast } from '../parts/toasts.js';
import { engineOf } from '../picture/engine.js';
import { hasKind } from '../picture/reasons.js';
import { navigate } from '../route.js';
import { ask } from '../server.js';
import { useUsageColumns } from '../usage/Usage.js';
import { say } from '../words.js';
import { NewStack, StackFile } from './StackFile.js';
import { markOfStack, StackMark } from './status.js';
import { Summary } from './Summary.js';

/**
 * @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster
 * @typedef {{ name: string, services: ClusterService[] }} Stack
 */

/**
 * Counts a stack's running or desired tasks. Jobs are left out, because their tasks exit.
 *
 * @param {Stack} stack
 * @param {'running' | 'wanted'} key
 */
const tasks = ({ services }, key) => services.reduce((sum, service) => sum + (service.mode.endsWith('job') ? 0 : service[key]), 0);

/** @param {Stack} stack */
const changedAt = ({ services }) => services.map((service) => service.updatedAt).sort().at(-1) ?? '';

/** Renders the table of stacks, the most urgent first. @param {{ cluster: Cluster }} given */
export function Stacks({ cluster }) {
    const { picture, link, rights } = cluster;
    /** @type {Map<string, Stack>} */
    const stacks = new Map();
    for (const service of picture.services.values()) {
        const stack = stacks.get(service.stack) ?? { name: service.stack, services: [] };
        stack.services.push(service);
        if (stack.name) stacks.set(stack.name, stack);
    }
    const urgency = (/** @type {Stack} */ stack) => rankOf(cluster.conditions('stack', stack.name));
    /** @type {import('../dashboard/Table.js').Column<Stack>[]} */
    const columns = [
        { label: say('picture.name'), value: (stack) => stack.name, cell: (stack) => html`<a class="name" href=${link('stacks', stack.name)}>${stack.name}</a>` },
        { label: say('picture.state'), value: urgency, words: (stack) => markOfStack(cluster, stack.name)[1], cell: (stack) => html`<${StackMark} cluster=${cluster} name=${stack.name} />` },
        { label: say('picture.services'), isNumber: true, isMinor: true, value: (stack) => stack.services.length },
        { label: say('picture.tasksHead'), isNumber: true, value: (stack) => tasks(stack, 'wanted'), cell: (stack) => `${tasks(stack, 'running')}/${tasks(stack, 'wanted')}` },
        ...useUsageColumns(cluster, 'Services', (/** @type {Stack} */ stack) => stack.services.map((service) => service.id)),
        { label: say('dashboard.changed'), isNumber: true, isMinor: true, value: (stack) => Date.parse(changedAt(stack)) || 0, cell: (stack) => html`<${Ago} at=${changedAt(stack)} />` },
    ];
    const rows = [...stacks.values()].sort((one, other) => urgency(one) - urgency(other) || byName(one, other));
    const title = say('dashboard.section.stacks');
    return html`<${Page} title=${title} actions=${rights.change && html`<a class="button main" href=${link('stacks', '+')}><${Icon} name="add" />${say('picture.deploy')}</a>`}>
        <${Table} label=${title} rows=${rows} columns=${columns} keyOf=${(/** @type {Stack} */ stack) => stack.name} empty=${say('stacks.none')} searchable />
    <//>`;
}

/** @param {{ cluster: Cluster, stack: Stack }} given */
const StackLogs = ({ cluster, stack: { name } }) => html`<${Logs} scope=${cluster.scope} picture=${cluster.picture} of=${{ kind: 'stack', id: name, name }} />`;

/** @param {Cluster} cluster @param {string} name */
async function remove({ scope, link, picture }, name) {
    const services = [...picture.services.values()].filter((service) => service.stack === name).map((service) => service.name);
    const filters = encodeURIComponent(JSON.stringify({ label: ['com.docker.stack.namespace=' + name] }));
    /** @type {{ Spec: { Name: string } }[] | undefined} */
    const secrets = await attempt(() => ask('GET', `${engineOf(scope)}/secrets?filters=${filters}`));
    if (!secrets) return;
    const details = html`${services.length > 0 && html`<p class="notice warn">${say('stacks.removeServices', { names: services.join(', ') })}</p>`}
        ${secrets.length > 0 && html`<p class="notice warn">${say('stacks.removeSecrets', { names: secrets.map((secret) => secret.Spec.Name).join(', ') })}</p>`}`;
    if (!(await question({ title: say('stacks.removeAsk', { name }), text: say('stacks.removeWhat'), details, action: say('stacks.remove'), danger: true }))) return;
    const done = await attempt(() => ask('DELETE', `${scope}/stacks/${encodeURIComponent(name)}`));
    if (!done) return;
    const keepsData = done.outputLines.some((/** @type {OutputLine} */ line) => hasKind(line.reason, 'KEEPING_DATA'));
    showToast(say(keepsData ? 'stacks.removedKeeping' : 'stacks.removed', { name }), 'good');
    navigate(link('stacks'));
}

/**
 * Renders the selected tab of a stack, or the editor for a new stack if the name is `+`.
 *
 * @param {{ cluster: Cluster, name: string, tab: string }} given
 */
export function StackPage({ cluster, name, tab }) {
    const { picture, link, rights } = cluster;
    const above = [[say('dashboard.section.stacks'), link('stacks')]];
    const stack = { name, services: [...picture.services.values()].filter((service) => service.stack === name) };
    const runs = stack.services.length > 0;
    // The editor keeps the user's text if somebody removes the stack.
    const hasRun = useRef(false);
    hasRun.current ||= runs;
    // A first deployment that has failed leaves only its file.
    const hasFile = useAnswer(!runs && rights.deploys(name) && /^[a-z0-9][\w.-]{0,62}$/i.test(name) ? stackPath(cluster, name) + '/file' : null).value?.origin === 'kept';
    if (name === '+') {
        return html`<${Page} title=${say('picture.deploy')} above=${above} fills>${rights.change ? html`<${NewStack} cluster=${cluster} />` : html`<${Missing} text=${say('dashboard.noPage')} isLimited=${cluster.isLimited} />`}<//>`;
    }
    /** @type {[key: string, label: string, content: unknown, isOffered: boolean][]} */
    const all = [
        ['', 'dashboard.tab.summary', Summary, true],
        ['environments', 'environments.title', Environments, runs && (tab === 'environments' || findFamily(picture.services.values(), name).length > 1)],
        ['settings', 'environments.settings', Settings, runs && rights.deploys(name)],
        ['logs', 'dashboard.tab.logs', StackLogs, runs],
        ['file', 'stacks.file', StackFile, (hasRun.current || hasFile) && rights.deploys(name)],
    ];
    const tabs = all.filter(([, , , isOffered]) => isOffered);
    const Shown = tabs.find(([key]) => key === tab)?.[2];
    return html`<${Page}
        title=${name}
        above=${above}
        mark=${runs && html`<${StackMark} cluster=${cluster} name=${name} />`}
        actions=${(runs || hasFile) && rights.changes(name, stack.services.map((service) => service.name)) && html`<${Button} icon="bin" label=${say('stacks.remove')} onClick=${() => remove(cluster, name)} />`}
        tabs=${tabs.length > 1 && tabs.map(([key, label]) => ({ label: say(label), link: link('stacks', name, key), isShown: key === tab }))}
        fills=${tab === 'logs' || tab === 'file'}
    >
        ${Shown ? html`<${Shown} cluster=${cluster} stack=${stack} />` : html`<${Missing} text=${runs ? say('dashboard.noPage') : say('stacks.noServices', { name })} isLimited=${cluster.isLimited} />`}
    <//>`;
}
