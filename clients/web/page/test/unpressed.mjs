// node test/unpressed.mjs [FOLDER...]: after the browser tests, names each control that none of them pressed, and fails
// if there is one. With folders of src/, it looks only at those. Without, it leaves out src/account/, which
// a playground does not show: ServedDashboardIT checks that folder.
import { existsSync, readFileSync } from 'node:fs';
import { PRESSES, unpressed } from './controls.mjs';

/** What the tests need not press: the file, a part of the line or the label, and why. @type {[string, string, string][]} */
const EXCEPTIONS = [
    ['home/Lessons.js', 'Services', 'the title of a lesson, which would make five machines; its neighbour is pressed'],
];

const folders = process.argv.slice(2);
const lines = existsSync(PRESSES) ? readFileSync(PRESSES, 'utf8').split('\n').filter(Boolean) : [];
const left = unpressed(lines.map((line) => JSON.parse(line))).filter(({ file }) => (folders.length ? folders.some((folder) => file.startsWith(folder)) : !file.startsWith('account/')));

/** @param {typeof EXCEPTIONS[number]} exception @param {typeof left[number]} control */
const excuses = ([file, part], control) => file === control.file && (control.text.includes(part) || control.label === part);

const complaints = new Set([
    ...left
        .filter((control) => !EXCEPTIONS.some((exception) => excuses(exception, control)))
        .map(({ file, line, text, label }) => `src/${file}:${line}: no test presses ${label ? `"${label}"` : text.slice(0, 140)}`),
    ...EXCEPTIONS.filter((exception) => !folders.length && !left.some((control) => excuses(exception, control))).map(
        ([file, part]) => `test/unpressed.mjs: the exception for "${part}" in ${file} is not needed; remove it`,
    ),
]);
console.log(complaints.size ? [...complaints].join('\n') : 'The tests have pressed every control.');
process.exitCode = complaints.size ? 1 : 0;
