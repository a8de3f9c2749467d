// The templates, asked for once.
import { computed, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { localized } from '../words.js';

const known = signal(/** @type {Template[] | null} */ (null));

/** With their titles in the reader's language as `text`; none until they have come. */
const templates = computed(() => (known.value ?? []).map((template) => ({ ...template, text: localized(template.title) || template.name })));

/** Asks anew: one was added or removed. */
export async function refreshTemplates() {
    known.value = (await attempt(() => ask('GET', '/api/templates'))) ?? known.value;
}

export function useTemplates() {
    useEffect(() => {
        if (!known.value) refreshTemplates();
    }, []);
    return templates;
}
