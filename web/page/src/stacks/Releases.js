// The recorded deployments of a stack, the newest first.
import { useAnswer } from '../dashboard/answers.js';
import { Ago } from '../dashboard/formats.js';
import { Section } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { html } from '../parts/html.js';
import { say } from '../words.js';

/** @typedef {{ Number: number, CreatedAt: string, By: string, ReturnsTo: number, Verdict: string, Cause: string, Images: Record<string, string>, Changed: string[], Abandoned?: boolean, Source?: { Commit?: string, Subject?: string, Dirty?: boolean, Message?: string } }} Release */

const CHANGES = 5;

/** @type {Record<string, string>} */
const KINDS = { succeeded: 'good', deploying: 'busy', failed: 'bad', 'rolled back': 'bad' };

/** @param {Release} release */
const verdict = ({ Verdict, Cause, Abandoned }) =>
    html`<span class=${'mark ' + (KINDS[Verdict] ?? '')}>${say('stacks.verdict.' + Verdict.replace(' b', 'B'))}</span>${Cause && html`<div class="release-line soft">${Cause}</div>`}${Abandoned && html`<div class="soft">${say('stacks.abandoned')}</div>`}`;

/** @param {Release} release */
function changes({ Changed, Images, ReturnsTo, Source }) {
    /** @param {string} name */
    const image = (name) => (Images[name] ? html`<code title=${Images[name]}>${Images[name].replace(/@sha256:(\w{8})\w+/, '@$1')}</code>` : say('stacks.serviceRemoved'));
    return html`${ReturnsTo > 0 && html`<div>${say('stacks.returnsTo', { number: ReturnsTo })}</div>`}
        ${Source?.Message && html`<div class="release-line">${Source.Message}</div>`}
        ${Source?.Commit && html`<div class="release-line"><code title=${Source.Commit}>${Source.Commit.slice(0, 7)}</code> ${Source.Subject}</div>`}
        ${Source?.Dirty && html`<div class="soft">${say('stacks.dirty')}</div>`}
        ${Changed.slice(0, CHANGES).map((name) => html`<div class="release-line">${name} ${image(name)}</div>`)}
        ${Changed.length > CHANGES && html`<div class="soft">${say('stacks.moreChanges', { count: Changed.length - CHANGES })}</div>`}
        ${!Changed.length && html`<span class="soft">${say('stacks.noChange')}</span>`}`;
}

/**
 * Polls and renders a stack's releases, with outcome, changed images, author and time.
 *
 * @param {{ scope: string, name: string }} given
 */
export function Releases({ scope, name }) {
    const rows = useAnswer(`${scope}/releases/${encodeURIComponent(name)}`, [], 2000).value?.Releases;
    if (!rows) return null;
    /** @type {import('../dashboard/Table.js').Column<Release>[]} */
    const columns = [
        { label: say('stacks.release'), cell: (release) => release.Number },
        { label: say('stacks.verdict'), words: (release) => release.Cause, cell: verdict },
        { label: say('stacks.changes'), words: (release) => release.Changed.map((service) => `${service} ${release.Images[service] ?? ''}`).concat(Object.values(release.Source ?? {}).map(String)).join(' '), cell: changes },
        { label: say('stacks.by'), isMinor: true, words: (release) => release.By, cell: (release) => release.By },
        { label: say('stacks.when'), isNumber: true, isMinor: true, cell: (release) => html`<${Ago} at=${release.CreatedAt} />` },
    ];
    const title = say('stacks.releases');
    return html`<${Section} title=${title}><${Table} label=${title} rows=${rows} columns=${columns} keyOf=${(/** @type {Release} */ release) => String(release.Number)} empty="" /><//>`;
}
