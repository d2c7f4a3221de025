import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Returns the folder for screenshots that help to diagnose failures, creating it if necessary. */
export const debugScreenshotFolder = (suite: string): string => ensureFolder(join(root, 'test-results', suite));

/**
 * Returns the documentation's screenshot folder if `SKEIN_PICTURES=1`. Otherwise returns the debug folder, so that the
 * documentation stays unchanged.
 */
export const docsScreenshotFolder = (suite: string): string =>
  process.env['SKEIN_PICTURES'] === '1'
    ? ensureFolder(join(root, 'docs', 'screenshots'))
    : debugScreenshotFolder(suite);

function ensureFolder(folder: string): string {
  mkdirSync(folder, { recursive: true });
  return folder;
}
