// Edits, reviews and deploys a stack's compose file.
import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { useAnswer } from '../dashboard/answers.js';
import { Answered } from '../dashboard/Page.js';
import { Editor } from '../files/Editor.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { mayLeave, useUnsaved } from '../parts/unsaved.js';
import { navigate } from '../route.js';
import { applyTextEdit } from '../secrets/content.js';
import { ask, Refusal } from '../server.js';
import { say } from '../words.js';
import { Review } from './Review.js';

/**
 * @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster
 * @typedef {{ origin: 'kept' | 'written' | 'none', text: string, variables: string, revision: string, hasNewer: boolean }} Source
 * @typedef {'inEffect' | 'running' | 'newest'} Choice the file of the release that runs, one written from the services, or the last one deployed
 */

const FIRST = `services:
  web:
    image: nginx
    ports:
      - "8080:80"
    deploy:
      replicas: 3
`;

/** @type {Source} */
const NONE = { origin: 'none', text: '', variables: '', revision: '', hasNewer: false };

/** Renders the editor for a new stack, with an example file. @param {{ cluster: Cluster }} given */
export const NewStack = ({ cluster }) => html`<${Editing} cluster=${cluster} source=${NONE} />`;

/**
 * Loads an existing stack's compose file, and renders the editor.
 *
 * @param {{ cluster: Cluster, stack: { name: string } }} given
 */
export function StackFile({ cluster, stack: { name } }) {
    const desired = useSignal({ choice: 'inEffect', turn: 0 });
    const { choice, turn } = desired.value;
    const response = useAnswer(`${cluster.scope}/stacks/${encodeURIComponent(name)}/file?${choice}=true&turn=${turn}`);
    const load = async (/** @type {Choice} */ choice) => (await mayLeave()) && (desired.value = { choice, turn: turn + 1 });
    return html`<${Answered} answer=${response}>${(/** @type {Source} */ source) => html`<${Editing} key=${turn} cluster=${cluster} name=${name} source=${source} onLoad=${load} />`}<//>`;
}

/**
 * Renders the compose editor and the review form.
 *
 * "Deploy" sends exactly the reviewed change, which the server rejects if the stack has changed since.
 *
 * @param {{ cluster: Cluster, name?: string, source: Source, onLoad?: (choice: Choice) => void }} given without `name` for a new stack
 */
