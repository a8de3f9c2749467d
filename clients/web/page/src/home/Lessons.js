// The home page's list of lessons.
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { localize, say } from '../words.js';

/**
 * Renders a button for each lesson, which starts a new session.
 *
 * @param {{ busy: string, onBegin: (beginning: import('./Home.js').Beginning) => void }} given
 */
export function Lessons({ busy, onBegin }) {
    const lessons = useSignal(/** @type {LessonSummary[]} */ ([]));
    useEffect(() => {
        attempt(() => ask('GET', '/api/lessons')).then((all) => (lessons.value = all ?? []));
    }, []);
    if (!lessons.value.length) return null;
    return html`<section aria-labelledby="home-lessons">
        <div class="home-head"><h2 id="home-lessons">${say('home.lessons')}</h2></div>
        <ul class="home-cards wide">
            ${lessons.value.map(
                (lesson) => html`<li key=${lesson.name}>
                    <button type="button" class="card choice" disabled=${busy} onClick=${() => onBegin({ lesson: lesson.name })}>
                        <span class="row">
                            ${busy === lesson.name ? html`<span class="spinner" />` : html`<${Icon} name="book" />`}
                            <strong class="grow">${localize(lesson.title)}</strong>
                            <span class="soft">${say('home.steps', { steps: lesson.steps })}</span>
                        </span>
                        <span class="soft">${localize(lesson.description)}</span>
                    </button>
                </li>`,
            )}
        </ul>
    </section>`;
}
