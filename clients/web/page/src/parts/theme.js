// Selects the light or dark theme, by the user's choice or the system's setting.
import { computed, effect, signal } from '@preact/signals';
import { language, say, setLanguage } from '../words.js';
import { html } from './html.js';
import { createStoredSignal } from './kept.js';
import { Menu } from './Menu.js';

const chosen = createStoredSignal('theme', /** @type {'system' | 'light' | 'dark'} */ ('system'));
const system = matchMedia('(prefers-color-scheme: dark)');
const isSystemDark = signal(system.matches);
system.onchange = () => (isSystemDark.value = system.matches);

/** Whether the page is dark now. */
export const isDark = computed(() => (chosen.value === 'system' ? isSystemDark.value : chosen.value === 'dark'));

effect(() => {
    if (chosen.value === 'system') delete document.documentElement.dataset.theme;
    else document.documentElement.dataset.theme = chosen.value;
});

/** Renders the language and theme menus of a page's header. */
export function Preferences() {
    const themes = /** @type {const} */ (['system', 'light', 'dark']);
    return html`<${Menu}
            icon="globe"
            kind="quiet"
            label=${language.value.toUpperCase()}
            tip=${say('parts.language')}
            items=${[
                { label: 'English', checked: language.value === 'en', onSelect: () => setLanguage('en') },
                { label: 'Español', checked: language.value === 'es', onSelect: () => setLanguage('es') },
            ]}
        />
        <${Menu}
            icon="sun"
            bare
            kind="quiet"
            label=${say('parts.theme')}
            items=${themes.map((theme) => ({
                label: say('parts.theme.' + theme),
                checked: chosen.value === theme,
                onSelect: () => (chosen.value = theme),
            }))}
        />`;
}
