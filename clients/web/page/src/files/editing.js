// Configures CodeMirror. This module is loaded only when a file is opened.
import { indentWithTab } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, indentUnit, StreamLanguage, syntaxHighlighting } from '@codemirror/language';
import { linter, lintGutter } from '@codemirror/lint';
import { EditorState } from '@codemirror/state';
import { keymap } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { basicSetup, EditorView } from 'codemirror';
import { parseAllDocuments } from 'yaml';

const theme = EditorView.theme({
    '&': { height: '100%', fontSize: '13px', backgroundColor: 'var(--surface)', color: 'var(--text)' },
    '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '20px' },
    '.cm-content': { caretColor: 'var(--text)' },
    '.cm-cursor': { borderLeftColor: 'var(--text)' },
    '.cm-gutters': { backgroundColor: 'var(--surface)', color: 'var(--text-soft)', border: 'none' },
    '.cm-activeLine, .cm-activeLineGutter': { backgroundColor: 'var(--hover)' },
    '&.cm-focused': { outline: 'none' },
    '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': {
        backgroundColor: 'var(--accent-soft)',
    },
    '.cm-panels': { backgroundColor: 'var(--raised)', color: 'var(--text)' },
    '.cm-tooltip': { backgroundColor: 'var(--raised)', border: '1px solid var(--line)' },
});

const colours = HighlightStyle.define([
    { tag: [tags.propertyName, tags.definition(tags.propertyName), tags.keyword], color: 'var(--busy)' },
    { tag: [tags.string, tags.special(tags.string)], color: 'var(--good)' },
    { tag: [tags.number, tags.bool, tags.null, tags.atom], color: 'var(--accent-text)' },
    { tag: [tags.comment, tags.meta], color: 'var(--text-soft)' },
    { tag: tags.invalid, color: 'var(--bad)' },
]);

/** A minimal highlighter for shell scripts and Dockerfiles: comments, strings, variables and a line's first word. */
const script = StreamLanguage.define({
    startState: () => ({ isFirst: true }),
    token(stream, state) {
        if (stream.sol()) state.isFirst = true;
        if (stream.eatSpace()) return null;
        if (stream.match(/^#.*/)) return 'comment';
        if (stream.match(/^"(\\.|[^"])*"?|^'[^']*'?/)) return 'string';
        if (stream.match(/^\$\{?\w+\}?/)) return 'atom';
        const isFirst = state.isFirst;
        state.isFirst = false;
        stream.match(/^[^\s"'$]+/) || stream.next();
        return isFirst ? 'keyword' : null;
    },
});

/**
 * Returns the document's YAML syntax errors.
 *
 * @param {EditorView} view
 * @returns {import('@codemirror/lint').Diagnostic[]}
 */
function findYamlErrors(view) {
    const documents = parseAllDocuments(view.state.doc.toString(), { prettyErrors: false, merge: true });
    const found = 'empty' in documents ? documents.errors : documents.flatMap((parsed) => parsed.errors);
    const end = view.state.doc.length;
    return found.map(({ pos: [from, to], message }) => ({ from: Math.min(from, end), to: Math.min(to, end), severity: 'error', message }));
}

/**
 * Creates a CodeMirror editor inside `parent`.
 *
 * @param {HTMLElement} parent
 * @param {string} path the file's path, whose suffix selects the syntax
 * @param {string} text
 * @param {{ current: { onChange: () => void, onSave: () => void } }} heard
 */
export function edit(parent, path, text, heard) {
    const save = () => (heard.current.onSave(), true);
    return new EditorView({
        parent,
        state: EditorState.create({
            doc: text,
            extensions: [
                keymap.of([{ key: 'Mod-s', run: save, preventDefault: true }, indentWithTab]),
                basicSetup,
                text.includes('\r') ? EditorState.lineSeparator.of('\n') : [],
                /\.(ya?ml|json)$/.test(path) ? [yaml(), linter(findYamlErrors), lintGutter()] : /(\.sh|file|\.conf|\.env)$/i.test(path) ? script : [],
                indentUnit.of('  '),
                theme,
                syntaxHighlighting(colours),
                EditorView.contentAttributes.of({ 'aria-label': path, tabindex: '0' }),
                EditorView.updateListener.of((update) => update.docChanged && heard.current.onChange()),
            ],
        }),
    });
}
