// The dashboard's pages: the files of pages/, one after the other in one browser. Each of them also runs alone.
import { readdirSync } from 'node:fs';

const files = readdirSync(new URL('pages', import.meta.url)).sort();
await Promise.all(files.map((file) => import('./pages/' + file)));
