// The dashboard's start page: problems first, then a summary of the cluster.
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { standingOf } from '../picture/Column.js';
import { eventText, reasonOf } from '../picture/reasons.js';
import { StackMark } from '../stacks/status.js';
import { Usage } from '../usage/Usage.js';
import { say } from '../words.js';
import { rankOf } from './conditions.js';
import { Decisions } from './Decisions.js';
import { Ago } from './formats.js';
import { Missing, Page, Section } from './Page.js';
import { problemCards } from './Problems.js';
import { markOf } from './Services.js';
import { byName } from './Table.js';
import { ServiceTrouble, TroubleCard } from './Trouble.js';
import { isMissed, troublesOf } from './troubles.js';

/** @typedef {import('./Dashboard.js').Cluster} Cluster */

/** Limits the problem cards shown at first. When a node fails, a hundred services may lack a task. */
const FIRST_TROUBLES = 6;
const EVENTS = 8;
const STACKS = 12;

/** @param {Cluster} cluster @param {import('./troubles.js').Trouble} trouble @param {number} at its place in the list */
function cardOf(cluster, trouble, at) {
    if (trouble.what === 'service') return html`<${ServiceTrouble} key=${trouble.key} cluster=${cluster} service=${trouble.service} isBrief=${at >= FIRST_TROUBLES} />`;
    if (trouble.what === 'node') {
        const { node } = trouble;
        return html`<${TroubleCard} key=${trouble.key} kind="bad" name=${node.name} link=${cluster.link('nodes', node.id)} mark=${standingOf(node)}>
            <p>${say('dashboard.nodeMissed', { address: node.address })}</p>
        <//>`;
    }
    return html`<${TroubleCard} key=${trouble.key} kind="bad" name=${say('dashboard.managers')} link=${cluster.link('nodes')}>
        <p>${say(trouble.what === 'quorum' ? 'picture.noQuorum' : 'picture.lastQuorum')}.</p>
    <//>`;
}

/** @param {Cluster} cluster */
const hasUnknown = ({ picture, conditions }) => [...picture.services.values()].some(({ name }) => conditions('service', name).level === 'unknown');

/** Counts the services that are as desired. @param {Cluster} cluster */
const countSettled = ({ picture, conditions }) => [...picture.services.values()].filter(({ name }) => ['well', 'idle'].includes(conditions('service', name).level)).length;

/** @param {{ cluster: Cluster }} given */
function Troubles({ cluster }) {
    const isWhole = useSignal(false);
    const { picture, live } = cluster;
    const { value, failure } = cluster.problems;
    const troubleCards = () => troublesOf(picture).map((trouble, at) => cardOf(cluster, trouble, at));
    const cards = value?.lists ? problemCards(cluster, value.problems, FIRST_TROUBLES, true) : value ? troubleCards() : [];
    if (cards.length) {
        const hidden = isWhole.value ? 0 : cards.length - FIRST_TROUBLES;
        return html`<${Section} title=${say('dashboard.needsYou')} note=${cards.length}>
            <div class="troubles">${hidden > 0 ? cards.slice(0, FIRST_TROUBLES) : cards}</div>
            ${hidden > 0 && html`<p><${Button} label=${say('dashboard.showMore', { count: hidden })} onClick=${() => (isWhole.value = true)} /></p>`}
        <//>`;
    }
    // Stale data must not be reported as healthy.
    if (live.freshness.value.state === 'stale' || !picture.reachable || !value || failure || hasUnknown(cluster)) return null;
    const changing = picture.services.size - countSettled(cluster);
    return html`<p class=${'verdict notice ' + (changing ? 'busy' : 'good')} role="status">
        <${Icon} name=${changing ? 'clock' : 'check'} />${changing ? say('dashboard.changing', { count: changing }) : say('dashboard.allWell')}
    </p>`;
}

