// The file browser of a playground machine: the tree on the left, the open file on the right.
import { untracked, useSignal, useSignalEffect } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt, showToast } from '../parts/toasts.js';
import { mayLeave, useUnsaved } from '../parts/unsaved.js';
import { ask, readRefusal, Refusal } from '../server.js';
import { say } from '../words.js';
import { Editor } from './Editor.js';
import { openTree } from './directories.js';
import { Tree } from './Tree.js';
import { arrived, DISK_FULL, uploadAll } from './upload.js';

const MOST_BYTES = 4 << 20;
/** The status with which `RENAME` refuses to replace something. */
const TAKEN = 17;
const RENAME = `if [ -e "$1" ] || [ -L "$1" ]; then exit ${TAKEN}; fi; mkdir -p "$(dirname "$1")" && mv -T -- "$0" "$1"`;

/** Returns whether a path is a file or directory, or lies below it. @param {string} path @param {string} top */
const isWithin = (path, top) => (path + '/').startsWith(top + '/');

/**
 * Renders a machine's file browser, which creates, edits, uploads, renames and removes files.
 *
 * @typedef {{ path: string, text: string, isChanged: boolean, loads: number, draft?: string }} OpenFile `text`: as last read or
 *   saved; `draft`: what the editor begins with after a renaming
 * @param {{ place: string, machine: string, pane: string }} given `place` is `/api/sessions/KEY/machines/NAME`; `pane` is its pane's id
 */
