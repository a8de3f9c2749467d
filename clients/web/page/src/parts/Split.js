// A draggable divider between two panels.
import { html } from './html.js';

const STEP = 16;

/**
 * Renders a divider that resizes a panel between `least` and `most` pixels, by pointer or arrow keys.
 *
 * @param {{
 *   label: string, size: number, least: number, most: number, onSize: (pixels: number) => void,
 *   side: 'start' | 'end', flat?: boolean,
 * }} given `size` is that of the part at `side` of the line: left or right, and with `flat` above or below
 */
export function Split({ label, size, least, most, onSize, side, flat }) {
    const sign = side === 'start' ? 1 : -1;
    /** @param {number} desired */
    const set = (desired) => onSize(Math.round(Math.max(least, Math.min(most, desired))));

    /** @param {PointerEvent & { currentTarget: HTMLElement }} event */
    function startDrag(event) {
        const line = event.currentTarget;
        const from = flat ? event.clientY : event.clientX;
        const sizeThen = size;
        line.setPointerCapture(event.pointerId);
        line.classList.add('moving');
        /** @param {PointerEvent} now */
        line.onpointermove = (now) => set(sizeThen + sign * ((flat ? now.clientY : now.clientX) - from));
        line.onlostpointercapture = () => {
            line.onpointermove = null;
            line.classList.remove('moving');
        };
    }

    /** @param {KeyboardEvent} event */
    function move(event) {
        const by = { ArrowRight: STEP, ArrowDown: STEP, ArrowLeft: -STEP, ArrowUp: -STEP }[event.key];
        if (!by) return;
        event.preventDefault();
        set(size + sign * by);
    }

    return html`<div
        class="split"
        role="separator"
        tabindex="0"
        aria-label=${label}
        aria-orientation=${flat ? 'horizontal' : 'vertical'}
        aria-valuenow=${size}
        aria-valuemin=${least}
        aria-valuemax=${most}
        onPointerDown=${startDrag}
        onKeyDown=${move}
    />`;
}
