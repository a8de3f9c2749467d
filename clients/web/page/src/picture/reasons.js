// Translates the cluster's English messages, such as why a task waits or failed, into the user's language.
import { language, localize } from '../words.js';
import { REASONS } from './reasonKinds.js';

const HOLE = /(\{[*"+]?\})/;

/** @typedef {{ Kind?: string, Values?: Reason[], Text?: string }} Reason a kind with its values; without a kind, a name or a number */
/** @typedef {{ Reason?: Reason, Remedy?: Reason }} Explanation */

const KNOWN = Object.values(REASONS).flatMap(([en, es, source]) => {
    if (!source) return [];
    const parts = source.split(HOLE);
    const pattern = parts.map((part, at) => (at % 2 === 0 ? part.replace(/[().|[\]$+*?]/g, '\\$&') : part === '{}' ? '(\\S+)' : '(.+)'));
    return { pattern: new RegExp(`^${pattern.join('')}$`, 's'), holes: parts.filter((_, at) => at % 2), isList: source.includes('; '), es, en };
});

/**
 * Replaces JSON inside a message with the JSON's values. Registries and health checks respond in JSON, which may be truncated.
 *
 * @param {string} text
 */
const withoutJson = (text) =>
    text.replace(/\[?\{\s*"[^"]*"\s*:(?:.*[}\]]|.*)/s, (json) => {
        const pairs = [...json.matchAll(/(?:"([^"]*)"\s*:\s*\{\s*)?"([^"]*)"\s*:\s*(?:"((?:[^"\\]|\\.)*)"?|([\w.-]+))/g)].map(([, parent, key, words, plain]) => [key, (words ?? plain).replace(/\\"/g, '"'), parent]);
        const messages = pairs.filter(([key, value]) => value && /^(message|msg|error|reason)$/i.test(key));
        return messages.length ? messages.map(([, value]) => value).join(': ') : pairs.map(([key, value, parent]) => [parent, key, value].filter(Boolean).join(' ')).join(', ');
    });

/** Puts untranslated text into the quotation marks of the user's language. @param {string} text */
export const quote = (text) => (language.value === 'es' ? `«${text}»` : `“${text}”`);

/** Makes the sentence of a reason in the user's language. @param {Reason} reason @returns {string} */
export function formatReason({ Kind, Values = [], Text = '' }) {
    if (!Kind) return Text;
    if (!REASONS[Kind]) return quote(withoutJson(Text));
    const [en, es] = REASONS[Kind];
    return localize({ en, es }).replace(/\$(\d)/g, (_, number) => formatReason(Values[number - 1]));
}

/** Returns the sentence that the swarm has sent, or in another language that of its reason. @param {string} text @param {Reason} [reason] */
export const translate = (text, reason) => (reason && language.value !== 'en' ? formatReason(reason) : text);

/** Translates a reason that contains a semicolon, or else each of the reasons between semicolons. @param {string} text @returns {string} */
const nestedReasons = (text) => (KNOWN.some(({ pattern, isList }) => isList && pattern.test(text)) ? reasonOf(text) : text.split('; ').map(reasonOf).join('; '));

/**
 * Translates a task's error, an update's message or a line of `service why`, for use alone or after a colon. An unknown message
 * is quoted.
 *
 * @param {string} text
 * @returns {string} empty for an empty text
 */
export function reasonOf(text) {
    if (!text) return '';
    for (const known of KNOWN) {
        const found = text.match(known.pattern);
        if (!found) continue;
        return known[language.value].replace(/\$(\d)/g, (_, number) => {
            const hole = known.holes[number - 1];
            const value = found[number];
            return hole === '{}' || hole === '{+}' ? value : hole === '{"}' ? quote(withoutJson(value)) : nestedReasons(value);
        });
    }
    return quote(withoutJson(text));
}

/**
 * Returns an event's text in the user's language, including the reason that ends the event of a failed task or of lost managers.
 *
 * @param {ClusterEvent} event
 */
export function eventText(event) {
    const text = localize(event.text);
    return event.kind === 'task' || event.kind === 'leader' ? text.replace(/: (.+)/s, (_, reason) => ': ' + reasonOf(reason)) : text;
}
