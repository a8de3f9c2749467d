// The live cluster map, shown beside a session's terminals and as a page of the dashboard.
import './words.js';
import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { capitalize } from '../parts/sentence.js';
import { withoutRpcCodes } from '../server.js';
import { say } from '../words.js';
import { Details } from './Details.js';
import { LogsDialog } from './LogsDialog.js';
import { Machines } from './Machines.js';
import { Networks } from './Networks.js';
import { reasonOf } from './reasons.js';
import { Services } from './Services.js';
import { TableView } from './TableView.js';
import { TaskShell } from './TaskShell.js';
import { TimeLine } from './TimeLine.js';
import { Troubles } from './Troubles.js';
import { drawing, openView } from './view.js';

/** The number of services above which the map shows a search field. */
const FEW_SERVICES = 12;

/**
 * Counts all managers, the reachable managers (`there`), and how many more may fail without a loss of quorum (`spare`).
 *
 * @param {Picture} picture
 */
export function quorumOf(picture) {
    const managers = [...picture.nodes.values()].filter((node) => node.role === 'manager');
    const there = managers.filter((node) => node.state === 'ready' && node.reachability !== 'unreachable').length;
    return { managers: managers.length, there, spare: there - (Math.floor(managers.length / 2) + 1) };
}

/** @param {Picture} picture @param {Session | null} session */
function whyEmpty(picture, session) {
    if (session?.state === 'making') return say('session.making');
    const hasNoSwarm = session?.machines.every((machine) => !machine.role);
    return hasNoSwarm || !picture.message ? say('picture.none') : say('picture.noManager', { reason: reasonOf(picture.messageReason) });
}

/**
 * Renders the badge with the number of reachable managers.
 *
 * @param {{ picture: Picture, isSure: boolean }} given `isSure`: whether the data is live, because stale data must not promise a
 *   quorum
 */
function Quorum({ picture, isSure }) {
    const { managers, there, spare } = quorumOf(picture);
    if (!managers) return null;
    const kind = spare < 0 ? 'bad' : there < managers || (spare === 0 && managers > 1) ? 'warn' : isSure ? 'good' : '';
    const text = spare < 0 ? say('picture.noQuorum') : spare === 0 ? say('picture.lastQuorum') : say(spare === 1 ? 'picture.quorumOne' : 'picture.quorum', { spare });
    return html`<span class=${'mark ' + kind} title=${text}>${say('picture.managers', { there, managers })}<span class="unseen">. ${text}</span></span>`;
}

/**
 * Renders the map: toolbar, list of services, selected view, details and timeline.
 *
 * @param {{ scope: string, live: import('../live.js').Live, rights: import('../rights.js').Rights, link: (section: string, name: string) => string, decisions?: import('./decisions.js').Decision[] }} given
 */
export function Picture({ scope, live, rights, link, decisions = [] }) {
    const view = useMemo(() => openView(live), [live]);
    const opened = useSignal(/** @type {import('./Details.js').Opened | null} */ (null));
    const picture = view.picture.value;
    if (!picture) return html`<div class="picture picture-empty soft"><span class="spinner" /> ${say('parts.loading')}</div>`;
    // While the past is shown, the timeline stays even without a swarm, so that the user can return to the present.
    if (!picture.nodes.size && view.time.value === null) return html`<div class="picture picture-empty soft"><p>${whyEmpty(picture, live.session.value)}</p></div>`;

    const drawings = /** @type {const} */ ([['machines', 'grid'], ['networks', 'share'], ['table', 'list']]);
    const { kind, of } = opened.value ?? {};
    // A historical state is not marked as stale.
    const freshness = view.time.value !== null && picture.reachable ? 'live' : live.freshness.value.state;
    const close = () => (opened.value = null);
    return html`<div class=${'picture ' + (picture.reachable ? '' : 'lost')} data-freshness=${freshness}>
        <div class="picture-tools row">
            <div class="row" role="group" aria-label=${say('picture.drawings')}>
                ${drawings.map(([key, icon]) => html`<${Button} small kind="quiet" icon=${icon} bare pressed=${drawing.value === key} label=${say('picture.' + key)} onClick=${() => (drawing.value = key)} />`)}
            </div>
            <${Quorum} picture=${picture} isSure=${freshness === 'live'} />
            <span class="grow" />
            ${(picture.services.size > FEW_SERVICES || view.search.value) &&
            html`<input class="input picture-find" type="search" aria-label=${say('picture.find')} placeholder=${say('picture.find')} value=${view.search.value}
                onInput=${(/** @type {any} */ event) => (view.search.value = event.currentTarget.value)} />`}
            ${rights.change && html`<a class="button small" href=${link('stacks', '+')}><${Icon} name="upload" />${say('picture.deploy')}</a>`}
        </div>
        ${!picture.reachable && html`<p class="picture-lost mark bad" role="alert">${say('picture.lost')} ${picture.message && capitalize(withoutRpcCodes(reasonOf(picture.messageReason)))}</p>`}
        <div class="picture-body">
            <${Services} view=${view} />
            <div class="picture-drawing">
                <${Troubles} view=${view} />
                ${drawing.value === 'machines' && picture.nodes.size > 0 && html`<${Machines} view=${view} />`}
                ${drawing.value === 'networks' && html`<${Networks} view=${view} />`}
                ${drawing.value === 'table' && html`<${TableView} view=${view} />`}
            </div>
            <${Details} scope=${scope} view=${view} rights=${rights} link=${link} onOpen=${(/** @type {any} */ what) => (opened.value = what)} />
        </div>
        <${TimeLine} decisions=${decisions} live=${live} view=${view} />
        ${kind === 'logs' && html`<${LogsDialog} scope=${scope} picture=${picture} of=${of} onClose=${close} />`}
        ${kind === 'shell' && html`<${TaskShell} scope=${scope} of=${of} onClose=${close} />`}
    </div>`;
}