export function FilesPane({ place, machine, pane }) {
    const tree = useMemo(() => openTree(place), [place]);
    const file = useSignal(/** @type {OpenFile | null} */ (null));
    const text = useRef(() => '');
    const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
    useUnsaved(file.value?.isChanged ? file.value.path : '', pane);
    useEffect(() => void tree.open('/root'), [tree]);
    useSignalEffect(() => {
        if (arrived.value) untracked(tree.refresh);
    });

    const url = (/** @type {string} */ path) => `${place}/files?path=${encodeURIComponent(path)}`;

    /** @param {{ path: string, directory: boolean, size: number }} entry */
    async function open(entry) {
        if (entry.directory) return tree.toggle(entry.path);
        if (entry.path === file.value?.path || !(await mayLeave(pane))) return;
        if (entry.size > MOST_BYTES) return showToast(say('files.tooBigToEdit'), 'bad');
        await attempt(async () => {
            const content = await read(entry.path);
            if (typeof content !== 'string') return showToast(say('files.noText', { path: entry.path }), 'bad');
            file.value = { path: entry.path, text: content, isChanged: false, loads: 0 };
        });
    }
    /** Fetches a file's text: null if it is not UTF-8, and undefined if `mayBeGone` and it is. @param {string} path @param {boolean} [mayBeGone] */
    async function read(path, mayBeGone) {
        const got = await fetch(url(path));
        if (got.status === 404 && mayBeGone) return undefined;
        if (!got.ok) throw await readRefusal(got);
        const bytes = new Uint8Array(await got.arrayBuffer());
        try {
            return bytes.includes(0) ? null : new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
        } catch {
            return null;
        }
    }
    /** Writes a file, and resolves to false if the disk is full. @param {string} path @param {string} content */
    async function write(path, content) {
        try {
            await ask('PUT', url(path), content);
            return true;
        } catch (failure) {
            if (!(failure instanceof Refusal && failure.status === DISK_FULL)) throw failure;
            showToast(say('files.diskFull', { machine }), 'bad');
            return false;
        }
    }
    const refresh = () =>
        attempt(async () => {
            await tree.refresh();
            const before = file.value;
            const content = before && (await read(before.path, true));
            if (before && file.value === before && !before.isChanged && typeof content === 'string' && content !== before.text) file.value = { path: before.path, text: content, isChanged: false, loads: before.loads + 1 };
        });
    const save = () =>
        attempt(async () => {
            const before = file.value;
            if (!before) return;
            const saved = text.current();
            const present = await read(before.path, true);
            const details = present && html`<pre class="card mono files-theirs">${present}</pre>`;
            const isOvertaken = present !== before.text && present !== saved;
            const [title, action] = present === undefined ? ['files.removedMeanwhile', 'files.create'] : ['files.changedMeanwhile', 'files.replace'];
            if (isOvertaken && !(await question({ title: say(title, { path: before.path }), details, action: say(action), danger: true }))) return;
            if (present !== saved && !(await write(before.path, saved))) return;
            if (file.value?.path === before.path) file.value = { ...before, text: saved, isChanged: text.current() !== saved };
        });
    async function create() {
        const field = { name: 'path', label: say('files.path'), value: tree.chosen.value + '/compose.yml', required: true, pattern: '/.+' };
        const formValues = await question({ title: say('files.new'), action: say('files.create'), fields: [field] });
        if (!formValues) return;
        const { path } = formValues;
        // A file that exists is opened, and keeps its text.
        const isThere = await attempt(async () => {
            const ran = await ask('POST', place + '/exec', { command: ['sh', '-c', 'test -e "$0"', path] });
            return ran.status === 0 || write(path, '');
        });
        await tree.refresh();
        if (isThere) await open({ path, directory: false, size: 0 });
    }
    /** @param {import('./directories.js').Entry} entry */
    async function remove({ path }) {
        if (!(await question({ title: say('files.remove', { path }), action: say('machine.removeAction'), danger: true }))) return;
        await attempt(async () => {
            await ask('DELETE', url(path));
            tree.forget(path);
            if (file.value && isWithin(file.value.path, path)) file.value = null;
        });
        await tree.refresh();
    }
    /** @param {import('./directories.js').Entry} entry */
    async function rename({ path }) {
        const field = { name: 'path', label: say('files.path'), value: path, required: true, pattern: '/.*[^\\/]' };
        const target = (await question({ title: say('files.rename'), action: say('files.rename'), fields: [field] }))?.path;
        if (!target || target === path) return;
        await attempt(async () => {
            const ran = await ask('POST', place + '/exec', { command: ['sh', '-c', RENAME, path, target] });
            if (ran.status === TAKEN) return showToast(say('files.taken', { path: target }), 'bad');
            if (ran.status !== 0) throw new Error(ran.errors.trim());
            tree.forget(path);
            const before = file.value;
            if (before && isWithin(before.path, path)) file.value = { ...before, path: target + before.path.slice(path.length), draft: text.current() };
        });
        await tree.refresh();
    }
    /** @param {Event & { currentTarget: HTMLInputElement }} event */
    function pick({ currentTarget }) {
        const files = [...(currentTarget.files ?? [])].map((file) => ({ file: file, path: file.name }));
        uploadAll(place, machine, tree.chosen.value, files);
        currentTarget.value = '';
    }

    const opened = file.value;
    return html`<div class="files">
        <div class="files-tree">
            <div class="files-tools">
                <span class="clip grow">${say('files.tree')}</span>
                <${Button} icon="add" bare small kind="quiet" label=${say('files.new')} onClick=${create} />
                <${Button} icon="upload" bare small kind="quiet" label=${say('files.upload')} onClick=${() => picker.current?.click()} />
                <${Button} icon="again" bare small kind="quiet" label=${say('files.refresh')} onClick=${refresh} />
                <input type="file" multiple hidden ref=${picker} onChange=${pick} />
            </div>
            <${Tree} tree=${tree} current=${opened?.path} onOpen=${open} onRename=${rename} onRemove=${remove} href=${url} />
        </div>
        <div class="files-editor">
            ${opened
                ? html`<div class="files-tools">
                          <span class="mono clip grow" title=${opened.path}>${opened.path}${opened.isChanged && ' •'}</span>
                          <${Button} icon="save" small kind=${opened.isChanged ? 'main' : 'quiet'} label=${say('files.save')} tip="Ctrl+S" disabled=${!opened.isChanged} onClick=${save} />
                      </div>
                      <${Editor} key=${opened.loads + opened.path} path=${opened.path} text=${opened.draft ?? opened.text} reader=${text} onSave=${save}
                          onChange=${() => file.value && !file.value.isChanged && (file.value = { ...file.value, isChanged: true })} />`
                : html`<p class="waiting soft">${say('files.choose')}</p>`}
        </div>
    </div>`;
}
