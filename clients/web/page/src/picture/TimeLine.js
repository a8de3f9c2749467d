// The map's timeline, which rewinds and replays the last minutes.
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { useFreshness } from '../parts/Freshness.js';
import { html } from '../parts/html.js';
import { language, say } from '../words.js';
import { toEvent } from './decisions.js';
import { eventText } from './reasons.js';

const SPEED = 8;
const FRAME_MS = 100;
const SHORTEST_MS = 60_000;

/** Formats a time of day with seconds, on a 24-hour clock. @param {number | string} time */
export const clock = (time) => new Date(time).toLocaleTimeString(language.value, { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });

/**
 * Returns the latest event at or before a time.
 *
 * @param {ClusterEvent[]} events
 * @param {number} time
 */
const eventAt = (events, time) => events.findLast((event) => Date.parse(event.at) <= time);

/**
 * Renders the time slider with a mark for each event and decision, and the buttons to replay and to return to the present.
 *
 * @param {{ decisions: import('./decisions.js').Decision[], live: import('../live.js').Live, view: import('./view.js').View }} given
 */
export function TimeLine({ decisions, live, view }) {
    const now = useSignal(Date.now());
    const isPlaying = useSignal(false);
    const fresh = useFreshness(live);
    const pictures = live.history.value;

    // The server's clock may be ahead of the browser's, so the server's latest timestamp also extends the timeline.
    const newest = Math.max(Date.parse(pictures.at(-1)?.at ?? '') || 0, Date.parse(live.events.value.at(-1)?.at ?? '') || 0, now.value);
    const oldest = Math.min(Date.parse(pictures[0]?.at ?? '') || newest, newest - SHORTEST_MS);
    const time = view.time.value;
    const recentDecisions = decisions.filter((decision) => Date.parse(decision.Time) >= oldest).map(toEvent);
    const events = [...live.events.value, ...recentDecisions].sort((one, other) => Date.parse(one.at) - Date.parse(other.at));

    useEffect(() => {
        const tick = setInterval(() => (now.value = Date.now()), 1000);
        return () => clearInterval(tick);
    }, []);
    useEffect(() => {
        if (!isPlaying.value) return;
        const tick = setInterval(() => {
            const next = (view.time.value ?? Date.now()) + FRAME_MS * SPEED;
            view.time.value = next < Date.now() ? next : null;
            isPlaying.value = view.time.value !== null;
        }, FRAME_MS);
        return () => clearInterval(tick);
    }, [isPlaying.value]);

    function play() {
        if (view.time.value === null) view.time.value = Date.parse(pictures[0]?.at ?? '') || oldest;
        isPlaying.value = !isPlaying.value;
    }
    function follow() {
        view.time.value = null;
        isPlaying.value = false;
    }
    /** @param {Event & { currentTarget: HTMLInputElement }} event */
    function go(event) {
        const to = Number(event.currentTarget.value);
        isPlaying.value = false;
        view.time.value = newest - to < 1000 ? null : to;
    }
    const currentEvent = eventAt(events, time ?? newest);
    const place = (/** @type {string} */ at) => (100 * (Date.parse(at) - oldest)) / (newest - oldest);
    return html`<section class="time-line" aria-label=${say('picture.timeLine')}>
        <${Button} icon=${isPlaying.value ? 'pause' : 'play'} bare small kind="quiet" label=${say(isPlaying.value ? 'picture.pause' : 'picture.play')} onClick=${play} />
        <div class="time-track">
            ${events.map((event) => html`<i key=${event.at + event.subject + event.text.en} class=${event.kind} title=${eventText(event)} style=${`left: ${Math.min(100, Math.max(0, place(event.at)))}%`} />`)}
            <input
                type="range"
                min=${oldest}
                max=${newest}
                step="500"
                value=${time ?? newest}
                aria-label=${say('picture.time')}
                aria-valuetext=${time === null ? fresh.text : clock(time)}
                onInput=${go}
            />
        </div>
        <button type="button" class=${'time-now mark ' + (time === null ? fresh.kind : 'accent')} title=${time === null ? fresh.why : say('picture.follow')} aria-pressed=${String(time === null)} onClick=${follow}>
            ${time === null ? fresh.text : clock(time) + ' → ' + say('picture.live')}
        </button>
        <p class="time-said soft clip" title=${currentEvent && eventText(currentEvent)}>${currentEvent && html`<time>${clock(currentEvent.at)}</time> ${eventText(currentEvent)}`}</p>
    </section>`;
}
