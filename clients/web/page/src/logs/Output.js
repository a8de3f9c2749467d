// Renders the text of one log line.
import './words.js';
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { spansOf } from './escapes.js';

/** Returns a line's styled spans, followed by a note if the line was truncated. @param {import('./lines.js').Line} line */
export const outputOf = (line) => [
    ...spansOf(line.text).map((span) => (span.classes ? html`<span class=${span.classes}>${span.text}</span>` : span.text)),
    line.cut > 0 && html`<i class="soft"> ${say('logs.cut', { count: line.cut })}</i>`,
];
