// The home page's list of templates, which define a new session's machines.
import { useRef } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt, showToast } from '../parts/toasts.js';
import { ask } from '../server.js';
import { refreshTemplates, useTemplates } from '../session/templates.js';
import { say } from '../words.js';

/** Draws a template's machines as hexagons, with managers filled. @param {{ managers: number, machines: number }} given */
function Cells({ managers, machines }) {
    return html`<svg class="cells" width=${machines * 18} height="20" viewBox=${`0 0 ${machines * 18} 20`} aria-hidden="true">
        ${Array.from({ length: machines }, (_, at) => html`<path class=${at < managers ? 'manager' : 'worker'} transform=${`translate(${at * 18} 0)`} d="M9 1.5l7 4v9l-7 4-7-4v-9z" />`)}
    </svg>`;
}

/**
 * Renders a button for each template, disabled above `most` machines. A teacher can also upload and remove templates.
 *
 * @param {{ busy: string, most: number, isTeacher: boolean, onBegin: (beginning: import('./Home.js').Beginning) => void }} given
 */
export function Templates({ busy, most, isTeacher, onBegin }) {
    const templates = useTemplates();
    const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
    /** @param {Event & { currentTarget: HTMLInputElement }} event */
    async function add({ currentTarget }) {
        const file = currentTarget.files?.[0];
        currentTarget.value = '';
        const made = file && (await attempt(async () => ask('POST', '/api/templates', await file.text())));
        if (!made) return;
        showToast(say('home.templateAdded', { name: made.name }), 'good');
        await refreshTemplates();
    }
    /** @param {string} name */
    async function remove(name) {
        if (!(await question({ title: say('home.removeTemplate', { name }), action: say('home.remove'), danger: true }))) return;
        await attempt(() => ask('DELETE', '/api/templates/' + name));
        await refreshTemplates();
    }
    return html`<section aria-labelledby="home-templates">
        <div class="home-head">
            <h2 id="home-templates">${say('home.templates')}</h2>
            ${isTeacher &&
            html`<${Button} icon="upload" small kind="quiet" label=${say('home.addTemplate')} onClick=${() => picker.current?.click()} />
                <input type="file" accept=".yaml,.yml" hidden ref=${picker} onChange=${add} />`}
        </div>
        <ul class="home-cards">
            ${templates.value.map(
                (template, at) => html`<li key=${template.name}>
                    <button type="button" class=${'card choice' + (at === 0 ? ' first' : '')} disabled=${busy || template.machines > most} onClick=${() => onBegin({ template: template.name })}>
                        ${busy === template.name ? html`<span class="spinner" />` : html`<${Cells} managers=${template.managers} machines=${template.machines} />`}
                        <strong>${template.text}</strong>
                    </button>
                    ${template.own && isTeacher && html`<${Button} icon="bin" bare small kind="quiet" label=${say('home.removeTemplate', { name: template.name })} onClick=${() => remove(template.name)} />`}
                </li>`,
            )}
        </ul>
    </section>`;
}
