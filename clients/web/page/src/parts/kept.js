// Persists the state of the user interface in local storage.
import { effect, signal } from '@preact/signals';

/**
 * Creates a signal that is saved in local storage, and so survives a reload. `first` is the default value.
 *
 * @template T
 * @param {string} name
 * @param {T} first
 * @returns {import('@preact/signals').Signal<T>}
 */
export function createStoredSignal(name, first) {
    const key = 'panal.' + name;
    const before = localStorage.getItem(key);
    const value = signal(before === null ? first : /** @type {T} */ (JSON.parse(before)));
    effect(() => localStorage.setItem(key, JSON.stringify(value.value)));
    return value;
}
