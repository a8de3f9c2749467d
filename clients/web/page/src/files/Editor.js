// The editor for one file. CodeMirror is loaded when the first file is opened.
import { useEffect, useRef } from 'preact/hooks';
import { html } from '../parts/html.js';

/**
 * Renders a text editor, which is recreated when `path` changes.
 *
 * @param {{
 *   path: string, text: string, reader: { current: () => string }, onChange: () => void, onSave: () => void,
 * }} given `reader` receives a function that returns the current text
 */
export function Editor({ path, text, reader, onChange, onSave }) {
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const newest = useRef({ onChange, onSave });
    newest.current = { onChange, onSave };
    useEffect(() => {
        /** @type {import('codemirror').EditorView | undefined} */
        let view;
        let isGone = false;
        // A file keeps the line ending that it has throughout.
        const ending = text.includes('\r\n') && !/(?<!\r)\n|\r(?!\n)/.test(text) ? '\r\n' : '\n';
        reader.current = () => view?.state.doc.sliceString(0, undefined, ending) ?? text;
        import('./editing.js').then(({ edit }) => {
            if (isGone || !place.current) return;
            view = edit(place.current, path, text.replaceAll(ending, '\n'), newest);
            view.focus();
        });
        return () => {
            isGone = true;
            view?.destroy();
        };
    }, [path]);
    return html`<div class="editor" ref=${place} />`;
}
