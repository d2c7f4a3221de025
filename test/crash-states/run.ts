/**
 * Cuts the power at every point of many random runs of the journal and the small-file writer, and recovers every
 * possible disk image (after Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014, section 4).
 *
 * Usage: `node test/crash-states/run.ts --images 100000 [--seed 1]`
 */
import { parseArgs } from 'node:util';
import { enumerateCrashes, type CrashStats, type CrashTestWriter } from './enumerate-crashes.ts';
import { temporarilyFullDisk, failOneSync } from './faults.ts';
import { fileWriter } from './file-writer.ts';
import { journalWriter } from './journal-writer.ts';

const { values } = parseArgs({
  options: { images: { type: 'string', default: '100000' }, seed: { type: 'string', default: '1' } },
});
const wanted = Number(values.images);
const writers: readonly { readonly writer: CrashTestWriter; readonly share: number }[] = [
  { writer: journalWriter(), share: 0.4 },
  { writer: journalWriter({ name: 'the journal on a disk that fails a sync', faults: failOneSync }), share: 0.2 },
  { writer: journalWriter({ name: 'the journal on a disk that is full', faults: temporarilyFullDisk }), share: 0.2 },
  { writer: fileWriter(), share: 0.1 },
  { writer: fileWriter({ name: 'a small file on a disk that is full', faults: temporarilyFullDisk }), share: 0.05 },
  { writer: fileWriter({ name: 'a small file on a disk that fails a sync', faults: failOneSync }), share: 0.05 },
];

let violations = 0;
let images = 0;
for (const { writer, share } of writers) {
  const stats: CrashStats = { images: 0, moments: 0, again: 0, violation: null };
  const from = performance.now();
  let seed = Number(values.seed);
  for (; stats.images < wanted * share && stats.violation === null; seed++)
    await enumerateCrashes(writer, seed, { imagesPerMoment: 60, tally: stats });
  const seconds = ((performance.now() - from) / 1_000).toFixed(1);
  const runs = seed - Number(values.seed);
  images += stats.images + stats.again;
  if (stats.violation !== null) violations += 1;
  console.log(
    `${writer.name}: ${runs} runs, ${stats.moments} power cuts, ${stats.images} disks, ${stats.again} in recovery, ${seconds} s: ${stats.violation ?? 'ok'}`,
  );
}
console.log(`${images} disks recovered, ${violations} violations`);
process.exitCode = violations === 0 ? 0 : 1;
