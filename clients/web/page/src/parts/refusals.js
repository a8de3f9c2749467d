// Puts the swarm's refusals into the reader's language, and names the page's controls in place of commands.
import './words.js';
import { isTranslatable, reasonOf } from '../picture/reasons.js';
import { Refusal, withoutKeys } from '../server.js';
import { language, say } from '../words.js';
import { html } from './html.js';
import { capitalize } from './sentence.js';

/** Makes the page's sentence for a refusal or a warning. In English, unknown parts need no quotation marks. @param {Reason} [reason] */
export const describeReason = (reason) => withoutKeys(language.value === 'en' ? reasonOf(reason, (text) => text) : capitalize(reasonOf(reason)));

/** Says why an action has failed. An error that is no refusal has a text of the page. @param {unknown} failure */
export function describeFailure(failure) {
    const { message } = /** @type {Error} */ (failure);
    // That is how `fetch` reports a network failure.
    if (failure instanceof TypeError && /fetch|network|load failed/i.test(message)) return say('parts.unreachable');
    if (!(failure instanceof Refusal)) return message;
    if (failure.status === 0) return say('parts.unreachable');
    if (isTranslatable(failure.reason)) return describeReason(failure.reason);
    return failure.isJson ? say('parts.refused', { reason: message }) : message;
}

/** Renders a text, with the parts between backticks as code. @param {string} text */
export const withCode = (text) => text.split('`').map((part, at) => (at % 2 ? html`<code>${part}</code>` : part));
