// The placeholder of a session's main area while no pane is open.
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { useTemplates } from './templates.js';

/** Renders the templates for a session without machines, and otherwise a hint. @param {{ session: Session }} given */
export function Empty({ session }) {
    const templates = useTemplates();
    if (session.machines.length || session.state === 'making') {
        return html`<div class="waiting soft">${say(session.state === 'making' ? 'session.making' : 'pane.choose')}</div>`;
    }
    /** @param {string} template */
    const form = (template) => attempt(() => ask('POST', `/api/sessions/${session.key}/setup`, { template }));
    return html`<div class="waiting">
        <h2>${say('session.empty')}</h2>
        <p class="soft">${say('session.emptyWhat')}</p>
        <div class="waiting-choices">
            ${templates.value.map((template) => html`<button type="button" class="button" disabled=${template.machines > session.limit} onClick=${() => form(template.name)}>${template.text}</button>`)}
        </div>
    </div>`;
}
