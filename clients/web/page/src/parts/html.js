// Markup in a template string: html`<p class="note">${text}</p>`.
import { h } from 'preact';
import htm from 'htm';

export const html = htm.bind(h);
