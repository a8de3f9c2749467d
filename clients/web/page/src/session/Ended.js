// The page for a session that has ended or does not exist.
import { useEffect } from 'preact/hooks';
import { forget } from '../home/remembered.js';
import { html } from '../parts/html.js';
import { Cell } from '../parts/Icon.js';
import { say } from '../words.js';

/**
 * Renders the notice, and removes the session from this browser's recent sessions.
 *
 * @param {{ sessionKey: string, name?: string }} given
 */
export function Ended({ sessionKey, name }) {
    useEffect(() => forget(sessionKey), [sessionKey]);
    return html`<main class="waiting ended">
        <${Cell} />
        <h1>${name ? say('session.ended', { name }) : say('session.missing')}</h1>
        <p class="soft">${say('session.endedWhat')}</p>
        <a class="button main" href="/">${say('session.new')}</a>
    </main>`;
}
