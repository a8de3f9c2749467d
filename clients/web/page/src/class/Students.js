// The teacher's table: a row for each session.
import { Ago } from '../dashboard/formats.js';
import { Table } from '../dashboard/Table.js';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { attempt } from '../parts/toasts.js';
import { quote } from '../picture/reasons.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { courseOf, verdictOf } from './report.js';

/** @type {Record<MachineState, string>} */
const COLOURS = { making: 'busy', running: 'good', stopped: '', paused: 'warn', failed: 'bad' };
const SOON_MINUTES = 10;

/**
 * Returns the session's name, preceded by the student's name unless the session's name begins with that.
 *
 * @param {Session} session
 */
const nameOf = ({ name, student }) => (name.startsWith(student) ? name : `${student}: ${name}`);

/** @param {Session} session */
const minutesLeft = (session) => Math.max(0, Math.round((Date.parse(session.endsAt) - Date.now()) / 60_000));

/** @param {{ session: Session, lessons: LessonSummary[] }} given */
function Progress({ session, lessons }) {
    if (!session.lesson) return html`<span class="soft">${say('class.free')}</span>`;
    const { step, passed } = session.lesson;
    const { title, steps } = courseOf(session, lessons);
    const summary = say('class.passed', { passed: passed.length, steps });
    return html`<div class="student-progress">
        <span class="clip" title=${title}>${title}</span><small class="soft">${say('class.now', { step: step + 1 })}</small>
        <div class="steps" role="img" aria-label=${summary} title=${summary}>
            ${Array.from({ length: steps }, (_, at) => html`<i class=${[passed.includes(at) && 'done', at === step && 'now'].filter(Boolean).join(' ')} />`)}
        </div>
    </div>`;
}

/** @param {{ session: Session }} given */
function LastCheck({ session }) {
    const check = session.lesson?.check;
    if (session.canRetry) return html`<div class="student-check"><span class="mark bad">${say('class.failed')}</span><p title=${session.note}>${quote(session.note)}</p></div>`;
    if (!check) return null;
    return html`<div class="student-check">
        <span class=${'mark ' + (check.passed ? 'good' : 'warn')}>${verdictOf(check)}</span> <small class="soft"><${Ago} at=${check.at} /></small>
        ${check.message && html`<p title=${check.message}>${check.message}</p>`}
    </div>`;
}

/** @param {{ session: Session }} given */
const Machines = ({ session }) => html`<ul class="student-machines">
    ${session.machines.map(
        (machine) => html`<li class=${'mark ' + COLOURS[machine.state]} title=${machine.error || machine.state}>
            ${machine.leader && html`<${Icon} name="crown" />`}${machine.name}
            <span class="unseen">${machine.state}</span>
        </li>`,
    )}
</ul>`;

/** @param {{ session: Session, isLocked: boolean, onChanged: () => void }} given */
function Actions({ session, isLocked, onChanged }) {
    const name = nameOf(session);
    /** @param {string} method @param {string} [rest] */
    const change = (method, rest = '') => attempt(() => ask(method, '/api/sessions/' + session.key + rest)).then(onChanged);
    async function retry() {
        if (await question({ title: say('class.retry', { name }), text: say('session.retryWhat'), action: say('session.retry') })) await change('POST', '/retry');
    }
    async function end() {
        const text = say('class.end.text') + (isLocked && session.student ? ' ' + say('class.end.locked') : '');
        if (await question({ title: say('class.end', { name }), text, action: say('class.end.action'), danger: true })) await change('DELETE');
    }
    return html`<div class="student-actions">
        ${session.invited &&
        html`<a class="button small" href=${'/s/' + session.key} title=${say('class.open.tip', { name })}><${Icon} name="terminal" />${say('class.open')}</a>`}
        ${session.canRetry && html`<${Button} icon="again" bare small kind="quiet" label=${say('class.retry', { name })} onClick=${retry} />`}
        <${Button} icon="clock" bare small kind="quiet" label=${say('class.extend', { name })} onClick=${() => change('POST', '/extend')} />
        <${Button} icon="power" bare small kind="quiet" label=${say('class.end', { name })} busy=${session.state === 'closing'} onClick=${end} />
    </div>`;
}

/**
 * Renders the table of sessions, with lesson progress, machines, remaining time and actions.
 *
 * @param {{ sessions: Session[], lessons: LessonSummary[], isLocked: boolean, onChanged: () => void }} given
 */
export function Students({ sessions, lessons, isLocked, onChanged }) {
    /** @type {import('../dashboard/Table.js').Column<Session>[]} */
    const columns = [
        { label: say('class.student'), value: nameOf, cell: (session) => html`<strong class="student-name">${nameOf(session)}</strong>` },
        {
            label: say('class.lesson'),
            value: (session) => session.lesson?.passed.length ?? -1,
            words: (session) => courseOf(session, lessons).title,
            cell: (session) => html`<${Progress} session=${session} lessons=${lessons} />`,
        },
        {
            label: say('class.check'),
            value: ({ lesson }) => (lesson?.check ? Number(lesson.check.passed) : 2),
            words: ({ lesson }) => lesson?.check?.message ?? '',
            cell: (session) => html`<${LastCheck} session=${session} />`,
        },
        { label: say('class.machines'), isMinor: true, cell: (session) => html`<${Machines} session=${session} />` },
        {
            label: say('class.left'),
            isNumber: true,
            value: minutesLeft,
            cell: (session) => html`<span class=${minutesLeft(session) < SOON_MINUTES ? 'mark warn' : ''}>${say('class.minutes', { minutes: minutesLeft(session) })}</span>`,
        },
        { label: '', cell: (session) => html`<${Actions} session=${session} isLocked=${isLocked} onChanged=${onChanged} />` },
    ];
    return html`<${Table} label=${say('class.title')} rows=${sessions} columns=${columns} keyOf=${(/** @type {Session} */ session) => session.key} empty=${say('class.none')} />`;
}
