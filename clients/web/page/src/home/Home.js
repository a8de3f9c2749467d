// The playground's home page, which starts new sessions and lists existing sessions.
import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Cell, Icon } from '../parts/Icon.js';
import { Preferences } from '../parts/theme.js';
import { quote } from '../picture/reasons.js';
import { navigate } from '../route.js';
import { area } from '../session/layout.js';
import { say } from '../words.js';
import { Lessons } from './Lessons.js';
import { createSession, studentName, useMe } from './me.js';
import { NoRight } from './NoRight.js';
import { Sessions } from './Sessions.js';
import { Templates } from './Templates.js';

/** The template or lesson from which a session is created. @typedef {{ template?: string, lesson?: string }} Beginning */

/** Renders the templates, lessons and sessions, or the token form for a user without access. */
export function Home() {
    const me = useMe();
    const nameField = useRef(/** @type {HTMLInputElement | null} */ (null));
    /** The name of the template or lesson whose session is being created. */
    const busy = useSignal('');
    const full = useSignal('');
    useEffect(() => {
        document.title = 'Panal';
    }, []);

    /** @param {Beginning} beginning */
    async function begin(beginning) {
        if (nameField.current?.reportValidity() === false) return;
        busy.value = beginning.template ?? beginning.lesson ?? 'empty';
        full.value = '';
        const session = await createSession('/api/sessions', beginning, (message) => (full.value = message));
        busy.value = '';
        if (!session) return;
        area.value = beginning.lesson ? 'lesson' : 'panes';
        navigate('/s/' + session.key);
    }

    const { role, machines, hours, version } = me.value ?? {};
    return html`<header class="home-top">
            <${Cell} /><strong>Panal</strong>
            <span class="grow" />
            ${role === 'teacher' && html`<a class="button quiet" href="/class"><${Icon} name="people" />${say('home.class')}</a>`}
            <${Preferences} />
        </header>
        <main class="home">
            ${role === 'none' && html`<${NoRight} />`}
            ${role && role !== 'none' &&
            html`<div class="home-intro">
                    <div class="grow">
                        <h1>${say('home.title')}</h1>
                        <p class="soft">${say('home.what', { machines: machines ?? 0, hours: hours ?? 0 })}</p>
                    </div>
                    <${Button} icon="add" label=${say('home.empty')} busy=${busy.value === 'empty'} disabled=${busy.value} onClick=${() => begin({})} />
                </div>
                ${role === 'student' &&
                html`<label class="field home-name">
                    <span>${say('home.name')}</span>
                    <input class="input" ref=${nameField} required pattern=".*\\S.*" maxlength="80" autocomplete="name" value=${studentName.value} onInput=${(/** @type {any} */ event) => (studentName.value = event.currentTarget.value)} />
                    <small class="soft">${say('home.nameWhat')}</small>
                </label>`}
                ${full.value && html`<div class="home-full card" role="alert">
                    <${Icon} name="warning" /><div><strong>${say('home.full')}</strong><p>${quote(full.value)}</p><p class="soft">${say('home.fullWhat')}</p></div>
                </div>`}
                <${Templates} busy=${busy.value} most=${machines} isTeacher=${role === 'teacher'} onBegin=${begin} />
                <${Lessons} busy=${busy.value} onBegin=${begin} />
                <${Sessions} isTeacher=${role === 'teacher'} />`}
            <footer class="home-foot soft">
                ${version && html`<span>Panal ${version}</span>`}<a href="/licences.txt" target="_blank">${say('home.licences')}</a>
            </footer>
        </main>`;
}
