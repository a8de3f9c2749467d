// Things to press.
import { html } from './html.js';
import { Icon } from './Icon.js';

/**
 * A button with an icon, a text, or both. With `bare` the text is its name and its tip, and only the icon is seen.
 *
 * @param {{
 *   label: string, icon?: import('./Icon.js').IconName, bare?: boolean, small?: boolean,
 *   kind?: 'main' | 'danger' | 'quiet', busy?: boolean, disabled?: boolean, pressed?: boolean, tip?: string,
 *   class?: string, type?: string, onClick?: (event: MouseEvent) => void, [attribute: string]: unknown,
 * }} given
 */
export function Button({ label, icon, bare, small, kind, busy, disabled, pressed, tip, type, ...more }) {
    const classes = ['button', kind, small && 'small', bare && 'bare', more.class].filter(Boolean).join(' ');
    return html`<button
        type=${type ?? 'button'}
        ...${more}
        class=${classes}
        disabled=${disabled || busy}
        aria-pressed=${pressed === undefined ? undefined : String(pressed)}
        aria-label=${more['aria-label'] ?? (bare ? label : undefined)}
        title=${tip ?? (bare ? label : undefined)}
    >
        ${busy ? html`<span class="spinner" />` : icon && html`<${Icon} name=${icon} />`}${!bare && label}
    </button>`;
}
