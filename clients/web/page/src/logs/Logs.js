// The log viewer for a task, service or stack, across all nodes.
import './words.js';
import { useSignal } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { showToast } from '../parts/toasts.js';
import { say } from '../words.js';
import { download } from './download.js';
import { plain } from './escapes.js';
import { byTime } from './lines.js';
import { Range } from './Range.js';
import { FIRST_LINES, follow, MOST_LINES } from './reading.js';
import { Rows } from './Rows.js';

/** @typedef {import('./lines.js').Line} Line */
/** @typedef {{ kind: 'service' | 'task' | 'stack', id: string, name: string }} Subject */

/** The hues of task names, in degrees. Red is left out. */
const HUES = [250, 150, 310, 75, 200, 280, 120, 175, 225, 95];
const DRAW_MS = 150;
/** The pause in typing after which a range is read again for the filter. */
const SEARCH_DELAY_MS = 400;

/** @param {{ since?: number, until?: number }} range */
const isInverted = ({ since = 0, until = Infinity }) => since > until;

/** @param {Picture} picture @param {Subject} of */
function sourcesOf(picture, of) {
    if (of.kind !== 'stack') return `${of.kind}=${encodeURIComponent(of.id)}`;
    return [...picture.services.values()].filter((service) => service.stack === of.name).map((service) => 'service=' + service.id).sort().join('&');
}

/**
 * Returns a function that gives each task a name and a colour. Both are cached, so they outlast the task's removal.
 *
 * @param {{ current: Picture }} picture
 */
function openAuthors(picture) {
    /** @type {Map<string, import('./Rows.js').Author & { isKnown: boolean }>} */
    const authors = new Map();
    return (/** @type {import('./lines.js').Origin} */ from) => {
        const before = authors.get(from.task);
        const task = picture.current.tasks.get(from.task);
        if (before && (before.isKnown || !task)) return before;
        const service = picture.current.services.get(from.service)?.name ?? from.service.slice(0, 12);
        const node = picture.current.nodes.get(from.node)?.name ?? from.node.slice(0, 12);
        const author = { name: `${service}.${task?.slot || from.task.slice(0, 5)}@${node}`, hue: before?.hue ?? HUES[authors.size % HUES.length], isKnown: Boolean(task) };
        authors.set(from.task, author);
        return author;
    };
}

/**
 * Follows the requested logs, and returns the newest lines in time order, with the connection's status.
 *
 * @param {import('./reading.js').Wanted} wanted
 * @param {string} subject
 * @param {(line: Line) => boolean} isKept the filter, which applies before the limit of lines
 */
function useLines(wanted, subject, isKept) {
    const read = useSignal({ lines: /** @type {Line[]} */ ([]), hasDropped: false });
    const standing = useSignal(/** @type {import('./reading.js').Standing} */ ({ state: 'loading', why: '', missing: [] }));
    const newest = useRef({ wanted, reconnect() {} }).current;
    newest.wanted = wanted;
    // Reconnect when a stack gains or loses services.
    useEffect(() => newest.reconnect(), [wanted.sources]);
    useEffect(() => {
        const stop = new AbortController();
        /** @type {Line[]} */
        let lines = [];
        let hasDropped = false;
        /** @type {ReturnType<typeof setTimeout> | undefined} */
        let drawing;
        function settle() {
            lines = lines.filter(isKept);
            hasDropped ||= lines.length > MOST_LINES;
            lines = lines.sort(byTime).slice(-MOST_LINES);
        }
        function draw() {
            drawing = undefined;
            settle();
            if (!stop.signal.aborted) read.value = { lines: [...lines], hasDropped };
        }
        /** @param {Line | null} line */
        function add(line) {
            if (line && lines.push(line) > 2 * MOST_LINES) settle();
            drawing ??= setTimeout(draw, DRAW_MS);
        }
        draw();
        if (isInverted(wanted)) return void (standing.value = { state: 'whole', why: '', missing: [] });
        standing.value = { state: 'loading', why: '', missing: [] };
        newest.reconnect = follow(() => newest.wanted, { line: add, standing: (next) => void (stop.signal.aborted || (standing.value = next)) }, stop.signal).reconnect;
        return () => stop.abort();
    }, [wanted.scope, subject, wanted.since, wanted.until, wanted.search]);
    return { ...read.value, ...standing.value };
}

/**
 * Renders the log viewer with filter, time range and download. The viewer fills its parent's height.
 *
 * @param {{ scope: string, picture: Picture, of: Subject }} given
 */
