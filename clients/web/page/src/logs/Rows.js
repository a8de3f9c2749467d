// The scrolling list of log lines.
import { useSignal } from '@preact/signals';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { language, say } from '../words.js';
import { outputOf } from './Output.js';

/** @typedef {import('./lines.js').Line} Line */
/** @typedef {{ name: string, hue: number }} Author */

/** The characters rendered at first, and added by each request for earlier lines. A line counts as at least 200 characters. */
const PAGE_CHARACTERS = 80_000;
const NEAR_END = 24;

const CLOCK = new Intl.DateTimeFormat('en', { hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3, hourCycle: 'h23' });

/** @param {Line} line */
const dayOf = (line) => new Date(line.time).toDateString();

/** @param {{ line: Line, author: Author | null }} given */
function Row({ line, author }) {
    return useMemo(
        () => html`<div class=${'logs-line' + (line.isError ? ' stderr' : '')}>
            <time datetime=${line.time} title=${line.time}>${CLOCK.format(Date.parse(line.time))}</time>
            ${author && html`<b style=${{ '--hue': author.hue }} title=${author.name + ' · ' + line.from.task}>${author.name}</b>`}
            <span class="logs-text" title=${line.isError ? 'stderr' : undefined}>${outputOf(line)}</span>
        </div>`,
        [line.text, line.cut, author?.name, language.value],
    );
}

/**
 * Renders log lines and follows the end of the log. The list is frozen while the user has scrolled up.
 *
 * @param {{ lines: Line[], authorOf: (line: Line) => Author | null, label: string, first: string, empty: string }} given `first`:
 *   a note shown above the first line
 */
export function Rows({ lines, authorOf, label, first, empty }) {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const held = useSignal(/** @type {Line[] | null} */ (null));
    const pages = useSignal(1);
    /** Where the page itself has scrolled to, and how far from the end the reader was before earlier lines were added. */
    const scrolled = useRef({ top: 0, fromEnd: 0 }).current;
    const all = held.value ?? lines;
    let start = all.length;
    for (let room = pages.value * PAGE_CHARACTERS; start > 0 && room > 0; ) room -= Math.max(200, all[--start].text.length);
    const visibleLines = all.slice(start);

    useLayoutEffect(() => {
        const element = place.current;
        if (!element || (held.value && !scrolled.fromEnd)) return;
        element.scrollTop = element.scrollHeight - scrolled.fromEnd;
        Object.assign(scrolled, { top: element.scrollTop, fromEnd: 0 });
    });
    function resume() {
        held.value = null;
        pages.value = 1;
    }
    /** @param {{ currentTarget: HTMLElement }} event */
    function onScroll({ currentTarget: element }) {
        if (element.scrollHeight - element.scrollTop - element.clientHeight < NEAR_END) resume();
        else if (element.scrollTop < scrolled.top) held.value ??= lines;
    }
    function showEarlier() {
        scrolled.fromEnd = (place.current?.scrollHeight ?? 0) - (place.current?.scrollTop ?? 0);
        held.value ??= lines;
        pages.value++;
    }
    const newest = held.value?.reduce((most, line) => Math.max(most, line.key), -1) ?? Infinity;
    const count = lines.filter((line) => line.key > newest).length;
    const width = Math.min(32, Math.max(0, ...visibleLines.map((line) => authorOf(line)?.name.length ?? 0)));
    const days = visibleLines.map(dayOf);
    return html`<div class="logs-rows">
        <div class="logs-scroll ansi" role="log" aria-live="off" tabindex="0" aria-label=${label} ref=${place} onScroll=${onScroll} style=${{ '--author': width + 'ch' }}>
            ${start > 0 ? html`<p class="logs-note"><${Button} small label=${say('logs.earlier')} onClick=${showEarlier} /></p>` : first && html`<p class="logs-note">${first}</p>`}
            ${visibleLines.flatMap((line, at) => [
                ...(days[at] === days[at - 1] ? [] : [html`<p class="logs-day" key=${days[at]}>${new Date(line.time).toLocaleDateString(language.value, { dateStyle: 'full' })}</p>`]),
                html`<${Row} key=${line.key} line=${line} author=${authorOf(line)} />`,
            ])}
            ${!visibleLines.length && html`<p class="logs-note">${empty}</p>`}
        </div>
        ${held.value && html`<${Button} class="logs-resume" icon="down" label=${say('logs.follow')} onClick=${resume} />`}
        ${count > 0 && html`<span class="logs-new mark accent">${say('logs.new', { count })}</span>`}
    </div>`;
}
