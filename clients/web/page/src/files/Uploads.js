// Shows the progress of file uploads.
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { say } from '../words.js';
import { dismiss, uploads } from './upload.js';

/** Renders a progress bar or an error for each upload. */
export function Uploads() {
    if (!uploads.value.length) return null;
    return html`<section class="uploads card" aria-label=${say('files.uploads')}>
        ${uploads.value.map((transfer) => {
            const percent = transfer.size ? Math.floor((100 * transfer.sent) / transfer.size) : 100;
            return html`<div class="upload" key=${transfer.id}>
                <${Icon} name=${transfer.error ? 'warning' : transfer.isDone ? 'check' : 'upload'} />
                <div class="grow">
                    <div class="row"><span class="clip grow">${transfer.name}</span><span class="soft">${percent} %</span></div>
                    ${transfer.error
                        ? html`<p class="upload-error" role="alert">${transfer.error}</p>`
                        : html`<div class="bar" role="progressbar" aria-label=${transfer.name} aria-valuenow=${percent}><i style=${`width: ${percent}%`} /></div>`}
                    <small class="soft clip">${transfer.target}</small>
                </div>
                <${Button} icon="close" bare small kind="quiet" label=${say(transfer.isDone || transfer.error ? 'parts.dismiss' : 'parts.cancel')}
                    onClick=${() => (transfer.isDone || transfer.error ? dismiss(transfer.id) : transfer.cancel())} />
            </div>`;
        })}
    </section>`;
}