function Editing({ cluster: { scope, link }, name, source, onLoad }) {
    const first = source.origin === 'none' ? FIRST : source.text;
    const reader = useRef(() => first);
    const form = useRef(/** @type {HTMLFormElement | null} */ (null));
    const edits = useRef(0);
    const isRequested = useRef(false);
    const isEdited = useSignal(false);
    const isBusy = useSignal(false);
    const hasDrifted = useSignal(false);
    const deployed = useSignal('');
    const leftData = useSignal(/** @type {string[]} */ ([]));
    const seen = useSignal(/** @type {{ stack: string, change: object, review: import('./Review.js').Reviewed } | null} */ (null));
    useUnsaved(isEdited.value && !deployed.value ? 'compose.yaml' : '');
    useEffect(() => void (deployed.value && navigate(link('stacks', deployed.value))), [deployed.value]);
    // Review at once: the file may differ from the running stack, and the user must see that before editing.
    useEffect(() => void (source.text && review()), []);
    useEffect(() => {
        // On a phone the result is below the screen, while "Deploy" is always in sight.
        if (seen.value && (isRequested.current || hasDrifted.value)) form.current?.querySelector('.notice.warn, .notes, .difference, .unchanged')?.scrollIntoView({ block: 'nearest' });
    }, [seen.value]);

    const readTexts = () => ({
        text: applyTextEdit(first, reader.current()),
        variables: applyTextEdit(source.variables, String(new FormData(form.current ?? undefined).get('variables'))),
    });

    function onEdit() {
        const { text, variables } = readTexts();
        edits.current++;
        isEdited.value = text !== first || variables !== source.variables;
        seen.value = null;
    }

    /** @param {Event} event */
    function onSubmit(event) {
        event.preventDefault();
        isRequested.current = true;
        review();
    }

    async function review() {
        if (!form.current?.reportValidity()) return;
        const fields = new FormData(form.current);
        const stack = name ?? String(fields.get('name'));
        const change = { ...readTexts(), prune: fields.has('prune'), pull: fields.has('pull'), leaveData: fields.getAll('leaveData').map(String) };
        const editAtRequest = edits.current;
        isBusy.value = true;
        const review = await attempt(() => ask('POST', `${scope}/stacks/${encodeURIComponent(stack)}/review`, change));
        isBusy.value = false;
        if (!review || editAtRequest !== edits.current) return;
        if (!editAtRequest && review.revision === source.revision && review.difference) hasDrifted.value = true;
        seen.value = { stack, change, review };
        leftData.value = [...new Set([...change.leaveData, ...review.leftData])].sort();
    }

    async function deploy() {
        if (!seen.value) return;
        const { stack, change, review: { revision } } = seen.value;
        isBusy.value = true;
        await attempt(async () => {
            try {
                await ask('POST', `${scope}/stacks/${encodeURIComponent(stack)}`, { ...change, revision });
                deployed.value = stack;
            } catch (refusal) {
                if (!(refusal instanceof Refusal) || refusal.status !== 409) throw refusal;
                await review();
                // If the revision has changed, the new review already reports the concurrent deployment.
                if (seen.value?.review.revision === revision) throw refusal;
            }
        });
        isBusy.value = false;
    }

    const currentReview = seen.value?.review;
    const isOvertaken = currentReview && currentReview.revision !== source.revision;
    const differs = hasDrifted.value && !isOvertaken;
    // A review that nobody has asked for must not put a change one tap away.
    const canDeploy = currentReview && !currentReview.problems.length && (isRequested.current || edits.current > 0 || !currentReview.difference);
    return html`<div class="stack-file">
        <div class="stack-editor card"><${Editor} path="compose.yaml" text=${first} reader=${reader} onChange=${onEdit} onSave=${review} /></div>
        <form ref=${form} onInput=${onEdit} onSubmit=${onSubmit}>
            ${source.origin === 'written' && html`<p class="notice">${say('stacks.written')}</p>`}
            ${source.hasNewer && html`<div class="notice">
                <p>${say('stacks.hasNewer')}</p>
                <${Button} label=${say('stacks.loadNewer')} onClick=${() => onLoad?.('newest')} />
            </div>`}
            ${!name && html`<label class="field"><span>${say('stacks.name')}</span>
                <input class="input" name="name" required pattern="[A-Za-z0-9][A-Za-z0-9_\\-]{0,62}" title=${say('stacks.nameRule')} autocomplete="off" autocapitalize="off" />
            </label>`}
            <label class="field"><span>${say('stacks.variables')}</span>
                <textarea class="input" name="variables" rows="2" placeholder="TAG=1.4" spellcheck=${false} autocomplete="off" autocapitalize="off" defaultValue=${source.variables} />
                <small class="soft">${say('stacks.variablesHint')}</small>
            </label>
            ${source.origin !== 'none' && html`<div>
                <label class="check"><input type="checkbox" name="prune" />${say('stacks.prune')}</label>
                <label class="check"><input type="checkbox" name="pull" />${say('stacks.pull')}</label>
            </div>`}
            ${isOvertaken && html`<div class="notice warn" role="alert">
                <p>${say(source.origin === 'none' ? 'stacks.exists' : 'stacks.overtaken')}</p>
                ${onLoad && html`<${Button} label=${say('stacks.loadTheirs')} onClick=${() => onLoad('inEffect')} />`}
            </div>`}
            ${differs && html`<div class="notice warn">
                <p>${say(source.origin === 'kept' ? 'stacks.drifted' : 'stacks.incomplete')}</p>
                ${source.origin === 'kept' && html`<${Button} label=${say('stacks.loadRunning')} onClick=${() => onLoad?.('running')} />`}
            </div>`}
            ${currentReview && html`<${Review} review=${currentReview} />`}
            ${leftData.value.length > 0 && html`<div>
                ${leftData.value.map((data) => html`<label class="check" key=${data}><input type="checkbox" name="leaveData" value=${data} />${say('stacks.leaveData', { name: data })}</label>`)}
            </div>`}
            <footer>
                <${Button} type="submit" kind=${canDeploy ? undefined : 'main'} busy=${isBusy.value && !canDeploy} label=${say('stacks.review')} />
                ${canDeploy && html`<${Button} kind="main" icon="upload" busy=${isBusy.value} label=${say(isOvertaken ? 'stacks.deployAnyway' : 'stacks.deploy')} onClick=${deploy} />`}
            </footer>
        </form>
    </div>`;
}
