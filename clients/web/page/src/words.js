// Translates the user interface into English or Spanish.
import { signal } from '@preact/signals';

/** @typedef {'en' | 'es'} Language */

const KEPT = 'panal.language';
const kept = localStorage.getItem(KEPT);
const first = kept ?? (navigator.languages.find((locale) => /^(en|es)\b/.test(locale)) ?? 'en').slice(0, 2);

export const language = signal(/** @type {Language} */ (first === 'es' ? 'es' : 'en'));
document.documentElement.lang = language.value;

/** Switches the page's language, and saves the choice in local storage. @param {Language} next */
export function setLanguage(next) {
    language.value = next;
    localStorage.setItem(KEPT, next);
    document.documentElement.lang = next;
}

/** @type {Record<string, Texts>} */
const words = {};

/**
 * Registers a folder's translations, and throws on a duplicate key. A key begins with the folder's name: `home.start`.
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
 * Returns a key's translation, with each `{name}` replaced from `values`. Throws for an unknown key.
 *
 * A component that calls this function renders again when the language changes.
 *
 * @param {string} key
 * @param {Record<string, string | number>} [values]
 */
export function say(key, values = {}) {
    const texts = words[key];
    if (!texts) throw new Error('no words for ' + key);
    return texts[language.value].replace(/\{(\w+)\}/g, (whole, name) => String(values[name] ?? whole));
}

/**
 * Selects the user's language from a text that the server sends in several languages. Falls back to English.
 *
 * @param {Texts} texts
 */
export const localize = (texts) => texts[language.value] || texts.en;