export function Logs({ scope, picture, of }) {
    const span = useSignal(/** @type {import('./Range.js').Span} */ ({ choice: 'latest' }));
    const filter = useSignal('');
    const isSaving = useSignal(false);
    const seen = useRef(picture);
    seen.current = picture;
    const authorOf = useMemo(() => openAuthors(seen), []);
    const leaving = useMemo(() => new AbortController(), []);
    useEffect(() => () => leaving.abort(), []);
    const { since, until } = span.value;
    const words = filter.value.trim().toLowerCase();
    const settledWords = useSignal('');
    useEffect(() => {
        const timer = setTimeout(() => (settledWords.value = words), SEARCH_DELAY_MS);
        return () => clearTimeout(timer);
    }, [words]);
    // A range may have more lines than the page keeps, so the filter applies while it is read.
    const search = span.value.choice === 'latest' ? '' : settledWords.value;
    const desired = { scope, sources: sourcesOf(picture, of), since, until, search };
    const { lines, hasDropped, state, why, missing } = useLines(desired, of.kind + of.id + of.name, (line) => hasWords(line, search));

    /**
     * Returns the label of a line's task, without the prefix of the viewed stack, or null when only one task is viewed.
     *
     * @param {Line} line
     */
    function shownAuthor(line) {
        const { name, hue } = authorOf(line.from);
        return of.kind === 'task' ? null : { name: of.kind === 'stack' && name.startsWith(of.name + '_') ? name.slice(of.name.length + 1) : name, hue };
    }
    /** Returns whether a line has all the words, in any order. @param {Line} line @param {string} all */
    function hasWords(line, all) {
        const text = all && `${shownAuthor(line)?.name ?? ''} ${line.isError ? 'stderr ' : ''}${plain(line.text)}`.toLowerCase();
        return all.split(/\s+/).every((word) => text.includes(word));
    }
    const found = useMemo(() => (words ? lines.filter((line) => hasWords(line, words)) : lines), [lines, words]);
    /** Rewrites the engine's "node is not available" errors with node names in place of ids. @param {string} reason */
    function explainGap(reason) {
        const nodes = [...reason.matchAll(/node (\w+) is not available/g)].map(([, id]) => picture.nodes.get(id)?.name ?? id);
        return nodes.length ? say('logs.nodeAway', { node: nodes.join(', ') }) : reason;
    }
    async function save() {
        isSaving.value = true;
        const gap = await download(desired, of.name, { whose: (from) => authorOf(from).name, explainGap }, leaving.signal).finally(() => (isSaving.value = false));
        if (gap) showToast(say('logs.incomplete', { why: gap }), 'bad');
    }
    const mayLack = span.value.choice === 'latest' && lines.length >= FIRST_LINES;
    const first = hasDropped || lines.length === MOST_LINES ? say('logs.newestOnly', { count: MOST_LINES }) : mayLack ? say('logs.tailOnly', { count: FIRST_LINES }) : '';
    function explainEmpty() {
        if (isInverted(desired)) return say('logs.inverted');
        if (state === 'loading' || (search && search !== words)) return say('parts.loading');
        return lines.length || search ? say('logs.noMatch', { words: filter.value }) : say(state === 'whole' ? 'logs.empty' : 'logs.notYet');
    }
    return html`<div class="logs">
        <div class="logs-tools">
            <input class="input" type="search" placeholder=${say('logs.filter')} aria-label=${say('logs.filter')} value=${filter.value} onInput=${(/** @type {any} */ event) => (filter.value = event.currentTarget.value)} />
            <${Range} span=${span} />
            <span class="grow soft">${words && say(search ? 'logs.found' : 'logs.someOf', { some: found.length, all: lines.length })}</span>
            ${state === 'live' && !missing.length && html`<span class="mark good">${say('logs.live')}</span>`}
            <${Button} icon="download" label=${say('logs.download')} tip=${say('logs.downloadTip')} disabled=${isInverted(desired)} busy=${isSaving.value} onClick=${save} />
        </div>
        ${state === 'broken' && html`<p class="notice warn" role="status">${say('logs.broken')} ${why}</p>`}
        ${missing.length > 0 && html`<p class="notice warn" role="status">${say('logs.missing', { why: missing.map(explainGap).join('; ') })}</p>`}
        <${Rows} key=${[words, search, since, until].join()} lines=${found} authorOf=${shownAuthor} label=${say('logs.of', { name: of.name })} first=${first} empty=${explainEmpty()} />
    </div>`;
}
