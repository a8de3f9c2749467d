// The lesson panel beside the terminals.
import './words.js';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { Menu } from '../parts/Menu.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { language, localize, say } from '../words.js';
import { renameMachines } from './actions.js';
import { Choice } from './Choice.js';
import { Text } from './Text.js';

/** @typedef {{ title: string, text: string, folder: string, verifies: boolean, hint: string }} Step */
/** @typedef {{ name: string, title: string, language: string, steps: Step[] }} Course */
/** @typedef {{ passed: boolean, message: string }} Verdict */

/** @param {{ steps: Step[], at: number, passed: number[], onTurn: (step: number) => void }} given */
function Progress({ steps, at, passed, onTurn }) {
    return html`<nav class="lesson-progress" aria-label=${say('lesson.progress')}>
        ${steps.map((step, number) => {
            const isDone = passed.includes(number);
            const label = say(isDone ? 'lesson.step.done' : 'lesson.step', { number: number + 1, title: step.title });
            return html`<button
                type="button"
                class=${isDone ? 'done' : ''}
                aria-current=${number === at ? 'step' : undefined}
                aria-label=${label}
                title=${label}
                onClick=${() => onTurn(number)}
            />`;
        })}
    </nav>`;
}

/** @param {{ steps: Step[], open: number[], onTurn: (step: number) => void }} given `open`: steps whose check has not passed */
function Unfinished({ steps, open, onTurn }) {
    return html`<div class="lesson-text">
        <p>${say('lesson.unfinished.text')}</p>
        <ul>
            ${open.map(
                (number) => html`<li>
                    <${Button} small kind="quiet" label=${say('lesson.step', { number: number + 1, title: steps[number].title })} onClick=${() => onTurn(number)} />
                </li>`,
            )}
        </ul>
    </div>`;
}

/** @param {{ verdict: Verdict | null }} given */
function Answer({ verdict }) {
    return html`<div role="status" class="lesson-answer">
        ${verdict &&
        html`<p class=${verdict.passed ? 'good' : 'warn'}>
            <${Icon} name=${verdict.passed ? 'check' : 'right'} />
            <span>${say(verdict.passed ? 'lesson.right' : 'lesson.wrong')} ${verdict.message}</span>
        </p>`}
    </div>`;
}

/**
 * Renders the current step with buttons to check, navigate and reset, or the picker if the session has no lesson.
 *
 * @param {{
 *   session: Session,
 *   live: import('../live.js').Live,
 *   run: import('./Text.js').Run,
 * }} given `run` types into that machine's terminal, and presses Enter; `interrupt` presses Ctrl+C first
 */
