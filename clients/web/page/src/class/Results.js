// The results of a command that the teacher ran in all sessions.
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { say } from '../words.js';

/** @typedef {{ key: string, name?: string, machine?: string, status: number, output: string, errors: string }} Result */
/** @typedef {{ command: string, results: Result[] }} Ran */

/**
 * Renders each session's exit status and output, with failures expanded.
 *
 * @param {{ ran: Ran, sessions: Session[], onClose: () => void }} given
 */
export function Results({ ran, sessions, onClose }) {
    const { command, results } = ran;
    const well = results.filter((result) => result.status === 0).length;
    return html`<section class="card results" aria-label=${command}>
        <div class="row">
            <h2 class="grow clip">${say('class.results', { command, well, all: results.length })}</h2>
            <${Button} icon="close" bare small kind="quiet" label=${say('parts.dismiss')} onClick=${onClose} />
        </div>
        ${results.map(
            (result) => html`<details key=${result.key} open=${result.status !== 0}>
                <summary>
                    ${result.name ?? sessions.find((session) => session.key === result.key)?.name}
                    ${' '}<span class=${'mark ' + (result.status === 0 ? 'good' : 'bad')}>${say('class.status', { status: result.status })}</span>
                </summary>
                <pre tabindex="0">${(result.errors + result.output).trim()}</pre>
            </details>`,
        )}
    </section>`;
}
