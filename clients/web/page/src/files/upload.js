// Uploads files to a playground machine, and tracks the progress.
import { signal } from '@preact/signals';
import { question } from '../parts/dialogs.js';
import { describeReason } from '../parts/refusals.js';
import { attempt } from '../parts/toasts.js';
import { isTranslatable } from '../picture/reasons.js';
import { ask, withoutKeys } from '../server.js';
import { say } from '../words.js';

const MOST_BYTES = 1 << 30;
/** The HTTP status of a write to a full disk. */
export const DISK_FULL = 507;
const SHOWN_MS = 4000;
const FAILED_SHOWN_MS = 20_000;

/**
 * @typedef {{ file: File, path: string }} Upload `path` is relative to the directory it is put into
 * @typedef {{ id: number, name: string, target: string, size: number, sent: number, error: string, isDone: boolean, cancel: () => void }} Progress
 */

/** The uploads that are queued, running or recently ended. @type {import('@preact/signals').Signal<Progress[]>} */
export const uploads = signal([]);
/** Counts completed uploads, so that file trees refresh. */
export const arrived = signal(0);

let count = 0;

/** @param {number} id @param {Partial<Progress>} changed */
function update(id, changed) {
    uploads.value = uploads.value.map((transfer) => (transfer.id === id ? { ...transfer, ...changed } : transfer));
}

/** Removes an upload from the progress list. @param {number} id */
export const dismiss = (id) => (uploads.value = uploads.value.filter((transfer) => transfer.id !== id));

/**
 * Uploads one file, and resolves to true on success. Only XMLHttpRequest reports upload progress.
 *
 * @param {string} url
 * @param {Blob} body
 * @param {number} id
 * @param {string} machine
 */
function put(url, body, id, machine) {
    return new Promise((done) => {
        const request = new XMLHttpRequest();
        update(id, { cancel: () => request.abort() });
        request.upload.onprogress = ({ loaded }) => update(id, { sent: loaded });
        request.onload = () => {
            const isDone = request.status < 300;
            const refusal = () => say('parts.refused', { reason: withoutKeys(messageIn(request.responseText) || request.statusText) });
            update(id, isDone ? { isDone, sent: body.size } : { error: request.status === DISK_FULL ? say('files.diskFull', { machine }) : refusal() });
            done(isDone);
        };
        request.onerror = () => done(update(id, { error: say('parts.unreachable') }));
        request.onabort = () => done(dismiss(id));
        request.open('PUT', url);
        request.send(body);
    });
}

/** @param {string} text */
function messageIn(text) {
    try {
        const { message, reason } = JSON.parse(text);
        return isTranslatable(reason) ? describeReason(reason) : message;
    } catch {
        return text;
    }
}

/**
 * Resolves to false if some of the names exist in a directory, and the user wants to keep them.
 *
 * @param {string} place
 * @param {string} directory
 * @param {Upload[]} files
 */
async function mayReplace(place, directory, files) {
    const names = [...new Set(files.map(({ path }) => path.split('/')[0]))];
    const { output } = await ask('POST', place + '/exec', { command: ['sh', '-c', 'for name; do [ ! -e "$0/$name" ] || printf "%s\\n" "$name"; done', directory, ...names] });
    return !output || Boolean(await question({ title: say('files.exist'), text: output.trim().replaceAll('\n', ', '), action: say('files.replace'), danger: true }));
}

/**
 * Sends files into a directory of a machine, one after the other.
 *
 * @param {string} place `/api/sessions/KEY/machines/NAME`
 * @param {string} machine
 * @param {string} directory
 * @param {Upload[]} files
 */
export async function uploadAll(place, machine, directory, files) {
    if (!(await attempt(() => mayReplace(place, directory, files)))) return;
    const waiting = files.map(({ file, path }) => ({ file, path, id: ++count }));
    uploads.value = [
        ...uploads.value,
        ...waiting.map(({ file, path, id }) => ({
            id,
            name: path,
            target: `${machine}:${directory}`,
            size: file.size,
            sent: 0,
            error: file.size > MOST_BYTES ? say('files.tooBig') : '',
            isDone: false,
            cancel: () => dismiss(id),
        })),
    ];
    for (const { file, path, id } of waiting) {
        const mine = uploads.value.find((transfer) => transfer.id === id);
        if (!mine || mine.error) continue;
        const target = directory.replace(/\/$/, '') + '/' + path;
        if (await put(`${place}/files?path=${encodeURIComponent(target)}`, file, id, machine)) {
            arrived.value++;
            setTimeout(() => dismiss(id), SHOWN_MS);
        }
    }
    setTimeout(() => waiting.forEach(({ id }) => dismiss(id)), FAILED_SHOWN_MS);
}

/**
 * Returns all files of a drag and drop, including the files inside directories.
 *
 * @param {DataTransfer} transfer
 * @returns {Promise<Upload[]>}
 */
export async function collectDroppedFiles(transfer) {
    // The dropped items become invalid after the first `await`, so all entries are read first.
    const entries = [...transfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
    if (!entries.length) return [...transfer.files].map((file) => ({ file, path: file.name }));
    return (await Promise.all(entries.map(filesIn))).flat();
}

/** @param {FileSystemEntry} entry @returns {Promise<Upload[]>} */
async function filesIn(entry) {
    if (entry.isFile) {
        const file = await new Promise((done, fail) => /** @type {FileSystemFileEntry} */ (entry).file(done, fail));
        return [{ file, path: entry.fullPath.slice(1) }];
    }
    const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
    /** @type {Upload[]} */
    const all = [];
    while (true) {
        // A directory is read in parts; the last one is empty.
        /** @type {FileSystemEntry[]} */
        const part = await new Promise((done, fail) => reader.readEntries(done, fail));
        if (!part.length) return all;
        all.push(...(await Promise.all(part.map(filesIn))).flat());
    }
}
