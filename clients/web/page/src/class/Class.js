// The teacher's page: shows each student's progress, and sends messages and commands to all sessions.
import './words.js';
import { useEffect, useState } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Cell } from '../parts/Icon.js';
import { Preferences } from '../parts/theme.js';
import { attempt, showToast } from '../parts/toasts.js';
import { ask, Refusal } from '../server.js';
import { say } from '../words.js';
import { saveReport } from './report.js';
import { Results } from './Results.js';
import { Students } from './Students.js';

const LOOK_AGAIN_MS = 3000;

/** Loads the lessons once, and polls the sessions and the class's lock while the tab is visible. */
function useClass() {
    const [sessions, setSessions] = useState(/** @type {Session[] | null} */ (null));
    const [lessons, setLessons] = useState(/** @type {LessonSummary[]} */ ([]));
    const [isLocked, setLocked] = useState(false);
    const [refusal, setRefusal] = useState('');
    /** Counts the teacher's changes, so that each change triggers a poll at once. */
    const [changes, setChanges] = useState(0);
    useEffect(() => {
        let isOver = false;
        /** @type {ReturnType<typeof setTimeout> | undefined} */
        let next;
        async function look() {
            try {
                if (!document.hidden) {
                    const [all, { locked }] = await Promise.all([ask('GET', '/api/sessions'), ask('GET', '/api/class')]);
                    if (isOver) return;
                    setSessions(all);
                    setLocked(locked);
                }
                setRefusal('');
            } catch (failure) {
                setRefusal(failure instanceof Refusal && [401, 403].includes(failure.status) ? say('class.no') : say('parts.unreachable'));
            }
            if (!isOver) next = setTimeout(look, LOOK_AGAIN_MS);
        }
        look();
        return () => {
            isOver = true;
            clearTimeout(next);
        };
    }, [changes]);
    useEffect(() => {
        attempt(async () => setLessons(await ask('GET', '/api/lessons')));
    }, []);
    return { sessions, lessons, isLocked, refusal, refresh: () => setChanges((before) => before + 1) };
}

async function sendMessage() {
    const fields = [{ name: 'text', label: say('class.message.text'), required: true }];
    const formValues = await question({ title: say('class.message'), action: say('class.send'), fields });
    if (!formValues) return;
    const sent = await attempt(() => ask('POST', '/api/class/message', { text: formValues.text }).then(() => true));
    if (sent) showToast(say('class.sent'), 'good');
}

/** Renders the teacher's page: the actions for the whole class, and the table of sessions. */
export function Class() {
    const { sessions, lessons, isLocked, refusal, refresh } = useClass();
    const [ran, setRan] = useState(/** @type {import('./Results.js').Ran | null} */ (null));
    const [isRunning, setRunning] = useState(false);

    async function sendCommand() {
        const fields = [{ name: 'command', label: say('class.command.which'), value: ran?.command, required: true }];
        const formValues = await question({ title: say('class.command'), text: say('class.command.text'), action: say('class.run'), fields });
        if (!formValues) return;
        setRunning(true);
        const results = await attempt(() => ask('POST', '/api/class/exec', { command: formValues.command }));
        setRunning(false);
        if (results) setRan({ command: formValues.command, results });
    }

    const lock = () => attempt(() => ask('PUT', '/api/class', { locked: !isLocked })).then(refresh);

    return html`<main class="class">
        <header class="row">
            <a href="/" aria-label=${say('parts.home')} title=${say('parts.home')}><${Cell} /></a>
            <h1>${say('class.title')}</h1>
            <span class="grow soft">${sessions && say('class.sessions', { count: sessions.length })}</span>
            <div class="class-actions">
                <${Button} icon="people" label=${say('class.message')} disabled=${!sessions?.length} onClick=${sendMessage} />
                <${Button} icon="terminal" label=${say('class.command')} disabled=${!sessions?.length} busy=${isRunning} onClick=${sendCommand} />
                <${Button} icon="lock" label=${say(isLocked ? 'class.unlock' : 'class.lock')} tip=${say('class.lock.tip')} disabled=${!sessions} onClick=${lock} />
                <${Button} icon="download" label=${say('class.export')} disabled=${!sessions?.length} onClick=${() => saveReport(sessions ?? [], lessons)} />
            </div>
            <${Preferences} />
        </header>
        ${refusal && html`<p class="mark warn" role="alert">${refusal}</p>`}
        ${ran && html`<${Results} ran=${ran} sessions=${sessions ?? []} onClose=${() => setRan(null)} />`}
        ${isLocked && html`<p class="notice" role="status">${say('class.locked')}</p>`}
        ${sessions && html`<${Students} sessions=${sessions} lessons=${lessons} isLocked=${isLocked} onChanged=${refresh} />`}
    </main>`;
}
