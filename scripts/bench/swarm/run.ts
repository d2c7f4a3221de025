/** Scaling benchmark: measures cost and throughput by swarm size. Each machine is a node process on this computer. */
import { runRecordingFailure, type FailedStep } from '../record-failure.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress, round } from '../measure.ts';
import { renderSizeTable } from './size-table.ts';
import { measureSize, type SizeFigures, type SizesOptions } from './measure-size.ts';

/** Measures one swarm after the other, prints the table to standard error and one JSON document to standard output. */
export async function runSizes(options: SizesOptions): Promise<number> {
  const from = performance.now();
  const swarms: SizeFigures[] = [];
  const failed: FailedStep[] = [];
  for (const size of options.sizes)
    await runRecordingFailure(
      { failed },
      `a swarm of ${size}`,
      async () => void swarms.push(await measureSize(size, options)),
    );
  logProgress(`\n${renderSizeTable(swarms)}\n`);
  const document = {
    v: 1,
    kind: 'SwarmBench',
    at: new Date().toISOString(),
    seconds: round((performance.now() - from) / 1_000, 0),
    machine: hostInfo(),
    caveats: [
      'all machines are processes of this one and share its processors: what takes long with many may take no time with machines of their own',
      'processor time is what counts: it is the same on a busy computer, but for caches that others have emptied',
    ],
    options,
    swarms,
    failed,
  };
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
  return failed.length === 0 ? 0 : 1;
}
