// The drop-down menu component.
import { useId, useRef } from 'preact/hooks';
import { Button } from './Button.js';
import { html } from './html.js';
import { Icon } from './Icon.js';

const EDGE = 8;

/**
 * @typedef {{
 *   label: string, hint?: string, icon?: import('./Icon.js').IconName, danger?: boolean, disabled?: boolean,
 *   checked?: boolean, onSelect: () => void,
 * } | 'line' | { title: string }} Item
 */

/** Puts the list below its button, or above where there is no room below. @param {HTMLElement} list @param {DOMRect} button */
function place(list, button) {
    const { width, height } = list.getBoundingClientRect();
    const hasRoom = button.bottom + 4 + height < innerHeight - EDGE;
    const top = hasRoom ? button.bottom + 4 : Math.max(EDGE, button.top - 4 - height);
    const left = button.left + width < innerWidth - EDGE ? button.left : button.right - width;
    list.style.top = top + 'px';
    list.style.left = Math.max(EDGE, Math.min(left, innerWidth - width - EDGE)) + 'px';
}

/**
 * Renders a button that opens a menu with keyboard navigation.
 *
 * @param {{ items: Item[], label: string, [button: string]: unknown }} given other properties are passed to `Button`
 */
export function Menu({ items, ...button }) {
    const id = useId();
    const list = useRef(/** @type {HTMLElement | null} */ (null));
    const opener = useRef(/** @type {HTMLElement | null} */ (null));
    const entries = () => [...(list.current?.querySelectorAll('button:not(:disabled)') ?? [])].map((button) => /** @type {HTMLElement} */ (button));

    /** @param {MouseEvent & { currentTarget: HTMLElement }} event */
    function open(event) {
        opener.current = event.currentTarget;
        if (list.current?.matches(':popover-open')) return list.current.hidePopover();
        list.current?.showPopover();
        if (list.current) place(list.current, event.currentTarget.getBoundingClientRect());
        entries()[0]?.focus();
    }

    /** @param {KeyboardEvent} event */
    function move(event) {
        const all = entries();
        const at = all.indexOf(/** @type {HTMLElement} */ (document.activeElement));
        const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
        if (to !== undefined) {
            event.preventDefault();
            all.at(to % all.length)?.focus();
        } else if (event.key === 'Tab' || event.key === 'Escape') {
            event.preventDefault();
            list.current?.hidePopover();
            opener.current?.focus();
        }
    }

    /** @param {Exclude<Item, 'line' | { title: string }>} item */
    function select(item) {
        list.current?.hidePopover();
        opener.current?.focus();
        item.onSelect();
    }

    return html`<${Button} ...${button} aria-haspopup="menu" aria-controls=${id} onClick=${open} />
        <div id=${id} class="menu" role="menu" aria-label=${button.label} popover="auto" ref=${list} onKeyDown=${move}>
            ${items.map((item) => {
                if (item === 'line') return html`<hr />`;
                if ('title' in item) return html`<div class="title" role="presentation">${item.title}</div>`;
                return html`<button
                    type="button"
                    tabindex="-1"
                    role=${item.checked === undefined ? 'menuitem' : 'menuitemcheckbox'}
                    aria-checked=${item.checked === undefined ? undefined : String(item.checked)}
                    disabled=${item.disabled}
                    onClick=${() => select(item)}
                >
                    ${item.icon && html`<${Icon} name=${item.icon} />`}
                    <span class="grow">${item.label}${item.hint && html`<small>${item.hint}</small>`}</span>
                    ${item.checked && html`<${Icon} name="check" />`}
                </button>`;
            })}
        </div>`;
}
