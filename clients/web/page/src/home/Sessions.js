// Lists existing sessions: all for a teacher, otherwise the sessions that were opened in this browser.
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { ask, Refusal } from '../server.js';
import { clockTime } from '../session/Clock.js';
import { say } from '../words.js';
import { forget, remembered } from './remembered.js';
import { sessionName } from '../session/names.js';

const AGAIN_MS = 5000;

/**
 * Fetches the sessions that were opened in this browser, and forgets sessions that no longer exist.
 *
 * @returns {Promise<Session[]>}
 */
async function fetchRememberedSessions() {
    const found = await Promise.all(
        remembered.peek().map(async ({ key }) => {
            try {
                return [await ask('GET', '/api/sessions/' + key)];
            } catch (refusal) {
                if (refusal instanceof Refusal && refusal.status === 404) forget(key);
                return [];
            }
        }),
    );
    return found.flat();
}

/**
 * Polls and renders the list of sessions, each with a link and a button to close the session.
 *
 * @param {{ isTeacher: boolean }} given
 */
export function Sessions({ isTeacher }) {
    const sessions = useSignal(/** @type {Session[]} */ ([]));
    async function read() {
        sessions.value = (isTeacher ? await attempt(() => ask('GET', '/api/sessions')) : await fetchRememberedSessions()) ?? sessions.value;
    }
    useEffect(() => {
        read();
        const again = setInterval(() => document.hidden || read(), AGAIN_MS);
        return () => clearInterval(again);
    }, [isTeacher]);

    /** @param {Session} session */
    async function close({ key, name: storedName }) {
        const name = sessionName({ name: storedName });
        const text = say('home.closeWhat');
        if (!(await question({ title: say('home.closeSession', { name }), text, action: say('home.close'), danger: true }))) return;
        await attempt(() => ask('DELETE', '/api/sessions/' + key));
        await read();
    }
    if (!sessions.value.length) return null;
    return html`<section aria-labelledby="home-sessions">
        <div class="home-head"><h2 id="home-sessions">${say(isTeacher ? 'home.allSessions' : 'home.yourSessions')}</h2></div>
        <ul class="home-sessions card">
            ${sessions.value.map((session) => {
                const running = session.machines.filter((machine) => machine.state === 'running').length;
                const left = Math.max(0, Math.round((Date.parse(session.endsAt) - Date.now()) / 60_000) * 60);
                return html`<li key=${session.key}>
                    <a class="grow clip" href=${'/s/' + session.key}>${sessionName(session)}</a>
                    ${session.lesson && html`<span class="mark">${session.lesson.name}</span>`}
                    <span class="soft">${say('home.running', { running, all: session.machines.length })}</span>
                    <span class="soft mono" title=${say('session.timeLeft')}>${clockTime(left).slice(0, -3)} h</span>
                    <${Button} icon="close" bare small kind="quiet" label=${say('home.closeSession', { name: sessionName(session) })} onClick=${() => close(session)} />
                </li>`;
            })}
        </ul>
    </section>`;
}
