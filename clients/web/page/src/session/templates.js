// Fetches and caches the session templates.
import { computed, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { localize } from '../words.js';

const known = signal(/** @type {Template[] | null} */ (null));

/** The templates, each with the translated title as `text`. Empty until loaded. */
const templates = computed(() => (known.value ?? []).map((template) => ({ ...template, text: localize(template.title) || template.name })));

/** Fetches the templates again, such as after a template was added or removed. */
export async function refreshTemplates() {
    known.value = (await attempt(() => ask('GET', '/api/templates'))) ?? known.value;
}

/** Returns the signal with the templates, which are fetched on first use. */
export function useTemplates() {
    useEffect(() => {
        if (!known.value) refreshTemplates();
    }, []);
    return templates;
}
