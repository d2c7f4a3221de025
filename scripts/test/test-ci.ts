/** `npm run test:ci`: the steps of `.ci/run`. They do not depend on what has changed, so a commit always runs the same tests. */
import { faultRuns, parts, scriptPart, tools, vitestPart } from './parts.ts';
import { runParts } from './run-parts.ts';
import { ciFilter, ciProjects } from './test-suites.ts';

await runParts([
  ['npm run test:tools', tools],
  ['npm run check', { ...scriptPart('scripts/check/check.ts --low-priority'), inBackground: true }],
  ['npm test', parts.unit],
  ['npm run demo', parts.demo],
  ['the desktop journey', scriptPart(`scripts/desktop/test-desktop.ts ${ciFilter}`)],
  ['every feature area', vitestPart(ciProjects, [ciFilter])],
  ['faults', scriptPart(...faultRuns)],
]);