export function Lesson({ session, live, run }) {
    const [course, setCourse] = useState(/** @type {Course | null} */ (null));
    const [verdict, setVerdict] = useState(/** @type {Verdict | null} */ (null));
    const [isChecking, setChecking] = useState(false);
    const [isChoosing, setChoosing] = useState(false);
    const top = useRef(/** @type {HTMLElement | null} */ (null));
    const turns = useRef(0);
    const { scope } = live;
    const name = session.lesson?.name;
    const at = session.lesson?.step ?? 0;

    useEffect(() => {
        setCourse(null);
        if (name) attempt(async () => setCourse(await ask('GET', `/api/lessons/${encodeURIComponent(name)}?language=${language.value}`)));
    }, [name, language.value]);
    useEffect(() => {
        turns.current++;
        setVerdict(null);
        top.current?.scrollTo(0, 0);
    }, [name, at]);

    /**
     * Switches to a step. On the first visit, the server may return a command to run in the first machine's terminal.
     *
     * @param {number} step
     */
    const goToStep = (step) =>
        attempt(async () => {
            const begun = await ask('PUT', scope + '/lesson', { name, step });
            if (begun.run) run(session.machines[0].name, begun.run);
        });
    const isNew = session.state === 'ready' && session.machines[0]?.state === 'running' && session.lesson?.begun.includes(at) === false;
    useEffect(() => {
        if (isNew) goToStep(at);
    }, [isNew, at]);
    /** @param {number} step */
    async function reset(step) {
        const isSure = await question({ title: say(step ? 'lesson.reset' : 'lesson.reset.all'), text: say('lesson.reset.text'), action: say('lesson.reset.do'), danger: true });
        if (isSure) await attempt(() => ask('POST', scope + '/lesson/reset', { step }));
    }
    /** @param {LessonSummary} lesson */
    async function choose(lesson) {
        let machines = 'new';
        if (session.machines.length) {
            /** @type {[string, string][]} */
            const options = [['these', say('lesson.machines.these')], ['new', say('lesson.machines.new')]];
            const formValues = await question({
                title: say('lesson.machines', { title: localize(lesson.title) }),
                text: say('lesson.machines.text'),
                action: say('lesson.begin'),
                fields: [{ name: 'machines', label: say('lesson.machines.which'), options }],
            });
            if (!formValues) return;
            machines = formValues.machines;
        }
        setChoosing(false);
        await attempt(async () => {
            await ask('PUT', scope + '/lesson', { name: lesson.name, step: 0 });
            if (machines === 'new') await ask('POST', scope + '/lesson/reset', { step: 0 });
        });
    }
    async function check() {
        setChecking(true);
        setVerdict(null);
        const turn = turns.current;
        const answer = await attempt(() => ask('POST', `${scope}/lesson/verify?language=${language.value}`));
        setChecking(false);
        if (turn === turns.current) setVerdict(answer ?? null);
    }

    if (!name || isChoosing) return html`<${Choice} onChoose=${choose} onCancel=${name ? () => setChoosing(false) : undefined} />`;
    const step = course?.steps[at];
    if (!course || !step) return html`<section class="lesson"><span class="spinner" /></section>`;
    const passed = session.lesson?.passed ?? [];
    const rename = (/** @type {string} */ text) => renameMachines(text, session.lesson?.machines);
    const isDone = !step.verifies || passed.includes(at);
    const isLast = at === course.steps.length - 1;
    // A last page without a check of its own congratulates, which is true only when all checks have passed.
    const open = isLast && !step.verifies ? course.steps.flatMap((step, number) => (step.verifies && !passed.includes(number) ? [number] : [])) : [];
    return html`<section class="lesson" aria-label=${course.title}>
        <header>
            <div class="row">
                <span class="grow clip soft">${course.title}</span>
                <span class="soft">${say('lesson.of', { number: at + 1, steps: course.steps.length })}</span>
                <${Menu}
                    label=${say('lesson.more')}
                    icon="more"
                    bare
                    small
                    kind="quiet"
                    items=${[
                        { label: say('lesson.reset'), icon: 'again', disabled: at === 0, onSelect: () => reset(at) },
                        { label: say('lesson.reset.all'), icon: 'again', onSelect: () => reset(0) },
                        'line',
                        { label: say('lesson.another'), icon: 'book', onSelect: () => setChoosing(true) },
                    ]}
                />
            </div>
            <${Progress} steps=${course.steps} at=${at} passed=${passed} onTurn=${goToStep} />
        </header>
        <div class="lesson-page" ref=${top} tabindex="0">
            <h1>${open.length ? say('lesson.unfinished') : rename(step.title)}</h1>
            ${session.state === 'making' &&
            html`<p class="mark busy"><span class="spinner" />${say('lesson.making')}${session.step && ': ' + say('session.step.' + session.step.kind, session.step)}</p>`}
            ${open.length
                ? html`<${Unfinished} steps=${course.steps} open=${open} onTurn=${goToStep} />`
                : html`<${Text} text=${rename(step.text)} course=${course.name} folder=${step.folder} scope=${scope} machines=${session.machines} run=${run} />`}
            ${step.hint &&
            html`<details key=${at} class="lesson-hint">
                <summary>${say('lesson.hint')}</summary>
                <${Text} text=${rename(step.hint)} course=${course.name} folder=${step.folder} scope=${scope} machines=${session.machines} run=${run} />
            </details>`}
        </div>
        <footer>
            <${Answer} verdict=${verdict} />
            <div class="row">
                ${at > 0 && html`<${Button} icon="left" label=${say('lesson.back')} onClick=${() => goToStep(at - 1)} />`}
                <span class="grow" />
                ${step.verifies &&
                html`<${Button} icon="check" kind=${isDone ? undefined : 'main'} label=${say('lesson.check')} busy=${isChecking} onClick=${check} />`}
                ${!isLast && html`<${Button} kind=${isDone ? 'main' : undefined} label=${say(isDone ? 'lesson.next' : 'lesson.skip')} onClick=${() => goToStep(at + 1)} />`}
            </div>
        </footer>
    </section>`;
}
