// Shares a session: by link with anybody, and by a checkbox with the teacher.
import { useSignal } from '@preact/signals';
import { Button } from '../parts/Button.js';
import { Dialog } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt, showToast } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { isNarrow } from './layout.js';

/** Renders the invite button and its dialog. @param {{ session: Session }} given */
export function Invite({ session }) {
    const isOpen = useSignal(false);
    const link = `${location.origin}/s/${session.key}`;
    const close = () => (isOpen.value = false);
    async function copy() {
        await navigator.clipboard.writeText(link);
        showToast(say('session.linkCopied'), 'good');
    }
    /** @param {Event & { currentTarget: HTMLInputElement }} event */
    const invite = ({ currentTarget }) =>
        attempt(() => ask('POST', `/api/sessions/${session.key}/invite`, { invited: currentTarget.checked }));
    return html`<${Button} icon="people" kind="quiet" bare=${isNarrow.value} label=${say('session.invite')} onClick=${() => (isOpen.value = true)} />
        ${isOpen.value &&
        html`<${Dialog} title=${say('session.invite')} onClose=${close} onSubmit=${close}>
            <label class="field">
                <span>${say('session.link')}</span>
                <div class="row">
                    <input class="input mono" readonly value=${link} onFocus=${(/** @type {any} */ event) => event.currentTarget.select()} />
                    <${Button} icon="copy" label=${say('session.copy')} onClick=${copy} />
                </div>
                <small class="soft">${say('session.linkWhat')}</small>
            </label>
            <label class="check">
                <input type="checkbox" checked=${session.invited} onChange=${invite} />
                ${say('session.inviteTeacher')}
            </label>
            <footer><${Button} kind="main" type="submit" label=${say('session.done')} /></footer>
        <//>`}`;
}