/** @param {{ cluster: Cluster }} given */
function Counts({ cluster }) {
    const { picture, link } = cluster;
    const nodes = [...picture.nodes.values()];
    const managers = nodes.filter((node) => node.role === 'manager');
    const services = [...picture.services.values()];
    const lasting = services.filter((service) => !service.mode.endsWith('job'));
    const sum = (/** @type {'running' | 'wanted'} */ key) => lasting.reduce((all, service) => all + service[key], 0);
    /** @type {[key: string, page: string, some: number | string, all: number][]} */
    const counts = [
        ['nodesReady', 'nodes', nodes.filter((node) => node.state === 'ready').length, nodes.length],
        ['managersThere', 'nodes', managers.filter((node) => !isMissed(node)).length, managers.length],
        ['servicesWell', 'services', hasUnknown(cluster) ? '?' : countSettled(cluster), services.length],
        ['tasksRunning', 'map', sum('running'), sum('wanted')],
    ];
    return html`<ul class="counts">
        ${counts.map(([key, page, some, all]) => html`<li key=${key}><a class="card" href=${link(page)}><span><b>${some}</b> / ${all}</span>${say('dashboard.' + key)}</a></li>`)}
    </ul>`;
}

/** Each stack with a square for each of its services. @param {{ cluster: Cluster }} given */
function Stacks({ cluster }) {
    const { picture, link, conditions, isTroubled } = cluster;
    /** @type {Map<string, ClusterService[]>} */
    const stacks = new Map();
    for (const service of [...picture.services.values()].sort(byName)) stacks.set(service.stack, [...(stacks.get(service.stack) ?? []), service]);
    if (!stacks.size) return html`<p class="page-empty card soft">${say('picture.noServices')}</p>`;
    const rank = (/** @type {[string, ClusterService[]]} */ [name, services]) => (services.some(isTroubled) || rankOf(conditions('stack', name)) < 2 ? 0 : name ? 1 : 2);
    const sortedStacks = [...stacks].sort((one, other) => rank(one) - rank(other)).slice(0, STACKS);
    return html`<ul class="lines card">
        ${sortedStacks.map(([name, services]) => {
            const troubled = services.filter(isTroubled).length;
            return html`<li key=${name}>
                <a class="grow clip" href=${name ? link('stacks', name) : link('services')}>${name || say('dashboard.noStack')}</a>
                ${name && html`<${StackMark} cluster=${cluster} name=${name} />`}
                <span class="squares" role="img" aria-label=${say('dashboard.troubledOf', { troubled, all: services.length })}>
                    ${services.map((service) => html`<i key=${service.id} class=${markOf(cluster, service)[0]} title=${service.name + ': ' + markOf(cluster, service)[1]} />`)}
                </span>
            </li>`;
        })}
        ${stacks.size > STACKS && html`<li><a class="soft" href=${link('stacks')}>${say('dashboard.showMore', { count: stacks.size - STACKS })}</a></li>`}
    </ul>`;
}

/** @param {{ cluster: Cluster }} given */
function Events({ cluster: { live } }) {
    const events = live.events.value.slice(-EVENTS).reverse();
    if (!events.length) return html`<p class="page-empty card soft">${say('dashboard.noEvents')}</p>`;
    return html`<ul class="lines card">${events.map((event) => html`<li><span class="grow">${eventText(event)}</span><span class="soft"><${Ago} at=${event.at} /></span></li>`)}</ul>`;
}

/** Renders the cluster's problems, counts, resource usage, stacks, events and decisions. @param {{ cluster: Cluster }} given */
export function Overview({ cluster }) {
    const title = say('dashboard.section.overview');
    if (!cluster.picture.nodes.size) return html`<${Page} title=${title}><${Missing} text=${reasonOf(cluster.picture.messageReason) || say('picture.none')} /><//>`;
    return html`<${Page} title=${title}>
        <${Troubles} cluster=${cluster} />
        <${Counts} cluster=${cluster} />
        <div class="halves">
            <${Section} title=${say('dashboard.section.stacks')}><${Stacks} cluster=${cluster} /><//>
            <${Section} title=${say('picture.timeLine')}><${Events} cluster=${cluster} /><//>
        </div>
        <${Usage} cluster=${cluster} of=${{ kind: 'cluster' }} />
        <${Decisions} cluster=${cluster} />
    <//>`;
}
