/** `npm run build`: builds the UI, then the desktop app's bundles. */
import { buildDesktop } from './build-desktop.ts';
import { buildRenderer } from './build-renderer.ts';

process.stdout.write(`renderer: ${await buildRenderer()}\n`);
for (const file of await buildDesktop()) process.stdout.write(`desktop: ${file}\n`);
