// Changes a running stack without its compose file, after the user has seen the effect.
import './words.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { sentence } from '../parts/sentence.js';
import { ask, Refusal } from '../server.js';
import { Difference } from '../stacks/Review.js';
import { say } from '../words.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {{ value: string, services: string[], isLimited: boolean }} Variable */
/** @typedef {{ variables: Record<string, Variable>, secrets: Record<string, { isStored: boolean, version: string }>, maintenance: string }} Settings */
/** @typedef {{ action: string, name?: string, value?: string, services?: string[] }} Adjustment */
/**
 * @typedef {object} Confirmation
 * @property {string} title
 * @property {string} text
 * @property {string} action
 * @property {string} [unchanged] what to say if no service changes
 * @property {(adjustment: Adjustment) => unknown} [renderMore] further details, and fields of the adjustment
 * @property {(now: Settings) => string} [describeConflict] what somebody else has done to the same setting; empty for nothing
 */

/** Returns the prefix of a stack's API paths. @param {Cluster} cluster @param {string} stack */
export const stackPath = ({ scope }, stack) => `${scope}/stacks/${encodeURIComponent(stack)}`;

/**
 * Shows the effect of an adjustment, and makes it if the user confirms. If the stack changes meanwhile, shows the effect again.
 *
 * @param {Cluster} cluster
 * @param {string} stack
 * @param {Adjustment} adjustment
 * @param {Confirmation} confirmation
 * @returns {Promise<boolean>} whether it was made
 * @throws {Refusal}
 */
export async function adjust(cluster, stack, adjustment, { title, text, action, unchanged, renderMore, describeConflict }) {
    const path = stackPath(cluster, stack);
    let isOvertaken = false;
    for (;;) {
        /** @type {{ effect: { difference: string, unapplied: string[], revision: string }, differenceLines: OutputLine[], warnings: string[] }} */
        const { effect, differenceLines, warnings } = await ask('POST', path + '/adjustment/review', adjustment);
        // The revision covers each change after the review, so the settings are read after it.
        const conflict = describeConflict?.(await ask('GET', path + '/settings'));
        const details = html`${(conflict || isOvertaken) && html`<p class="notice warn anywhere" role="alert">${conflict || say('environments.overtaken', { stack })}</p>`}
            ${effect.difference ? html`<${Difference} text=${effect.difference} lines=${differenceLines} />` : unchanged && html`<p class="notice">${unchanged}</p>`}
            ${effect.unapplied.length > 0 && html`<p class="notice warn anywhere">${say('environments.unapplied', { names: effect.unapplied.join(', ') })}</p>`}
            ${warnings.map((warning) => html`<div class="notice warn anywhere">${sentence(warning)}</div>`)}
            ${renderMore?.(adjustment)}`;
        const fields = await question({ title, text, details, action: conflict ? say('environments.overwrite') : action });
        if (!fields) return false;
        adjustment = { ...adjustment, ...fields };
        try {
            await ask('POST', path + '/adjustment', { ...adjustment, revision: effect.revision });
            return true;
        } catch (refusal) {
            if (!(refusal instanceof Refusal) || refusal.status !== 409) throw refusal;
            isOvertaken = true;
        }
    }
}
