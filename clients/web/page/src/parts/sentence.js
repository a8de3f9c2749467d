// Renders messages that come from the swarm.
import { language } from '../words.js';
import { html } from './html.js';

/** Capitalizes the first word, unless it is a name such as `shop.test` or `shop_web`. @param {string} text */
const capitalize = (text) => (/^[\w-]+[._]\w/.test(text) ? text : text[0].toUpperCase() + text.slice(1));

/** Renders an English message as a capitalized paragraph, with text between backticks as code. @param {string} text */
export const sentence = (text) =>
    html`<p class="verbatim" lang=${language.value === 'en' ? undefined : 'en'}>${capitalize(text).split('`').map((part, at) => (at % 2 ? html`<code>${part}</code>` : part))}</p>`;
