// The lesson picker inside a session.
import { useEffect, useState } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { localize, say } from '../words.js';

/**
 * Renders a button for each lesson. An invalid lesson is disabled and shows its error.
 *
 * @param {{ onChoose: (lesson: LessonSummary) => void, onCancel?: () => void }} given `onCancel`: returns to the current lesson
 */
export function Choice({ onChoose, onCancel }) {
    const [lessons, setLessons] = useState(/** @type {LessonSummary[]} */ ([]));
    useEffect(() => {
        attempt(async () => setLessons(await ask('GET', '/api/lessons')));
    }, []);
    return html`<section class="lesson lesson-choice" aria-label=${say('lesson.choose')}>
        <div class="row">
            <h2 class="grow">${say('lesson.choose')}</h2>
            ${onCancel && html`<${Button} small label=${say('parts.cancel')} onClick=${onCancel} />`}
        </div>
        <ul>
            ${lessons.map(
                (lesson) => html`<li key=${lesson.name}>
                    <button type="button" class="card" disabled=${Boolean(lesson.problem)} onClick=${() => onChoose(lesson)}>
                        <strong>${localize(lesson.title)}</strong>
                        <span>${lesson.problem ? say('lesson.broken', { problem: lesson.problem }) : localize(lesson.description)}</span>
                        ${!lesson.problem && html`<small>${say('lesson.steps', { steps: lesson.steps })}</small>`}
                    </button>
                </li>`,
            )}
        </ul>
    </section>`;
}
