// The playground's editor, with generated files. PANAL_SEEDS=100-199 tries other files than the usual ones.
import { strict as assert } from 'node:assert';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { api, browser, choose, click, confirm, page, run, session } from './shared.mjs';

const [FIRST_SEED, LAST_SEED = FIRST_SEED] = (process.env.PANAL_SEEDS ?? '1-12').split('-').map(Number);
const DIRECTORY = '/root/generated';
const WORDS = ['a', 'año', 'key: value', '\t', '  ', '"', "'", '{', '\\', '$HOME', '<b>', '# note', '🐝', 'e\u0301', '\u00a0', '\u0085', '\u2028', '\ufeff', '\ufffd', '\x1b[0m', '\f', 'שלום'];
const ENDINGS = [['\n'], ['\r\n'], ['\r'], ['\n', '\r\n'], ['\n', '\r\n', '\r', '\r\r\n']];
const NAMES = ['run.sh', 'compose.yml', 'Dockerfile', 'a b.txt', '-n', 'año.json', '50%#?&+.conf', "it's.env"];
/** What the test types, and no generated file contains. */
const MARK = 'Z';
/** What somebody else does to the file `$f`, and what the question before saving then shows. */
const THEIR_CHANGES = [
    ['echo theirs >>"$f"', 'theirs'],
    ['echo theirs >"$f.new" && mv -- "$f.new" "$f"', 'theirs'],
    [String.raw`printf '\361' >>"$f"`, 'has changed'],
    ['rm -- "$f"', 'has been deleted'],
];

/** Returns a function that gives the numbers from 0 to below its argument which follow from a seed. @param {number} seed */
function openRandom(seed) {
    let count = 0;
    return (/** @type {number} */ bound) => createHash('sha256').update(`${seed}/${count++}`).digest().readUInt32BE() % bound;
}

/** @param {number} seed */
function generate(seed) {
    const below = openRandom(seed);
    /** @template T @param {T[]} choices */
    const pick = (choices) => choices[below(choices.length)];
    const endings = ENDINGS[seed % ENDINGS.length];
    const lines = Array.from({ length: below(8) }, () => Array.from({ length: below(5) }, () => pick(WORDS)).join('') + pick(endings));
    const text = pick(['', '', '\ufeff']) + lines.join('') + pick(['', pick(WORDS)]);
    const isLatin = seed % 7 === 0;
    return {
        bytes: Buffer.concat([Buffer.from(text), Buffer.from(isLatin ? 'año' : '', 'latin1')]),
        isLatin,
        name: pick(NAMES),
        mode: pick(['644', '755', '600', '444', '4750']),
        owner: pick(['0:0', '7:8']),
        making: ['mv', 'ln -s', 'ln'][seed % 3],
        steps: below(20),
        theirs: THEIR_CHANGES[seed % THEIR_CHANGES.length],
    };
}

/** @param {string} path */
const url = (path) => `${api}/machines/manager1/files?path=${encodeURIComponent(path)}`;
const entry = (/** @type {string} */ name) => page.getByRole('treeitem').getByText(name, { exact: true });
const saved = page.getByRole('button', { name: 'Save', exact: true, disabled: true });

/** Types the mark some characters after the file's beginning. @param {number} steps */
async function typeMark(steps) {
    await page.locator('.cm-content').focus();
    await page.keyboard.press('Control+Home');
    for (let step = 0; step < steps; step++) await page.keyboard.press('ArrowRight');
    await page.keyboard.type(MARK);
    await saved.waitFor({ state: 'detached' });
}

for (let seed = FIRST_SEED; seed <= LAST_SEED; seed++) {
    test(`the editor changes only what was typed, and overwrites nobody's change: seed ${seed}`, async (context) => {
        const { bytes, isLatin, name, mode, owner, making, steps, theirs } = generate(seed);
        const inside = (/** @type {string} */ script) => run(`cd ${DIRECTORY} && f='./${name.replaceAll("'", "'\\''")}' && ${script}`);
        const readAttributes = () => inside('stat -c "%n %F %a %u %g %h" -- *');
        const readAll = () => inside('stat -c "%n %i %y" -- * 2>&1; md5sum -- * 2>&1; true');
        const readBytes = async () => Buffer.from(await inside(`base64 ${making === 'mv' ? '"$f"' : 'original'}`), 'base64');
        context.after(() => run('rm -r ' + DIRECTORY));
        await browser.ask('PUT', url(DIRECTORY + '/original'), bytes);
        await inside(`chown ${owner} original && chmod ${mode} original && ${making} original "$f"`);
        const [attributes, untouched] = [await readAttributes(), await readAll()];
        await page.goto(session);
        await choose('More for manager1', 'Files and editor');
        await entry('generated').click();
        await entry(name).click();
        if (isLatin) {
            await page.locator('.toast', { hasText: 'UTF-8' }).waitFor();
            assert.equal(await page.locator('.cm-content').count(), 0);
            return choose('More for terminals', 'Close this tab');
        }

        await typeMark(steps);
        await page.keyboard.press('Control+z');
        await click('Save');
        await saved.waitFor();
        assert.equal(await readAll(), untouched, 'opening and saving changes nothing');

        await typeMark(steps);
        await click('Save');
        await saved.waitFor();
        const parts = (await readBytes()).toString('latin1').split(MARK);
        assert.deepEqual([parts.length, parts.join('')], [2, bytes.toString('latin1')], 'one change changes one thing');
        assert.equal(await readAttributes(), attributes);

        await inside(theirs[0]);
        const changed = await readAll();
        if (theirs[0].startsWith('rm')) browser.expects(/404/);
        await typeMark(0);
        await click('Save');
        await page.getByRole('dialog').getByText(theirs[1]).waitFor();
        await confirm('Cancel');
        await choose('More for terminals', 'Close this tab');
        await confirm('Discard them');
        assert.equal(await readAll(), changed, "somebody else's change stays");
    });
}

test('a file is renamed with its unsaved text, replaces no other, and is deleted', async (context) => {
    context.after(() => run('rm -r ' + DIRECTORY));
    await run(`mkdir -p ${DIRECTORY}/old && cd ${DIRECTORY} && echo first >old/a.txt && echo second >taken`);
    /** @param {string} name @param {string} action */
    async function press(name, action) {
        await entry(name).hover();
        await page.getByRole('treeitem').filter({ has: page.getByText(name, { exact: true }) }).getByRole('button', { name: action }).click();
    }
    /** @param {string} name @param {string} target */
    async function rename(name, target) {
        await press(name, 'Rename');
        await page.getByLabel('Path').fill(`${DIRECTORY}/${target}`);
        await confirm('Rename');
    }
    await page.goto(session);
    await choose('More for manager1', 'Files and editor');
    for (const name of ['generated', 'old', 'a.txt']) await entry(name).click();
    await typeMark(0);

    await rename('a.txt', 'taken');
    await page.locator('.toast', { hasText: 'exists already' }).waitFor();
    await rename('old', 'new');
    await page.locator('.files-editor', { hasText: DIRECTORY + '/new/a.txt' }).waitFor();
    await click('Save');
    await saved.waitFor();
    assert.equal(await run(`cd ${DIRECTORY}; ls; cat new/a.txt taken`), 'new\ntaken\nZfirst\nsecond\n');

    await entry('new').click();
    await press('new', 'Delete');
    await confirm('Delete');
    await entry('new').waitFor({ state: 'detached' });
    await page.getByText('Open a file, or create a new one.').waitFor();
    assert.equal(await run('ls ' + DIRECTORY), 'taken\n');
});
