// The dashboard of one cluster, with a page for each object. `panal dashboard` serves the dashboard, and so does each playground
// session.
import '../picture/words.js';
import './words.js';
import { useSignal } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { AccountLink } from '../account/Account.js';
import { outage } from '../account/session.js';
import { Outage } from '../account/Ways.js';
import { NoRight } from '../home/NoRight.js';
import { openLive } from '../live.js';
import { Freshness, useFreshness } from '../parts/Freshness.js';
import { html } from '../parts/html.js';
import { Cell, Icon } from '../parts/Icon.js';
import { Preferences } from '../parts/theme.js';
import { attempt } from '../parts/toasts.js';
import { covers, EVERYTHING, NOTHING, rightsOf } from '../rights.js';
import { path } from '../route.js';
import { ask, isServed } from '../server.js';
import { say } from '../words.js';
import { hasProblem, indexConditions } from './conditions.js';
import { Loading, Missing } from './Page.js';
import { useProblems } from './Problems.js';
import { SECTIONS } from './sections.js';

/**
 * The context that every dashboard page receives.
 *
 * @typedef {object} Cluster
 * @property {string} scope the prefix of API paths: `/api/cluster` or `/api/sessions/KEY`
 * @property {import('../live.js').Live} live
 * @property {Picture} picture the latest cluster state
 * @property {ReturnType<typeof useProblems>} problems loaded only on the pages that show conditions
 * @property {import('./conditions.js').Conditions} conditions
 * @property {(service: ClusterService) => boolean} isTroubled
 * @property {import('../rights.js').Rights} rights
 * @property {boolean} isLimited the dashboard's key is not an administrator's
 * @property {(section: string, ...names: string[]) => string} link the address of a page: `link('services', 'web', 'logs')`
 */

/** Decodes a segment of a URL's path. A malformed segment is returned unchanged. @param {string} part */
function decodePathSegment(part) {
    try {
        return decodeURIComponent(part);
    } catch {
        return part;
    }
}

/** @param {{ live: import('../live.js').Live }} given */
const Stale = ({ live }) => html`<p class="stale-notice notice warn">${useFreshness(live).why}</p>`;

/**
 * Renders the header, the menu and the page that the URL selects, and keeps the live connection to the cluster.
 *
 * @param {{ base: string, scope: string, back?: string }} given `base`: the prefix of the pages' URLs; `back`: the session's page
 */
export function Dashboard({ base, scope, back }) {
    const live = useMemo(() => openLive(scope), [scope]);
    const about = useSignal(/** @type {{ name: string, readOnly?: boolean } | null} */ (null));
    const granted = useSignal(back ? EVERYTHING : null);
    const main = useRef(/** @type {HTMLElement | null} */ (null));
    const [key = '', name, tab] = path.value.slice(base.length).split('/').filter(Boolean).map(decodePathSegment);
    const problems = useProblems(scope, ['', 'services', 'stacks', 'volumes', 'routes'].includes(key) ? live.picture.value : null);
    useEffect(() => live.close, [live]);
    useEffect(() => {
        // The header says why, if the connection fails.
        if (live.connected.value) attempt(() => ask('GET', scope)).then((response) => (about.value = response ?? about.value));
    }, [live.connected.value]);
    // A new spec can exceed a deployer's rights, or come within them.
    const specTimes = granted.value?.admin ? '' : [...(live.picture.value?.services.values() ?? [])].filter(({ stack }) => covers(granted.value?.deploy ?? [], stack)).map(({ updatedAt }) => updatedAt).join();
    useEffect(() => {
        // A change of rights ends the event stream, so the rights are read whenever the data is live again. No action is offered
        // before the first response.
        if (!back && live.connected.value) ask('GET', scope + '/rights').then((response) => (granted.value = response), () => (granted.value ??= NOTHING));
    }, [live.connected.value, live.freshness.value.state, specTimes]);
    useEffect(() => {
        main.current?.scrollTo(0, 0);
        // On a phone the menu is wider than the screen.
        document.querySelector('.dashboard > nav [aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
    }, [key, name, about.value === null, granted.value === null]);
    if (live.refused.value) {
        return html`<main class="home"><${NoRight} title=${say('picture.noToken')} what=${say('picture.noTokenWhat')} /></main>`;
    }

    /** @type {Cluster['link']} */
    const link = (...parts) => [base, ...parts.filter(Boolean).map(encodeURIComponent)].join('/');
    const picture = live.picture.value;
    const isStale = picture !== null && picture.nodes.size > 0 && live.freshness.value.state === 'stale' && !live.ended.value;
    const rights = rightsOf((about.value && !about.value.readOnly && granted.value) || NOTHING);
    // Docker has no users, and gives the caller no name.
    const managesUsers = rights.admin && Boolean(granted.value?.user);
    const sections = SECTIONS.filter((entry) => (rights.change || !entry.needsRights) && (managesUsers || !entry.needsAdmin) && (isServed || !entry.needsSession));
    const section = sections.find((entry) => entry.key === key);
    const Shown = name ? section?.One : section?.All;
    document.title = [name, say('dashboard.section.' + (section?.key || 'overview')), 'Panal'].filter(Boolean).join(' · ');

    function content() {
        if (live.ended.value) return html`<${Missing} text=${say('dashboard.ended')} />`;
        if (!picture || !about.value || (!granted.value && !isStale)) return html`<${Loading} />`;
        if (!Shown) return html`<${Missing} text=${say('dashboard.noPage')} isLimited=${!granted.value?.admin} />`;
        const conditions = indexConditions(problems, picture.services.values());
        const isTroubled = (/** @type {ClusterService} */ service) => hasProblem(conditions('service', service.name));
        return html`<${Shown} key=${key + '/' + name} cluster=${{ scope, live, picture, problems, conditions, isTroubled, rights, link, isLimited: !granted.value?.admin }} name=${name} tab=${tab ?? ''} />`;
    }

    return html`<div class="dashboard" data-freshness=${live.freshness.value.state}>
        <header class="top">
            <a class="top-home" href=${back ?? base} aria-label=${say(back ? 'dashboard.back' : 'dashboard.section.overview')}><${Cell} /></a>
            <b class="top-name">Panal</b>
            <code class="soft clip grow">${about.value?.name}</code>
            ${!isServed && granted.value?.user && !granted.value.admin && html`<span class="mark">${granted.value.user}</span>`}
            ${about.value?.readOnly && html`<span class="mark read-only">${say('picture.readOnly')}</span>`}
            ${!live.connected.value && !picture && html`<span class="mark warn" role="status">${say('parts.unreachable')}</span>`}
            <${Freshness} live=${live} />
            <${Preferences} />
            ${isServed && html`<${AccountLink} />`}
        </header>
        <nav aria-label=${say('dashboard.pages')}>
            ${sections.map(
                (entry) => html`<a key=${entry.key} href=${link(entry.key)} aria-current=${entry === section ? 'page' : undefined}>
                    <${Icon} name=${entry.icon} />${say('dashboard.section.' + (entry.key || 'overview'))}
                </a>`,
            )}
            ${back && html`<a class="back" href=${back}><${Icon} name="terminal" />${say('dashboard.back')}</a>`}
        </nav>
        <main ref=${main} tabindex="0" class=${isStale ? 'stale' : ''}>${outage.value ? html`<${Outage} />` : isStale && key !== 'map' && html`<${Stale} live=${live} />`}${content()}</main>
    </div>`;
}
