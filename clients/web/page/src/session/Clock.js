// The countdown to a session's expiry.
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';

const SOON_SECONDS = 600;

/** Formats a duration as `3:59:08`. @param {number} seconds */
export function clockTime(seconds) {
    const [hours, minutes, rest] = [seconds / 3600, (seconds / 60) % 60, seconds % 60].map(Math.floor);
    return `${hours}:${String(minutes).padStart(2, '0')}:${String(rest).padStart(2, '0')}`;
}

/** Renders a session's remaining time, and the button that extends the session. @param {{ session: Session }} given */
export function Clock({ session }) {
    const now = useSignal(Date.now());
    useEffect(() => {
        const ticking = setInterval(() => (now.value = Date.now()), 1000);
        return () => clearInterval(ticking);
    }, []);
    const left = Math.max(0, Math.round((Date.parse(session.endsAt) - now.value) / 1000));
    const extend = () => attempt(() => ask('POST', `/api/sessions/${session.key}/extend`));
    return html`<div class=${'clock' + (left < SOON_SECONDS ? ' soon' : '')}>
        <${Icon} name="clock" />
        <time role="timer" aria-label=${say('session.timeLeft')}>${clockTime(left)}</time>
        <${Button} small kind="quiet" label=${say('session.extend')} tip=${say('session.extendWhat')} onClick=${extend} />
    </div>`;
}
