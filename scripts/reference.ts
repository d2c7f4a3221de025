/** `npm run reference`: regenerates the pages in docs/reference from the code. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { referenceFolder, renderReference } from './reference/pages.ts';

const pages = await renderReference();
await rm(referenceFolder, { recursive: true, force: true });
await mkdir(referenceFolder);
for (const [name, text] of pages) await writeFile(join(referenceFolder, name), text);
