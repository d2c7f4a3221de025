/** `npm run test:full [-- PART…]`: runs every test, or the named parts. `--list` prints their names as JSON. */
import { mayInstallPackages } from '../tools/system-tools.ts';
import { parts, tools, type Part } from './parts.ts';
import { runParts } from './run-parts.ts';

const args = process.argv.slice(2);
const names = Object.keys(parts);
const unknown = args.find((name) => !names.includes(name));

if (args.includes('--list')) console.log(JSON.stringify(names));
else if (unknown !== undefined) {
  console.error(`There is no part "${unknown}". The parts are: ${names.join(', ')}`);
  process.exitCode = 2;
} else {
  const chosen = Object.entries<Part>(parts).filter(([name]) => args.length === 0 || args.includes(name));
  // Where every program can be installed, no test has a reason to be skipped.
  if (mayInstallPackages()) {
    process.env['SKEIN_TEST_STRICT'] = '1';
    chosen.unshift(['npm run test:tools', tools]);
  }
  await runParts(chosen);
}
