// The recorded deployments of a stack, the newest first.
import { useSignal } from '@preact/signals';
import { Ago, number as formatNumber } from '../dashboard/formats.js';
import { Section } from '../dashboard/Page.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { translate } from '../picture/reasons.js';
import { say } from '../words.js';
import { renderImage, renderSource, returnToRelease } from './rollback.js';

/** @typedef {import('./rollback.js').Release} Release */

const CHANGES_MAX = 5;
const FIRST_RELEASES = 3;

/** @type {Record<string, string>} */
const KINDS = { succeeded: 'good', deploying: 'busy', failed: 'bad', 'rolled back': 'bad' };

/** @param {Release} release */
const renderChanges = ({ Changed, Images }) =>
    html`${Changed.slice(0, CHANGES_MAX).map((name) => html`<div>${name} ${Images[name] ? renderImage(Images[name]) : say('stacks.serviceRemoved')}</div>`)}
    ${Changed.length > CHANGES_MAX && say('stacks.moreChanges', { count: Changed.length - CHANGES_MAX })}
    ${!Changed.length && say('stacks.noChange')}`;

/** Renders a release's number, verdict, author and age. @param {{ release: Release }} props */
export const ReleaseHead = ({ release }) => html`<div class="several">
    <b>${say('stacks.release', { number: release.Number })}</b>
    <span class=${'mark ' + (KINDS[release.Verdict] ?? '')}>${say('stacks.verdict.' + release.Verdict.replace(' b', 'B'))}</span>
    <span class="soft">${release.By && release.By + ', '}<${Ago} at=${release.CreatedAt} /></span>
</div>`;

/**
 * Renders the requests until the next release. After a rollback or a failure, the previous version has served most of them.
 *
 * @param {Release} release
 * @param {import('../routes/Week.js').Period} [period]
 */
const renderRequests = (release, period) =>
    period && period.Requests > 0 && html`<div>${say(['rolled back', 'failed'].includes(release.Verdict) ? 'stacks.stackRequests' : 'stacks.releaseRequests', { requests: formatNumber(period.Requests), failed: formatNumber(period.Errors), millis: formatNumber(period.P95Millis) })}</div>`;

/**
 * Renders a stack's releases with verdict, author, commit, changed images and last week's requests. A deployer can return to each one
 * that differs from what runs.
 *
 * @param {{ cluster: import('../dashboard/Dashboard.js').Cluster, name: string, releases: Release[], periods: import('../routes/Week.js').Period[] }} props
 */
export function Releases({ cluster, name, releases, periods }) {
    const isWhole = useSignal(false);
    if (!releases.length) return null;
    const visible = isWhole.value ? releases : releases.slice(0, FIRST_RELEASES);
    /** @param {Release} release */
    function renderRelease(release) {
        const number = release.Number;
        const mayReturn = cluster.rights.changes(name, release.Differing ?? []) && release.Differing?.length !== 0;
        return html`<li key=${number}>
            <div class="grow">
                <${ReleaseHead} release=${release} />
                ${release.ReturnsTo > 0 && html`<div>${say('stacks.returnsTo', { number: release.ReturnsTo })}</div>`}
                ${renderSource(release)}
                <div class="soft"><div>${translate(release.Cause, release.CauseReason)}</div>${release.Abandoned && html`<div>${say('stacks.abandoned')}</div>`}${renderChanges(release)}</div>
                ${renderRequests(release, periods.find((period) => period.Release === number))}
            </div>
            ${mayReturn && html`<${Button} label=${say('stacks.return')} aria-label=${say('stacks.returnTo', { number })} onClick=${() => attempt(() => returnToRelease(cluster, name, number))} />`}
        </li>`;
    }
    return html`<${Section} title=${say('stacks.releases')}>
        <ul class="lines card releases">${visible.map(renderRelease)}</ul>
        ${visible.length < releases.length && html`<p><${Button} label=${say('dashboard.showMore', { count: releases.length - visible.length })} onClick=${() => (isWhole.value = true)} /></p>`}
    <//>`;
}
