// The shared button component.
import { html } from './html.js';
import { Icon } from './Icon.js';

/**
 * Renders a button with an icon, a label, or both. With `bare`, only the icon is visible, and the label becomes the tooltip and
 * accessible name.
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
