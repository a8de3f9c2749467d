// The file browser of a playground machine: the tree on the left, the open file on the right.
import { untracked, useSignal, useSignalEffect } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt, showToast } from '../parts/toasts.js';
import { mayLeave, useUnsaved } from '../parts/unsaved.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { Editor } from './Editor.js';
import { openTree } from './directories.js';
import { Tree } from './Tree.js';
import { arrived, uploadAll } from './upload.js';

const MOST_BYTES = 4 << 20;

/**
 * Renders a machine's file browser, which creates, edits, uploads and removes files.
 *
 * @typedef {{ path: string, text: string, isChanged: boolean }} OpenFile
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
        const response = await attempt(async () => {
            const got = await fetch(url(entry.path));
            if (!got.ok) throw new Error((await got.json()).message);
            return got.arrayBuffer();
        });
        if (!response) return;
        const bytes = new Uint8Array(response);
        if (bytes.subarray(0, 8000).includes(0)) return showToast(say('files.noText', { path: entry.path }), 'bad');
        file.value = { path: entry.path, text: new TextDecoder().decode(bytes), isChanged: false };
    }
    async function save() {
        const open = file.value;
        if (!open) return;
        const saved = text.current();
        const isThere = await attempt(async () => (await ask('PUT', url(open.path), saved), true));
        if (isThere) file.value = { ...open, isChanged: text.current() !== saved };
    }
    async function create() {
        const field = { name: 'path', label: say('files.path'), value: tree.chosen.value + '/compose.yml', required: true, pattern: '/.+' };
        const formValues = await question({ title: say('files.new'), action: say('files.create'), fields: [field] });
        if (!formValues) return;
        const { path } = formValues;
        // A file that exists is opened, and keeps its text.
        const isThere = await attempt(async () => {
            const ran = await ask('POST', place + '/exec', { command: ['sh', '-c', 'test -e "$0"', path] });
            return ran.status === 0 || (await ask('PUT', url(path), ''), true);
        });
        await tree.refresh();
        if (isThere) await open({ path, directory: false, size: 0 });
    }
    /** @param {import('./directories.js').Entry} entry */
    async function remove({ path }) {
        if (!(await question({ title: say('files.remove', { path }), action: say('machine.removeAction'), danger: true }))) return;
        await attempt(() => ask('DELETE', url(path)));
        if (file.value && (file.value.path + '/').startsWith(path + '/')) file.value = null;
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
                <${Button} icon="again" bare small kind="quiet" label=${say('files.refresh')} onClick=${tree.refresh} />
                <input type="file" multiple hidden ref=${picker} onChange=${pick} />
            </div>
            <${Tree} tree=${tree} current=${opened?.path} onOpen=${open} onRemove=${remove} href=${url} />
        </div>
        <div class="files-editor">
            ${opened
                ? html`<div class="files-tools">
                          <span class="mono clip grow" title=${opened.path}>${opened.path}${opened.isChanged && ' •'}</span>
                          <${Button} icon="save" small kind=${opened.isChanged ? 'main' : 'quiet'} label=${say('files.save')} tip="Ctrl+S" disabled=${!opened.isChanged} onClick=${save} />
                      </div>
                      <${Editor} key=${opened.path} path=${opened.path} text=${opened.text} reader=${text} onSave=${save}
                          onChange=${() => file.value && !file.value.isChanged && (file.value = { ...file.value, isChanged: true })} />`
                : html`<p class="waiting soft">${say('files.choose')}</p>`}
        </div>
    </div>`;
}
