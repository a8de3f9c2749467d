// A session's header, and the navigation bar on phones.
import { createSession, useMe } from '../home/me.js';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Cell, Icon } from '../parts/Icon.js';
import { Menu } from '../parts/Menu.js';
import { Preferences } from '../parts/theme.js';
import { attempt, showToast } from '../parts/toasts.js';
import { quote } from '../picture/reasons.js';
import { navigate } from '../route.js';
import { ask, withoutKeys } from '../server.js';
import { say } from '../words.js';
import { Clock } from './Clock.js';
import { Invite } from './Invite.js';
import { area, isNarrow, isShown, show } from './layout.js';
import { sessionName } from './names.js';

/** @param {Session} session */
async function close(session) {
    const text = say('session.closeWhat', { name: sessionName(session) });
    if (!(await question({ title: say('session.close'), text, action: say('session.close'), danger: true }))) return;
    await attempt(() => ask('DELETE', '/api/sessions/' + session.key));
}

/** @param {Session} session */
async function retry(session) {
    if (!(await question({ title: say('session.retry'), text: say('session.retryWhat'), action: say('session.retry') }))) return;
    await attempt(() => ask('POST', `/api/sessions/${session.key}/retry`));
}

/** @param {Session} session */
async function save(session) {
    const formValues = await question({
        title: say('session.save'),
        text: say('session.saveWhat'),
        action: say('session.saveAction'),
        fields: [{ name: 'name', label: say('session.templateName'), required: true, pattern: '[a-z0-9][a-z0-9\\-]{0,62}', hint: say('session.nameHint') }],
    });
    if (!formValues) return;
    const saved = await attempt(() => ask('POST', `/api/sessions/${session.key}/template`, formValues));
    if (saved) showToast(say('session.saved', { name: formValues.name }), 'good');
}

/** @param {Session} session @param {boolean} isTeacher */
function actions(session, isTeacher) {
    const path = '/api/sessions/' + session.key;
    /** @param {string} what */
    const post = (what) => attempt(() => ask('POST', `${path}/${what}`));
    const isOn = session.machines.some((machine) => machine.state !== 'stopped');
    const hasNone = session.machines.length === 0;
    return [
        { label: say('session.clone'), hint: say('session.cloneWhat'), icon: 'copy', disabled: hasNone, onSelect: async () => {
            const made = await createSession(path + '/clone');
            if (made) navigate('/s/' + made.key);
        } },
        ...(isTeacher ? [{ label: say('session.save'), icon: 'save', disabled: hasNone, onSelect: () => save(session) }] : []),
        isOn
            ? { label: say('session.stop'), icon: 'pause', disabled: hasNone, onSelect: () => post('stop') }
            : { label: say('session.start'), icon: 'play', disabled: hasNone, onSelect: () => post('start') },
        'line',
        { label: say('session.close'), icon: 'power', danger: true, onSelect: () => close(session) },
    ];
}

const AREAS = /** @type {const} */ ([['machines', 'server'], ['panes', 'terminal'], ['map', 'grid'], ['lesson', 'book']]);

/** Renders the session's name, status, panel toggles, remaining time and actions. @param {{ session: Session }} given */
export function Top({ session }) {
    const me = useMe();
    const isBusy = session.state === 'making';
    return html`<header class="top">
        <a class="top-home" href="/" aria-label=${say('parts.home')} title=${say('parts.home')}><${Cell} /></a>
        <h1 class="clip">${sessionName(session)}</h1>
        <div class="top-note soft clip" role="status">
            ${isBusy && html`<span class="spinner" />`} ${isBusy && (session.step ? say('session.step.' + session.step.kind, session.step) : say('session.making'))}
            ${!isBusy && session.note && html`<span class="mark bad clip" title=${withoutKeys(session.note)}><span class="clip">${say('session.failed')} ${quote(withoutKeys(session.note))}</span></span>`}
        </div>
        ${session.canRetry && html`<${Button} small icon="again" kind="main" label=${say('session.retry')} onClick=${() => retry(session)} />`}
        ${!isNarrow.value &&
        html`<div class="top-areas" role="group" aria-label=${say('session.areas')}>
                ${AREAS.filter(([key]) => key !== 'panes').map(
                    ([key, icon]) => html`<${Button} small icon=${icon} kind="quiet" pressed=${isShown(key)} label=${say('session.' + key)} onClick=${() => show(key, !isShown(key))} />`,
                )}
            </div>
            <a class="button quiet" href=${`/s/${session.key}/cluster`}><${Icon} name="pulse" />${say('session.dashboard')}</a>
            <span class="top-line" />`}
        <${Clock} session=${session} />
        <${Invite} session=${session} />
        <${Menu} icon="more" bare kind="quiet" label=${say('session.more')} items=${actions(session, me.value?.role === 'teacher')} />
        ${!isNarrow.value && html`<${Preferences} />`}
    </header>`;
}

/** Renders the bar that switches between panels, only on a narrow screen. @param {{ session: Session }} given */
export function Areas({ session }) {
    if (!isNarrow.value) return null;
    return html`<nav class="areas" aria-label=${say('session.areas')}>
        ${AREAS.map(
            ([key, icon]) => html`<button type="button" aria-current=${area.value === key ? 'page' : undefined} onClick=${() => (area.value = key)}>
                <${Icon} name=${icon} />${say('session.' + key)}
            </button>`,
        )}
        <a href=${`/s/${session.key}/cluster`}><${Icon} name="pulse" />${say('session.dashboard')}</a>
    </nav>`;
}
