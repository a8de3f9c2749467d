// node build.mjs OUT: makes the page in directory OUT: index.html, scripts and styles named by their content, and
// the licences of what is in them. All files lie side by side; index.html asks for them from the root of the server.
import { build } from 'esbuild';
import { mkdir, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const here = dirname(fileURLToPath(import.meta.url));
const out = resolve(process.argv[2] ?? join(here, '../target/page'));

await rm(out, { recursive: true, force: true });
await mkdir(out, { recursive: true });
const { metafile } = await build({
    absWorkingDir: here,
    entryPoints: { main: 'src/main.js', style: 'src/style/all.css', icon: 'src/style/icon.svg' },
    outdir: out,
    bundle: true,
    splitting: true,
    format: 'esm',
    // The oldest browsers with `light-dark()` and popovers. Naming them adds the prefixes that Safari needs.
    target: ['es2022', 'chrome123', 'firefox125', 'safari17.5', 'ios17.5'],
    minify: !process.argv.includes('--readable'),
    sourcemap: process.argv.includes('--readable') ? 'inline' : false,
    legalComments: 'none',
    entryNames: '[name]-[hash]',
    chunkNames: '[name]-[hash]',
    assetNames: '[name]-[hash]',
    loader: { '.svg': 'copy' },
    metafile: true,
});

/** The built file whose name begins so. @param {string} name */
async function built(name) {
    const file = (await readdir(out)).find((fileName) => fileName.startsWith(name + '-') && !fileName.endsWith('.map'));
    if (!file) throw new Error('nothing was built for ' + name);
    return '/' + file;
}

let page = await readFile(join(here, 'src/index.html'), 'utf8');
for (const name of ['main', 'style', 'icon']) page = page.replace(`{${name}}`, await built(name));
await writeFile(join(out, 'index.html'), page);

const packages = new Set(
    Object.keys(metafile.inputs).flatMap((file) => file.match(/^node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []),
);
let licences = 'This page contains the following software.\n';
for (const folder of [...packages].sort()) {
    const { name, version, license } = JSON.parse(await readFile(join(here, folder, 'package.json'), 'utf8'));
    const file = (await readdir(join(here, folder))).find((fileName) => /^licen[cs]e/i.test(fileName));
    const text = file ? await readFile(join(here, folder, file), 'utf8') : license + '\n';
    licences += `\n${'='.repeat(80)}\n${name} ${version} (${license})\n\n${text.trim()}\n`;
}
await writeFile(join(out, 'licences.txt'), licences);
