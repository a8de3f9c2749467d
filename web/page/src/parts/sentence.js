// A sentence that the swarm has written.
import { language } from '../words.js';
import { html } from './html.js';

/** The swarm speaks English, and puts commands between backticks. @param {string} text */
export const sentence = (text) =>
    html`<p class="verbatim" lang=${language.value === 'en' ? undefined : 'en'}>${(text[0].toUpperCase() + text.slice(1)).split('`').map((part, at) => (at % 2 ? html`<code>${part}</code>` : part))}</p>`;
