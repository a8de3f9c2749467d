// Shows whether the displayed cluster state is live, slow or stale.
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { addWords, say } from '../words.js';
import { html } from './html.js';

addWords({
    'freshness.live': ['live', 'en vivo'],
    'freshness.slow': ['slow', 'lento'],
    'freshness.stale': ['not live', 'desactualizado'],
    'freshness.age': ['{state} · {age} old', '{state} · de hace {age}'],
    'freshness.why.live': ['This is the present state.', 'Este es el estado actual.'],
    'freshness.why.slow': ['The manager responds slowly, so changes appear late.', 'El manager responde despacio: los cambios aparecen con retraso.'],
    'freshness.why.stale': ['No manager responds; this is the last known state.', 'Ningún manager responde; este es el último estado conocido.'],
    'freshness.why.server': ['The server of this page does not respond; this is the last known state.', 'El servidor de esta página no responde; este es el último estado conocido.'],
});

/** @param {number} seconds */
const span = (seconds) => (seconds < 120 ? `${seconds}\u00a0s` : seconds < 7200 ? `${Math.floor(seconds / 60)}\u00a0min` : `${Math.floor(seconds / 3600)}\u00a0h`);

/**
 * Returns the CSS class, text and explanation of the freshness badge. The age in the text updates each second.
 *
 * @param {import('../live.js').Live} live
 */
export function useFreshness(live) {
    const { state, since, isCutOff } = live.freshness.value;
    const ticks = useSignal(0);
    useEffect(() => {
        if (state === 'live') return;
        const timer = setInterval(() => ticks.value++, 1000);
        return () => clearInterval(timer);
    }, [state]);
    void ticks.value;
    const word = say('freshness.' + state);
    const age = span(Math.max(1, Math.round((Date.now() - Date.parse(since)) / 1000)));
    return {
        kind: state === 'live' ? 'good' : 'warn',
        text: state === 'live' || !since ? word : say('freshness.age', { state: word, age }),
        why: say('freshness.why.' + (isCutOff ? 'server' : state)),
    };
}

/**
 * Renders the badge that shows whether the data is live, and otherwise the data's age.
 *
 * @param {{ live: import('../live.js').Live }} given
 */
export function Freshness({ live }) {
    const { kind, text, why } = useFreshness(live);
    if (!live.picture.value) return null;
    const { state } = live.freshness.value;
    // A screen reader hears the reason when it changes, and not the age each second.
    return html`<span class=${'freshness mark ' + kind} data-state=${state} title=${why}>${text}<span class="unseen" role="status">${state !== 'live' && why}</span></span>`;
}
