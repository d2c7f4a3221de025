/** `npm run test:full [-- PART…]`: runs every test, or the named parts. `--list` prints their names as JSON. */
import { parts } from './parts.ts';
import { runParts } from './run-parts.ts';

const args = process.argv.slice(2);
const names = Object.keys(parts);
const unknown = args.find((name) => !names.includes(name));

if (args.includes('--list')) console.log(JSON.stringify(names));
else if (unknown !== undefined) {
  console.error(`There is no part "${unknown}". The parts are: ${names.join(', ')}`);
  process.exitCode = 2;
} else await runParts(Object.entries(parts).filter(([name]) => args.length === 0 || args.includes(name)));
