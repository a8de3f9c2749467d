// Returns a stack to one of its releases. The leader's verdict tells the result, so every browser sees it, also after a reload.
import './words.js';
import { signal } from '@preact/signals';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { sentence } from '../parts/sentence.js';
import { engineOf } from '../picture/engine.js';
import { translate } from '../picture/reasons.js';
import { navigate, path } from '../route.js';
import { ask, Refusal } from '../server.js';
import { say } from '../words.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/**
 * @typedef {{
 *   Number: number, CreatedAt: string, By: string, ReturnsTo: number, Verdict: string, Cause: string, CauseReason?: Reason, Images: Record<string, string>,
 *   Changed: string[], Differing?: string[], Replicas?: Record<string, number[]>,
 *   Open?: boolean, Symptom?: string, Abandoned?: boolean,
 *   Source?: { Commit?: string, Subject?: string, Dirty?: boolean, Message?: string },
 * }} Release
 * @typedef {{ Releases?: Release[], RollbackTarget?: number, AtRollbackTarget?: boolean }} History
 */

/** This tab's last rollback, with the daemon's warnings. `history` is the path of the stack's releases. */
export const lastRollback = signal({ history: '', returnsTo: 0, warnings: /** @type {string[]} */ ([]) });

/** Returns the API path of a stack's releases. @param {Cluster} cluster @param {string} stack */
export const historyPath = ({ scope }, stack) => `${scope}/releases/${encodeURIComponent(stack)}`;

/** Renders an image's name with a short digest. @param {string} image */
export const renderImage = (image) => html`<code title=${image}>${image.replace(/@sha256:(\w{8})\w+/, '@$1')}</code>`;

/** Renders a release's message and commit. @param {Release} release */
export const renderSource = ({ Source }) =>
    html`${Source?.Message && html`<div>${Source.Message}</div>`}
    ${Source?.Commit && html`<div><code title=${Source.Commit}>${Source.Commit.slice(0, 7)}</code> ${Source.Subject}</div>`}
    ${Source?.Dirty && html`<div class="soft">${say('stacks.dirty')}</div>`}`;

/** Renders what a return to a release does to each service. @param {Cluster} cluster @param {string} stack @param {Release} release */
function renderChanges({ picture }, stack, { Images, Differing, Replicas = {} }) {
    const running = [...picture.services.values()].filter((service) => service.stack === stack).map((service) => service.name);
    const names = Differing ?? [];
    const effectOn = (/** @type {string} */ name) => (!Images[name] ? 'stacks.willRemove' : running.includes(name) ? 'stacks.willUpdate' : 'stacks.willCreate');
    const renderCounts = (/** @type {string} */ name) => Object.hasOwn(Replicas, name) && html`, <b>${say('stacks.willScale', { from: Replicas[name][0], to: Replicas[name][1] })}</b>`;
    return html`<ul class="consequences card">
        ${names.map((name) => html`<li key=${name}><span><b>${name}</b> ${say(effectOn(name))}${renderCounts(name)}</span>${Images[name] && renderImage(Images[name])}</li>`)}
        ${!names.length && html`<li>${say('stacks.noChange')}</li>`}
    </ul>`;
}

/**
 * Shows what a return to a release would change, starts it if the user confirms, and leads to the top of the stack's page.
 *
 * @param {Cluster} cluster
 * @param {string} stack
 * @param {number} [number] the release; by default the one that `panal stack rollback` chooses
 * @throws {Refusal}
 */
export async function returnToRelease(cluster, stack, number) {
    /** @type {History} */
    const history = await ask('GET', historyPath(cluster, stack));
    const release = history.Releases?.find((candidate) => candidate.Number === (number ?? history.RollbackTarget));
    if (!release) throw new Refusal(404, say('stacks.releaseGone'));
    const isDoubtful = release.Verdict !== 'succeeded' || release.Abandoned;
    /** @type {{ Objections?: { Cause: string }[] }} */
    const check = await ask('POST', `${engineOf(cluster.scope)}/panal/mounts/check?stack=${encodeURIComponent(stack)}&rollback=1&release=${release.Number}`, {})
        // The rollback itself reports what is wrong, and a manager of 0.4.0 has no such check.
        .catch(() => ({}));
    const details = html`${release.Source && html`<div>${renderSource(release)}</div>`}
        ${isDoubtful && html`<p class="notice warn">${say('stacks.doubtful')} ${translate(release.Cause, release.CauseReason)}</p>`}
        ${check.Objections?.map(({ Cause }) => html`<div class="notice warn">${sentence(Cause)}</div>`)}
        ${renderChanges(cluster, stack, release)}
        <p class="soft">${say('stacks.returnWhat')}</p>`;
    if (!(await question({ title: say('stacks.returnAsk', { name: stack, number: release.Number }), details, action: say('stacks.return') }))) return;
    const response = await ask('POST', `${engineOf(cluster.scope)}/panal/stacks/${encodeURIComponent(stack)}/rollback?release=${release.Number}`, {});
    lastRollback.value = { history: historyPath(cluster, stack), returnsTo: release.Number, warnings: response.Warnings };
    if (path.value === cluster.link('stacks', stack)) document.querySelector('main')?.scrollTo(0, 0);
    else await navigate(cluster.link('stacks', stack));
}
