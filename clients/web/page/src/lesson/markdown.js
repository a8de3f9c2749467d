// Converts a lesson's Markdown to DOM nodes. Lessons are untrusted, so active content is removed.
import DOMPurify from 'dompurify';
import MarkdownIt from 'markdown-it';
import { parseAction } from './actions.js';

/** @typedef {{ text: string, language: string, inline: boolean, action: import('./actions.js').Action }} Block */

/** The placeholder origin of links to a machine's port. No real host has this name. */
export const PORT = 'https://port.invalid/';

const TRAFFIC = /\{\{\s*TRAFFIC_HOST(\d)_(\d+)\s*\}\}/gi;
const SELECTOR = /\{\{\s*TRAFFIC_SELECTOR\s*\}\}/gi;
const KATACODA = /https?:\/\/\[\[HOST(\d?)_SUBDOMAIN\]\]-(\d+)-\[\[KATACODA_HOST\]\]\.environments\.katacoda\.com/gi;
const ACTION = /^\s?\{\{([^{}]*)\}\}/;

const markdown = new MarkdownIt({ html: true, linkify: true });

/**
 * Adds a code block to `env.blocks`, and returns the HTML of a placeholder element.
 *
 * @param {any} env
 * @param {Block} block
 * @param {string} tag
 */
function registerBlock(env, block, tag) {
    env.blocks.push(block);
    return `<${tag} data-block="${env.blocks.length - 1}"></${tag}>`;
}

markdown.renderer.rules.fence = (tokens, at, _options, env) => {
    const { info, content } = tokens[at];
    const [, language, words] = /** @type {RegExpMatchArray} */ (info.match(/^\s*([^\s{]*)[^{]*(?:\{\{(.*)\}\})?/));
    return registerBlock(env, { text: content.replace(/\n$/, ''), language, inline: false, action: parseAction(words) }, 'pre');
};

markdown.renderer.rules.code_inline = (tokens, at, _options, env) => {
    const { content, meta } = tokens[at];
    return registerBlock(env, { text: content, language: '', inline: true, action: parseAction(String(meta?.words ?? '')) }, 'code');
};

// `code`{{exec}}: the braces belong to the code before them.
markdown.core.ruler.push('actions', (state) => {
    for (const { children } of state.tokens) {
        children?.forEach((token, at) => {
            const next = children[at + 1];
            const words = token.type === 'code_inline' && next?.type === 'text' && next.content.match(ACTION);
            if (!words) return;
            token.meta = { words: words[1] };
            next.content = next.content.slice(words[0].length);
        });
    }
});

/**
 * Moves each `{{...}}` annotation from a closing code fence to the opening fence, because Markdown allows no text after a closing
 * fence.
 *
 * @param {string} text
 */
function withActionsFirst(text) {
    const lines = text.split(/\r?\n/);
    let opened = -1;
    let fence = '';
    lines.forEach((line, at) => {
        const found = line.match(/^[\s>]*(`{3,}|~{3,})(.*)$/);
        if (!found) return;
        const [, marks, rest] = found;
        if (opened < 0) {
            // Triple backticks that close on the same line are inline code.
            if (marks[0] === '~' || !rest.includes('`')) [opened, fence] = [at, marks];
            return;
        }
        const words = rest.match(/^\s*(\{\{[^{}]*\}\})(.*)$/);
        if (!marks.startsWith(fence) || (rest.trim() && !words)) return;
        if (words) {
            lines[opened] += ' ' + words[1];
            lines[at] = line.slice(0, line.length - rest.length) + (words[2].trim() ? '\n' + words[2] : '');
        }
        opened = -1;
    });
    return lines.join('\n');
}

const ALLOWED = {
    ALLOWED_TAGS: [
        ...['a', 'abbr', 'b', 'blockquote', 'br', 'center', 'code', 'dd', 'del', 'details', 'div', 'dl', 'dt', 'em', 'figcaption'],
        ...['figure', 'h1', 'h2', 'h3', 'h4', 'h5', 'h6', 'hr', 'i', 'img', 'kbd', 'li', 'mark', 'ol', 'p', 'pre', 's', 'small'],
        ...['span', 'strong', 'sub', 'summary', 'sup', 'table', 'tbody', 'td', 'th', 'thead', 'tr', 'u', 'ul', 'var'],
    ],
    ALLOWED_ATTR: ['href', 'src', 'alt', 'title', 'open', 'width', 'height', 'colspan', 'rowspan', 'start', 'lang', 'data-block'],
    ALLOW_DATA_ATTR: false,
    ALLOW_ARIA_ATTR: false,
    RETURN_DOM_FRAGMENT: /** @type {const} */ (true),
};

/**
 * Renders Markdown as a sanitized fragment, and returns the code blocks separately.
 *
 * @param {string} text
 * @returns {{ content: DocumentFragment, blocks: Block[] }} `data-block` in the content is the number of the block that
 *     belongs there
 */
export function read(text) {
    /** @type {{ blocks: Block[] }} */
    const env = { blocks: [] };
    const linked = withActionsFirst(text)
        .replace(TRAFFIC, (_, host, port) => `${PORT}${host}/${port}`)
        .replace(KATACODA, (_, host, port) => `${PORT}${host || 1}/${port}`)
        .replace(SELECTOR, PORT);
    const content = DOMPurify.sanitize(markdown.render(linked, env), ALLOWED) ?? new DocumentFragment();
    return { content, blocks: env.blocks };
}
