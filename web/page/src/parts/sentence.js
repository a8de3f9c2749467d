// Renders messages that come from the swarm.
import { language } from '../words.js';
import { html } from './html.js';

/** Renders an English message as a capitalized paragraph, with text between backticks as code. @param {string} text */
export const sentence = (text) =>
    html`<p class="verbatim" lang=${language.value === 'en' ? undefined : 'en'}>${(text[0].toUpperCase() + text.slice(1)).split('`').map((part, at) => (at % 2 ? html`<code>${part}</code>` : part))}</p>`;
