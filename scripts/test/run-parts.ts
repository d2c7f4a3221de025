import { delimiter, join } from 'node:path';
import type { Part } from './parts.ts';
import { formatTestCounts, reportSlowest, reportTestRun, sumTestCounts, type TestCounts } from './test-counts.ts';
import { minuteMs } from './test-suites.ts';

/**
 * Runs parts one after the other, so that the timeouts of real nodes are not used up waiting for a processor. Then
 * prints the slowest files, the time of each part, and the total counts.
 */
export async function runParts(parts: readonly (readonly [string, Part])[]): Promise<void> {
  // `npm run test:tools` downloads micromamba into this folder if the machine has none.
  process.env['PATH'] += delimiter + join(import.meta.dirname, '../../.cache/micromamba');
  const runs: Promise<PartResult>[] = [];
  for (const [name, part] of parts) {
    const run = runPart(name, part);
    runs.push(run);
    if (part.inBackground !== true) await run;
  }
  const results = await Promise.all(runs);
  const total = sumTestCounts(results.map(({ counts }) => counts));
  reportSlowest(total);
  process.stdout.write(`\n${results.map(({ row }) => row).join('\n')}\n${minutesSince(0)}  in all\n`);
  reportTestRun(total);
}

interface PartResult {
  readonly counts: TestCounts;
  /** Its line in the summary. */
  readonly row: string;
}

async function runPart(name: string, part: Part): Promise<PartResult> {
  process.stdout.write(`\n=== ${name}\n`);
  const startedAt = performance.now();
  const counts = await part.run().catch((error: unknown) => failed(`${name}: ${String(error)}`));
  const isEmpty = counts.passed + counts.failed + counts.skipped === 0;
  const title = part.inBackground === true ? `${name}, in the background` : name;
  return {
    counts: isEmpty ? failed(`${name}: no test ran`) : counts,
    row: `${minutesSince(startedAt)}  ${title}: ${formatTestCounts(counts)}`,
  };
}

const failed = (why: string): TestCounts => ({ passed: 0, failed: 1, skipped: 0, failures: [why] });

const minutesSince = (start: number): string =>
  `${((performance.now() - start) / minuteMs).toFixed(1).padStart(6)} min`;
