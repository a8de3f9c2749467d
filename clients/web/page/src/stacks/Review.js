// The preview of a deployment of the edited compose file.
import { html } from '../parts/html.js';
import { withCode } from '../parts/refusals.js';
import { translateLines } from '../picture/reasons.js';
import { say } from '../words.js';

/**
 * @typedef {{ line: number, text: string, lines: OutputLine[] }} Note
 * @typedef {{ problems: Note[], warnings: Note[], difference: string, differenceLines: OutputLine[], kept: string[], revision: string, leftData: string[] }} Reviewed
 */

const SIGNS = /** @type {Record<string, string>} */ ({ '+': 'added', '-': 'removed', '~': 'changed' });

/** @param {{ notes: Note[], kind: string, title: string }} given */
function Notes({ notes, kind, title }) {
    if (!notes.length) return null;
    return html`<div class=${'notes notice ' + kind} role="alert">
        <b>${title}</b>
        <ul>${notes.map(({ line, text, lines }) => html`<li>${line > 0 && html`<b>${say('stacks.line', { line })}</b> `}<span>${withCode(translateLines(text, lines))}</span></li>`)}</ul>
    </div>`;
}

/** Renders changes as `panal stack diff` prints them. @param {{ text: string, lines: OutputLine[] }} props */
export const Difference = ({ text, lines }) => html`<div class="difference output" role="group" aria-label=${say('stacks.difference')}>
    ${translateLines(text, lines).split('\n').filter(Boolean).map((line) => html`<code class=${line.startsWith(' ') ? 'detail ' + (SIGNS[line.charAt(4)] ?? '') : 'subject'}>${line.trimStart()}</code>`)}
</div>`;

/**
 * Renders a review's errors, the diff against the running stack, the objects that are kept, and the warnings.
 *
 * @param {{ review: Reviewed }} given
 */
export function Review({ review: { problems, warnings, difference, differenceLines, kept } }) {
    return html`<${Notes} notes=${problems} kind="bad" title=${say('stacks.problems')} />
        ${difference && html`<${Difference} text=${difference} lines=${differenceLines} />`}
        ${!difference && !problems.length && html`<p class="notice unchanged">${say('stacks.same')}</p>`}
        ${kept.length > 0 && html`<p class="notice">${say('stacks.kept', { names: kept.map((entry) => entry.replace(/^\w+ /, '')).join(', ') })}</p>`}
        <${Notes} notes=${warnings} kind="warn" title=${say('stacks.warnings')} />`;
}
