// The tab bar component, with keyboard navigation.
import { useEffect, useRef } from 'preact/hooks';
import { html } from './html.js';
import { Icon } from './Icon.js';

/**
 * Renders a row of tabs. The caller renders the content, with `role="tabpanel"` and the id that `panel` returns for the tab's
 * key.
 *
 * @param {{
 *   label: string, chosen: string, onChoose: (key: string, isEntered: boolean) => void, panel: (key: string) => string,
 *   tabs: { key: string, label: unknown, title?: string, onClose?: () => void }[],
 * }} given `isEntered`: it was pressed, and not only passed with the
 *     arrow keys; `onClose`: the Delete key, or the middle button of the mouse, closes it
 */
export function Tabs({ label, tabs, chosen, onChoose, panel }) {
    const row = useRef(/** @type {HTMLElement | null} */ (null));
    useEffect(() => {
        row.current?.querySelector('[aria-selected=true]')?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    }, [chosen, tabs.length]);
    /** @param {KeyboardEvent & { currentTarget: HTMLElement }} event */
    function move(event) {
        const at = tabs.findIndex((tab) => tab.key === chosen);
        if (event.key === 'Delete') return tabs[at]?.onClose?.();
        const to = { ArrowRight: at + 1, ArrowLeft: at - 1, Home: 0, End: -1 }[event.key];
        if (to === undefined) return;
        event.preventDefault();
        const next = /** @type {typeof tabs[number]} */ (tabs.at(to % tabs.length));
        onChoose(next.key, false);
        const list = event.currentTarget;
        requestAnimationFrame(() => /** @type {HTMLElement | null} */ (list.querySelector('[aria-selected=true]'))?.focus());
    }
    /**
     * Handles a click on a tab's close icon. Keyboard users press Delete.
     *
     * @param {Event} event
     * @param {typeof tabs[number]} tab
     */
    function close(event, tab) {
        event.stopPropagation();
        tab.onClose?.();
    }
    return html`<div class="tabs" role="tablist" ref=${row} aria-label=${label} onKeyDown=${move}>
        ${tabs.map(
            (tab) => html`<button
                type="button"
                role="tab"
                key=${tab.key}
                title=${tab.title}
                aria-keyshortcuts=${tab.onClose ? 'Delete' : undefined}
                aria-selected=${String(tab.key === chosen)}
                aria-controls=${tab.key === chosen ? panel(tab.key) : undefined}
                tabindex=${tab.key === chosen ? 0 : -1}
                onClick=${() => onChoose(tab.key, true)}
                onAuxClick=${(/** @type {MouseEvent} */ event) => event.button === 1 && tab.onClose?.()}
            >
                ${tab.label}
                ${tab.onClose && html`<span class="tab-close" aria-hidden="true" onClick=${(/** @type {Event} */ event) => close(event, tab)}><${Icon} name="close" /></span>`}
            </button>`,
        )}
    </div>`;
}
