// What the page says, in the reader's language.
import { signal } from '@preact/signals';

/** @typedef {'en' | 'es'} Language */

const KEPT = 'panal.language';
const kept = localStorage.getItem(KEPT);
const first = kept ?? (navigator.languages.find((locale) => /^(en|es)\b/.test(locale)) ?? 'en').slice(0, 2);

export const language = signal(/** @type {Language} */ (first === 'es' ? 'es' : 'en'));
document.documentElement.lang = language.value;

/** @param {Language} next */
export function speak(next) {
    language.value = next;
    localStorage.setItem(KEPT, next);
    document.documentElement.lang = next;
}

/** @type {Record<string, Texts>} */
const words = {};

/**
 * Adds a folder's words. A key begins with the folder's name: `home.start`.
 *
 * @param {Record<string, [en: string, es: string]>} more
 */
export function addWords(more) {
    for (const [key, [en, es]] of Object.entries(more)) {
        if (words[key]) throw new Error('said twice: ' + key);
        words[key] = { en, es };
    }
}

/**
 * The text of a key; `{name}` in it becomes the value of that name. What shows it changes with the language.
 *
 * @param {string} key
 * @param {Record<string, string | number>} [values]
 */
export function say(key, values = {}) {
    const texts = words[key];
    if (!texts) throw new Error('no words for ' + key);
    return texts[language.value].replace(/\{(\w+)\}/g, (whole, name) => String(values[name] ?? whole));
}

/** The reader's own of two texts, for those that the server sends. @param {Texts} texts */
export const localized = (texts) => texts[language.value] || texts.en;
