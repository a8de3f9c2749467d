// The first tab of a stack's page: its health, sites, releases, volumes, services, charts and events.
import { useAnswer } from '../dashboard/answers.js';
import { Ago, number, size } from '../dashboard/formats.js';
import { Missing, Section } from '../dashboard/Page.js';
import { ServiceTable } from '../dashboard/Services.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { toEvent, useDecisions } from '../picture/decisions.js';
import { eventText } from '../picture/reasons.js';
import { SiteLink, stateOf, useRoutes } from '../routes/Routes.js';
import { Traffic } from '../routes/Traffic.js';
import { useWeek, Week } from '../routes/Week.js';
import { Usage } from '../usage/Usage.js';
import { useVolumes } from '../volumes/troubles.js';
import { instancesOf, standbyOf, volumeLink, VolumeMark } from '../volumes/Volumes.js';
import { say } from '../words.js';
import { Deployment } from './Deployment.js';
import { Health, useHistory } from './Health.js';
import { Releases } from './Releases.js';

/** @typedef {{ cluster: import('../dashboard/Dashboard.js').Cluster, stack: import('./Stacks.js').Stack }} Props */

const EVENTS_MAX = 50;
/** Limits the services whose requests are drawn, because each costs a request every few seconds. */
const CHARTED_SERVICES_MAX = 3;

/** Renders each route's link, state, and recent requests. @param {{ cluster: Props['cluster'], routes: import('../routes/Routes.js').Route[] }} props */
function Sites({ cluster, routes }) {
    /** @param {import('../routes/Routes.js').Route} route */
    function renderSite(route) {
        return html`<li key=${route.name + ' ' + route.service}>
            <${Icon} name="globe" />
            <${SiteLink} route=${route} />
            <span class="site-state">${stateOf(cluster, route)}</span>
            <span class="soft">${say('stacks.requests', { requests: number(route.requests), failed: number(route.failed) })}</span>
        </li>`;
    }
    return routes.length > 0 && html`<ul class="lines card sites" aria-label=${say('dashboard.section.routes')}>${routes.map(renderSite)}</ul>`;
}

/** Renders the stack's volumes with the age of standby and backup. @param {Props & { volumes: import('../volumes/states.js').Volume[] }} props */
function StackVolumes({ cluster, stack, volumes }) {
    const unpinned = [...new Set(stack.services.flatMap((service) => service.volumes))].filter((name) => name && !instancesOf(cluster.picture, name, volumes).length);
    if (!volumes.length && !unpinned.length) return null;
    return html`<${Section} title=${say('dashboard.section.volumes')}>
        <ul class="lines card stack-volumes">
            ${volumes.map((volume) => html`<li key=${volume.name}>
                <div class="several">${volumeLink(cluster, volume.name)}<${VolumeMark} cluster=${cluster} volume=${volume} /><span class="soft">${volume.hostname}${volume.size > 0 && ', ' + size(volume.size)}</span></div>
                <div><span class="soft">${say('volumes.standby')}:</span> ${standbyOf(cluster, volume) || say('volumes.noStandby')}</div>
                <div><span class="soft">${say('volumes.lastGood')}:</span> ${volume.backups.lastGood ? html`<${Ago} at=${volume.backups.lastGood.at} />` : say('volumes.never')}</div>
            </li>`)}
            ${unpinned.map((name) => html`<li key=${name}>${volumeLink(cluster, name)}<span class="soft">${say('volumes.notPinned')}</span></li>`)}
        </ul>
    <//>`;
}

/** Renders the leader's decisions about the stack and the changes that the dashboard has seen, newest first. @param {Props} props */
function Events({ cluster, stack }) {
    const { value: decisions = [], failure } = useDecisions(cluster.scope, cluster.picture, stack.name);
    const changes = cluster.live.events.value.filter(({ kind, subject }) => ['service', 'task'].includes(kind) && stack.services.some(({ name }) => name === subject));
    const events = [...decisions.map(toEvent), ...changes].sort((one, other) => Date.parse(other.at) - Date.parse(one.at)).slice(0, EVENTS_MAX);
    return html`<${Section} title=${say('stacks.events')} note=${failure}>
        <ul class="lines card stack-events" tabindex="0" aria-label=${say('stacks.events')}>
            ${events.map((event) => html`<li><span class="grow">${eventText(event)}</span><span class="soft"><${Ago} at=${event.at} /></span></li>`)}
            ${!events.length && html`<li class="soft">${say('stacks.noEvents')}</li>`}
        </ul>
    <//>`;
}

/** Renders what a user must know about one application, the most urgent first. @param {Props} props */
export function Summary({ cluster, stack }) {
    const { name, services } = stack;
    const isMember = (/** @type {string} */ serviceName) => services.some((service) => service.name === serviceName);
    const { value: progress } = useAnswer(cluster.rights.deploys(name) ? `${cluster.scope}/stacks/${encodeURIComponent(name)}/deployment` : null, [], 1000);
    const history = useHistory(cluster, name);
    const routes = useRoutes(cluster, 5000).value?.routes.filter((route) => isMember(route.service)) ?? [];
    const volumes = useVolumes(cluster, 5000).value?.volumes.filter((volume) => volume.stack === name || volume.services.some(isMember));
    const releases = history.value?.Releases ?? [];
    const week = useWeek(cluster, routes.length ? name : null, 'release', releases[0]?.Number);
    const isReplaced = releases[0]?.ReturnsTo > 0 && Date.parse(releases[0].CreatedAt) > Date.parse(progress?.startedAt);
    const isWellNow = ['well', 'idle'].includes(cluster.conditions('stack', name).level);
    const deployment = progress && progress.state !== 'none' && !isReplaced && html`<${Deployment} progress=${progress} isWellNow=${isWellNow} />`;
    if (!services.length) return deployment || html`<${Missing} text=${say('stacks.noServices', { name })} isLimited=${cluster.isLimited} />`;
    const charted = services.filter((service) => routes.some((route) => route.service === service.name)).slice(0, CHARTED_SERVICES_MAX);
    return html`<${Health} cluster=${cluster} stack=${stack} history=${history} />
        ${deployment}
        <${Sites} cluster=${cluster} routes=${routes} />
        <div class="halves">
            <${Releases} cluster=${cluster} name=${name} releases=${releases} periods=${week.value?.Periods ?? []} />
            ${volumes && html`<${StackVolumes} cluster=${cluster} stack=${stack} volumes=${volumes} />`}
        </div>
        ${routes.length > 0 && html`<${Week} cluster=${cluster} stack=${name} releases=${releases} />`}
        <${Section} title=${say('picture.services')}><${ServiceTable} cluster=${cluster} services=${services} /><//>
        ${charted.map((service) => html`<${Traffic} key=${service.id} cluster=${cluster} service=${service} />`)}
        <${Usage} cluster=${cluster} of=${{ kind: 'stack', id: name }} />
        <${Events} cluster=${cluster} stack=${stack} />`;
}
