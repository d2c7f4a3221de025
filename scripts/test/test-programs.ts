/** `npm run test:programs [-- NAME]`: fresh machines run the recipes with real packages. Downloads about 1 GB from conda-forge. */
import { provideMicromamba } from '../package/bundled-micromamba.ts';
import { findChromium } from '../tools/chromium.ts';
import { provideExamplePrograms } from '../tools/example-tools.ts';
import { reportTestRun } from './test-counts.ts';
import { minuteMs, runVitest } from './test-suites.ts';

provideExamplePrograms();
const environment = { SKEIN_CHROMIUM: findChromium() ?? '', SKEIN_TEST_MICROMAMBA: await provideMicromamba() };
reportTestRun(await runVitest(['programs'], { timeoutMs: 60 * minuteMs, args: process.argv.slice(2), environment }));
