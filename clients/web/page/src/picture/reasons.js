// Makes the sentences of the cluster's reasons, such as why a task waits or failed, in the user's language.
import { language, localize } from '../words.js';
import { REASONS } from './reasonKinds.js';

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

/**
 * Makes the sentence of a reason, for use alone or after a colon; empty without one.
 *
 * @param {Reason} [reason]
 * @param {(text: string) => string} [cite] formats a text that has no kind
 * @returns {string}
 */
export function reasonOf({ Kind, Values = [], Text = '' } = {}, cite = (text) => quote(withoutJson(text))) {
    if (!Kind) return Text;
    if (!REASONS[Kind]) return cite(Text);
    const [en, es] = REASONS[Kind];
    return localize({ en, es }).replace(/\$(\d)/g, (_, number) => reasonOf(Values[number - 1], cite));
}

/** Returns whether a reason or one of its values has a kind. @param {Reason | undefined} reason @param {string} kind @returns {boolean} */
export const hasKind = (reason, kind) => reason?.Kind === kind || (reason?.Values ?? []).some((value) => hasKind(value, kind));

/** Returns whether the page can say a reason in each language. @param {Reason} [reason] */
export const isTranslatable = (reason) => Boolean(reason?.Kind && reason.Kind !== 'QUOTATION');

/** Returns the sentence that the swarm has sent, or in another language that of its reason. @param {string} text @param {Reason} [reason] */
export const translate = (text, reason) => (reason && language.value !== 'en' ? reasonOf(reason) : text);

/** Returns the text that a command has printed, or in another language that of its lines. @param {string} text @param {OutputLine[]} lines */
export const translateLines = (text, lines) => (language.value === 'en' ? text : lines.map(({ margin, reason }) => margin + reasonOf(reason, quote)).join('\n'));

/**
 * Returns an event's text in the user's language, with its reason.
 *
 * @param {ClusterEvent} event
 */
export const eventText = ({ text, reason }) => localize(text) + (reason ? ': ' + reasonOf(reason) : '');
