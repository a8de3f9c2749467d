// The page's controls, listed from its sources, and a build of the page in which each control says when it is pressed.
// The list does not depend on what a test shows, so a button that no test ever sees is in it too.
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

export const SOURCES = fileURLToPath(new URL('../src', import.meta.url));
/** The browsers of all tests append to this file: a `Press` in each line. */
export const PRESSES = process.env.PANAL_PRESSES ?? fileURLToPath(new URL('../../target/presses', import.meta.url));

/** @typedef {{ id: string, file: string, line: number, text: string }} Control `text`: its line */
/** @typedef {{ id: string, label?: string, others?: string[] }} Press `others`: the labels of all that the same source showed then */

const TAG = /<(?:a|button|summary|\$\{Button\})(?=[\s>])/;
const HANDLER = /\bon(?:Click|AuxClick|DblClick|ContextMenu|Select|Submit|Input|Change|Drop)(?:=\$\{|: |\([^()]*\) \{)/;
const CONTROL = new RegExp(`(${TAG.source})|${HANDLER.source}`, 'g');
const COMMENT = /\/\*\*\s[^]*?\*\/|^\s*\/\/.*$/gm;

/** Where the expression ends that begins at `start`; JavaScript's own parser decides. @param {string} source @param {number} start */
function endOfExpression(source, start) {
    for (const { index } of source.slice(start).matchAll(/[,}]/g)) {
        if (isExpression(source.slice(start, start + index))) return start + index;
    }
    throw new Error('a handler has no end: ' + source.slice(start, start + 80));
}

/** @param {string} text */
function isExpression(text) {
    try {
        return Boolean(new Function(`return (${text}\n)`));
    } catch {
        return false;
    }
}

/**
 * The controls of a file, and its text with a mark at each: a tag gets an attribute, and a handler is wrapped.
 *
 * @param {string} file @param {string} source
 */
export function marked(file, source) {
    const code = source.replace(COMMENT, (comment) => comment.replace(/./g, ' '));
    const lines = source.split('\n');
    /** @type {Control[]} */
    const controls = [];
    /** @type {[number, string][]} */
    const insertions = [];
    for (const match of code.matchAll(CONTROL)) {
        const line = code.slice(0, match.index).split('\n').length;
        const text = lines[line - 1].trim();
        // Without the line's number, a press still counts after an edit elsewhere in the file.
        const id = createHash('sha256').update([file, text, controls.filter((control) => control.text === text).length].join()).digest('hex').slice(0, 10);
        controls.push({ id, file, line, text });
        const start = match.index + match[0].length;
        if (match[1]) insertions.push([start, ` data-control-${id}=""`]);
        else if (match[0].endsWith(') {')) insertions.push([start, `globalThis.pressed({ id: '${id}' });`]);
        else insertions.push([start, `globalThis.watched('${id}', `], [endOfExpression(code, start), ')']);
    }
    insertions.sort(([one], [other]) => other - one);
    return { controls, text: insertions.reduce((text, [at, more]) => text.slice(0, at) + more + text.slice(at), source) };
}

/** The page's scripts, each with its name and text. @param {string} sources */
export const scriptsIn = (sources) =>
    readdirSync(sources, { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.js'))
        .sort()
        .map((file) => ({ file, source: readFileSync(join(sources, file), 'utf8') }));

/** Runs in the browser before the page does, and reports each press to the test. */
function watch() {
    const own = /** @type {any} */ (globalThis);
    /** @param {string} id @param {unknown} handler */
    own.watched = (id, handler) =>
        typeof handler === 'function' ? (/** @type {unknown[]} */ ...args) => (own.pressed({ id }), handler(...args)) : handler;
    /** @param {Element} control */
    const labelOf = (control) => control.getAttribute('aria-label') ?? document.createTreeWalker(control, NodeFilter.SHOW_TEXT, (text) => (text.textContent?.trim() ? 1 : 3)).nextNode()?.textContent?.trim() ?? '';
    /** @param {Event} event */
    function report(event) {
        const control = event.target instanceof Element && event.target.closest('a, button, summary');
        if (!control) return;
        for (const mark of control.getAttributeNames().filter((name) => name.startsWith('data-control-'))) {
            // The heads of columns all sort by the same code.
            const others = document.documentElement.lang === 'en' && !control.closest('th') ? [...document.querySelectorAll(`[${mark}]:not(:disabled)`)].map(labelOf) : [];
            own.pressed({ id: mark.slice('data-control-'.length), label: labelOf(control), others: [...new Set(others)] });
        }
    }
    addEventListener('click', report, { capture: true });
}

/** The page's scripts with their marks, by name; the first to load is `main.js`. @param {string} [sources] */
export async function markedBuild(sources = SOURCES) {
    const { outputFiles } = await build({
        entryPoints: [join(sources, 'main.js')],
        nodePaths: [join(SOURCES, '../node_modules')],
        outdir: '/',
        write: false,
        bundle: true,
        splitting: true,
        format: 'esm',
        target: 'es2022',
        chunkNames: 'marked-[hash]',
        plugins: [
            {
                name: 'marks',
                setup: (plugin) =>
                    plugin.onLoad({ filter: /\.js$/ }, ({ path }) =>
                        path.startsWith(sources) ? { contents: marked(relative(sources, path), readFileSync(path, 'utf8')).text } : null,
                    ),
            },
        ],
    });
    return { scripts: new Map(outputFiles.map((outputFile) => [basename(outputFile.path), outputFile.text])), watch };
}

/**
 * What no test has pressed. One place in the sources may show several controls, such as a menu made from a list: then
 * each of them counts whose label is among the page's own words, and is not the name of a thing.
 *
 * @param {Press[]} presses @param {string} [sources]
 * @returns {(Control & { label?: string })[]}
 */
export function unpressed(presses, sources = SOURCES) {
    const scripts = scriptsIn(sources);
    const words = scripts.filter(({ file }) => file.endsWith('words.js')).map(({ source }) => source).join();
    return scripts
        .flatMap(({ file, source }) => marked(file, source).controls)
        .flatMap((control) => {
            const own = presses.filter(({ id }) => id === control.id);
            if (!own.length) return [control];
            return [...new Set(own.flatMap(({ others }) => others ?? []))]
                .filter((label) => label && [`'${label}'`, `"${label}"`].some((quoted) => words.includes(quoted)))
                .filter((label) => !own.some((press) => press.label === label))
                .map((label) => ({ ...control, label }));
        });
}
