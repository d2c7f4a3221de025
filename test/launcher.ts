import { join } from 'node:path';

/** The `skein` command. The test scripts name a built one, which needs a fraction of the sources' processor time, as do the nodes that it starts. */
export const launcher = process.env['SKEIN_TEST_LAUNCHER'] ?? join(import.meta.dirname, '../scripts/skein.cjs');
