// The page of routes: the host names that the swarm serves over HTTPS, with their certificates.
import './words.js';
import { useAnswer } from '../dashboard/answers.js';
import { hasProblem, LEVELS } from '../dashboard/conditions.js';
import { Answered, Missing, Page } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { TroubleCard } from '../dashboard/Trouble.js';
import { html } from '../parts/html.js';
import { reasonOf } from '../picture/reasons.js';
import { serviceLinks } from '../volumes/Volumes.js';
import { say } from '../words.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {{ name: string, service: string, port: number, ready: number, issuer: string, end: string, trouble: string, troubleReason: Reason, asleep: boolean, requests: number, failed: number }} Route */
/** @typedef {{ routes: Route[], nodes: { name: string, trouble: string, troubleReason: Reason }[] }} All */

/**
 * Polls the routes, because no event reports a change of a certificate.
 *
 * @param {Cluster} cluster
 * @param {number} everyMs
 * @returns {import('../dashboard/answers.js').Answer<All>}
 */
export const useRoutes = ({ scope, picture }, everyMs) => useAnswer(picture.nodes.size ? scope + '/routes' : null, [picture.services.size], everyMs);

/** Returns a route's URL. @param {Route} route */
export const nameOf = (route) => (route.name ? 'https://' + route.name : say('routes.refused'));

/** Renders a route's URL as a link, unless it has a wildcard. @param {{ route: Route }} props */
export const SiteLink = ({ route }) =>
    /^[a-z0-9.-]+(\/[\w./~%-]*)?$/i.test(route.name) ? html`<a class="site" href=${nameOf(route)} target="_blank" rel="noopener noreferrer">${nameOf(route)}</a>` : html`<b>${nameOf(route)}</b>`;

/** @param {Cluster} cluster @param {All['nodes']} nodes */
const nodeTroubles = (cluster, nodes) => nodes.map((node) => ({ key: `proxy/${node.name}`, kind: 'bad', name: node.name, link: cluster.link('routes'), text: reasonOf(node.troubleReason) }));

/**
 * Polls and renders a service's routes with their states. Returns false if the service has no route.
 *
 * @param {Cluster} cluster
 * @param {string} service its name
 */
export function useRoutesOf(cluster, service) {
    const ofService = useRoutes(cluster, 15_000).value?.routes.filter((route) => route.service === service) ?? [];
    return ofService.length > 0 && ofService.map((route) => html`<div key=${route.name}>${nameOf(route)} ${stateOf(cluster, route)}</div>`);
}

/** Selects the words for the leader's condition of a route. @param {Route} route @param {import('../dashboard/conditions.js').ObjectCondition} condition */
function describe(route, condition) {
    if (route.trouble || condition.problems.some((id) => id.startsWith('route/'))) return 'routes.failing';
    if (condition.level === 'unknown') return 'routes.unknown';
    if (!route.end) return 'routes.ordering';
    if (route.asleep) return 'condition.asleep';
    if (!route.ready) return 'routes.noTask';
    return hasProblem(condition) ? 'routes.serviceTroubled' : condition.level === 'idle' ? 'routes.inMaintenance' : 'routes.well';
}

/** Renders a route's status badge, with the reason of a problem. @param {Cluster} cluster @param {Route} route */
export function stateOf(cluster, route) {
    const condition = cluster.conditions('route', route.name);
    return html`<span class=${'mark ' + (LEVELS[condition.level] || (route.trouble && 'bad'))}>${say(describe(route, condition))}</span> ${reasonOf(route.troubleReason)}`;
}

/** Renders the table of routes, below a card for each node whose proxy has a problem. @param {{ cluster: Cluster }} given */
export function Routes({ cluster }) {
    const response = useRoutes(cluster, 5000);
    const title = say('dashboard.section.routes');
    /** @type {import('../dashboard/Table.js').Column<Route>[]} */
    const columns = [
        { label: say('picture.name'), value: nameOf, cell: (route) => html`<span class="anywhere">${nameOf(route)}</span>` },
        { label: say('routes.service'), isMinor: true, value: (route) => route.service, cell: (route) => serviceLinks(cluster, [route.service]) },
        { label: say('routes.port'), isMinor: true, isNumber: true, value: (route) => route.port, cell: (route) => route.port || '–' },
        { label: say('routes.ready'), isMinor: true, isNumber: true, value: (route) => route.ready, cell: (route) => route.ready },
        { label: say('routes.requests'), isMinor: true, isNumber: true, value: (route) => route.requests, cell: (route) => route.requests },
        { label: say('routes.failed'), isMinor: true, isNumber: true, value: (route) => route.failed, cell: (route) => route.failed },
        { label: say('routes.issuer'), isMinor: true, value: (route) => route.issuer, cell: (route) => (route.issuer === 'this swarm' ? say('routes.local') : route.issuer || '–') },
        { label: say('routes.end'), isMinor: true, value: (route) => route.end, cell: (route) => route.end.slice(0, 10).replaceAll('-', '\u2011') || '–' },
        { label: say('picture.state'), value: (route) => route.trouble, cell: (route) => stateOf(cluster, route) },
    ];
    const table = (/** @type {All} */ { routes, nodes }) =>
        html`${nodes.length > 0 && html`<div class="troubles">${nodeTroubles(cluster, nodes).map(({ text, ...card }) => html`<${TroubleCard} ...${card}><p>${text}</p><//>`)}</div>`}
            <${Table} label=${title} rows=${routes} columns=${columns} keyOf=${(/** @type {Route} */ route) => route.name + ' ' + route.service} empty=${say('routes.none')} searchable />`;
    return html`<${Page} title=${title}>
        ${cluster.picture.nodes.size ? html`<${Answered} answer=${response}>${table}<//>` : html`<${Missing} text=${say('picture.none')} />`}
    <//>`;
}
