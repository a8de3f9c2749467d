// The progress or result of a stack's last deployment from the dashboard.
import { Ago } from '../dashboard/formats.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { translateLines } from '../picture/reasons.js';
import { withoutRpcCodes } from '../server.js';
import { say } from '../words.js';

/**
 * Renders a deployment's state and output. A result is green or red only while the services' current health matches the result.
 *
 * @param {{
 *   progress: { state: 'changing' | 'waiting' | 'deployed' | 'failed', output: string, failure: string, startedAt: string, endedAt: string, outputLines: OutputLine[], failureLines: OutputLine[] },
 *   isWellNow: boolean,
 * }} given
 */
export function Deployment({ progress: { state, output, failure, startedAt, endedAt, outputLines, failureLines }, isWellNow }) {
    const steps = translateLines(output, outputLines);
    const kind = { changing: 'busy', waiting: 'busy', deployed: isWellNow ? 'good' : '', failed: isWellNow ? 'warn' : 'bad' }[state];
    return html`<section class=${'deployment card ' + kind}>
        <header role="status">
            ${endedAt ? html`<${Icon} name=${failure ? 'warning' : 'check'} />` : html`<span class="spinner" />`}
            <b class="grow">${say('stacks.state.' + state)}</b>
            <span class="soft"><${Ago} at=${endedAt || startedAt} /></span>
        </header>
        ${!endedAt && html`<p class="soft">${say('stacks.goesOn')}</p>`}
        ${failure && html`<pre class="output failure" tabindex="0">${withoutRpcCodes(translateLines(failure, failureLines))}</pre>`}
        ${output && !endedAt && html`<div class="output steps" tabindex="0"><pre>${steps}</pre></div>`}
        ${output && endedAt && html`<details><summary class="soft">${say('stacks.steps')}</summary><pre class="output" tabindex="0">${steps}</pre></details>`}
    </section>`;
}
