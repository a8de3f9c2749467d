// Renders messages that come from the swarm.
import { useEffect, useState } from 'preact/hooks';
import { isTranslatable, translate } from '../picture/reasons.js';
import { findReason } from '../server.js';
import { language } from '../words.js';
import { html } from './html.js';

/** Capitalizes the first word, unless it is a name such as `shop.test` or `shop_web`. @param {string} text */
export const capitalize = (text) => (/^[\w-]+[._]\w/.test(text) ? text : text[0].toUpperCase() + text.slice(1));

/** Renders a capitalized paragraph, with text between backticks as code. @param {string} text @param {string} lang */
const paragraph = (text, lang) =>
    html`<p class="verbatim" lang=${lang === language.value ? undefined : lang}>${capitalize(text).split('`').map((part, at) => (at % 2 ? html`<code>${part}</code>` : part))}</p>`;

/**
 * Renders a message in the user's language, or in English if it has no kind. Renders nothing for an empty message.
 *
 * @param {string} text @param {Reason} [reason]
 */
export const explained = (text, reason) => text && (isTranslatable(reason) ? paragraph(translate(text, reason), language.value) : paragraph(text, 'en'));

/** Renders a message in English until the server has told its kind. @param {{ text: string }} properties */
function Sentence({ text }) {
    const [reason, setReason] = useState(/** @type {Reason | undefined} */ (undefined));
    const needsKind = language.value !== 'en';
    useEffect(() => void (needsKind && findReason(text).then(setReason)), [needsKind]);
    return explained(text, reason);
}

/** Renders a message that has arrived without its kind. @param {string} text */
export const sentence = (text) => html`<${Sentence} key=${text} text=${text} />`;
