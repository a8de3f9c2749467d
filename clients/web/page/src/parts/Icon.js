// SVG icons, in the colour of the surrounding text.
import { html } from './html.js';

/** The icons' SVG paths: strokes only, in a 16 by 16 box. */
const SHAPES = {
    add: 'M8 3v10M3 8h10',
    close: 'M4 4l8 8M12 4l-8 8',
    down: 'M4 6.5l4 4 4-4',
    right: 'M6.5 4l4 4-4 4',
    left: 'M9.5 4l-4 4 4 4',
    more: 'M3.5 7.5v1M8 7.5v1M12.5 7.5v1M3 8h1M7.5 8h1M12 8h1',
    check: 'M3 8.5l3.5 3.5L13 4.5',
    clock: 'M8 14A6 6 0 108 2a6 6 0 000 12zM8 4.8V8l2.2 1.6',
    copy: 'M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3',
    search: 'M7 11.5a4.5 4.5 0 100-9 4.5 4.5 0 000 9zM10.3 10.3L14 14',
    grid: 'M2.5 2.5h4.5V7H2.5zM9 2.5h4.5V7H9zM2.5 9h4.5v4.5H2.5zM9 9h4.5v4.5H9z',
    tabs: 'M2 5.5h12v8H2zM2 5.5v-3h5v3',
    bin: 'M2.5 4.5h11M6 4.5v-2h4v2M4 4.5l.7 9h6.6l.7-9M6.7 7v4M9.3 7v4',
    upload: 'M8 10.5v-8M4.8 5.5L8 2.3l3.2 3.2M2.5 10v3.5h11V10',
    download: 'M8 2.5v8M4.8 7.5L8 10.7l3.2-3.2M2.5 10v3.5h11V10',
    folder: 'M2 4.5v8.5h12V5.5H8L6.5 3H2z',
    file: 'M4 1.8h5.2L12.5 5v9.2H4zM9 2v3.3h3.3',
    link: 'M9.5 2.5h4v4M13.3 2.7L7.5 8.5M11.5 9.5v4h-9v-9h4',
    share: 'M11 9.8a2 2 0 110 4 2 2 0 010-4zM11 2.2a2 2 0 110 4 2 2 0 010-4zM4 6a2 2 0 110 4 2 2 0 010-4zM5.8 7.1l3.4-1.9M5.8 8.9l3.4 1.9',
    save: 'M2.5 2.5h8.7l2.3 2.3v8.7h-11zM5 2.5v3.7h5V2.5M5 13.5V9.3h6v4.2',
    wrench: 'M13.6 4.2a3.6 3.6 0 01-4.9 4.4l-4.4 4.9a1.3 1.3 0 01-1.9-1.9l4.9-4.4a3.6 3.6 0 014.5-4.8L9.6 4.6l.4 1.5 1.5.4z',
    bolt: 'M9 1.8L3.5 9H8l-1 5.2L12.5 7H8z',
    sun: 'M8 10.8a2.8 2.8 0 100-5.6 2.8 2.8 0 000 5.6zM8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7',
    globe: 'M8 14A6 6 0 108 2a6 6 0 000 12zM2 8h12M8 2c3.4 3.4 3.4 8.6 0 12M8 2c-3.4 3.4-3.4 8.6 0 12',
    panel: 'M2 3h12v10H2zM9.8 3v10',
    side: 'M2 3h12v10H2zM6.2 3v10',
    power: 'M8 2v5.5M4.8 4.2a5 5 0 106.4 0',
    play: 'M5 3l8 5-8 5z',
    pause: 'M5.5 3.5v9M10.5 3.5v9',
    unplug: 'M6 2v3.5M10 2v3.5M4 5.5h8v2.2a4 4 0 01-8 0zM8 11.7V14',
    slow: 'M2 12a6 6 0 1112 0M8 12l3-4',
    lossy: 'M2 8h2M6.5 8h1M10 8h.5M13 8h1M2 4h12M2 12h12',
    disk: 'M8 6.2c3.3 0 5.5-.9 5.5-2S11.3 2.2 8 2.2s-5.5.9-5.5 2 2.2 2 5.5 2zM2.5 4.2v7.6c0 1.1 2.2 2 5.5 2s5.5-.9 5.5-2V4.2M2.5 8c0 1.1 2.2 2 5.5 2s5.5-.9 5.5-2',
    crown: 'M2.5 12.5h11M2.5 10L2 4.5l3.3 2.3L8 3l2.7 3.8L14 4.5 13.5 10z',
    terminal: 'M2 3h12v10H2zM4.5 6l2 2-2 2M8.5 10.5h3',
    text: 'M2.5 13L6.5 3l4 10M3.8 9.8h5.4M11.5 8.5v4M13.5 10.5h-4',
    list: 'M2 3h12v10H2zM2 6.3h12M2 9.7h12M6 3v10',
    keys: 'M1.5 4h13v8h-13zM4 6.5h.01M6.7 6.5h.01M9.3 6.5h.01M12 6.5h.01M5 9.5h6',
    all: 'M8 9a1 1 0 100-2 1 1 0 000 2zM5 5a4.2 4.2 0 000 6M11 5a4.2 4.2 0 010 6M2.9 3a7 7 0 000 10M13.1 3a7 7 0 010 10',
    book: 'M8 4C6.5 2.8 4.5 2.5 2 2.5v10c2.5 0 4.5.3 6 1.5 1.5-1.2 3.5-1.5 6-1.5v-10c-2.5 0-4.5.3-6 1.5zM8 4v10',
    person: 'M8 2.5a2.5 2.5 0 100 5 2.5 2.5 0 000-5zM3 13.5c0-2.2 2.2-3.7 5-3.7s5 1.5 5 3.7',
    people: 'M6 7.5a2.5 2.5 0 100-5 2.5 2.5 0 000 5zM1.5 13.5c0-2.5 2-4 4.5-4s4.5 1.5 4.5 4M11 7.5a2 2 0 100-4M12.5 9.8c1.3.6 2 1.9 2 3.7',
    warning: 'M8 2L1.5 13.5h13zM8 6.5v3.2M8 11.7h.01',
    up: 'M8 13V3M4 7l4-4 4 4',
    pulse: 'M1.5 8.5h3L6.5 3l3 10 2-4.5h3',
    lines: 'M2.5 3.5h11M2.5 6.5h7M2.5 9.5h11M2.5 12.5h5',
    box: 'M8 1.8l5.5 3v6.4l-5.5 3-5.5-3V4.8zM2.5 4.8l5.5 3 5.5-3M8 7.8v6.4',
    layers: 'M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3',
    server: 'M2.5 2.5h11V7h-11zM2.5 9h11v4.5h-11zM5 4.8h.01M5 11.3h.01',
    lock: 'M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 015 0v2',
    back: 'M5.5 2.5l-3 3 3 3M2.5 5.5h7a4 4 0 010 8H6',
    again: 'M13.5 8a5.5 5.5 0 11-1.8-4.1M13.5 2v3.5H10',
};

/** @typedef {keyof typeof SHAPES} IconName */

/** Renders a decorative icon, hidden from screen readers. @param {{ name: IconName }} given */
export function Icon({ name }) {
    return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${SHAPES[name]} /></svg>`;
}

/** Renders Panal's logo, a honeycomb cell. */
export function Cell() {
    return html`<svg class="cell" viewBox="0 0 32 32" width="24" height="24" aria-hidden="true">
        <path d="M16 2.5 27.7 9.25v13.5L16 29.5 4.3 22.75V9.25z" fill="var(--accent)" />
        <path d="M16 10.2 21 13.1v5.8L16 21.8 11 18.9v-5.8z" fill="var(--surface)" />
    </svg>`;
}
