/** A series of seeded runs: `node test/integration/view/run.ts [--from 1] [--seeds 500] [--operations 400]`. */
import { parseArgs } from 'node:util';
import { english } from '../../../shared/language/message.ts';
import { runSeed } from './random-run.ts';
import { Worker } from './worker.ts';

const option = (value: number) => ({ type: 'string', default: String(value) }) as const;
const { values } = parseArgs({ options: { from: option(1), seeds: option(500), operations: option(400) } });

await using worker = await Worker.start();
const flaw = await worker.driver.flaw();
if (flaw === null) {
  const first = Number(values.from);
  const counts = new Map<string, number>();
  for (let seed = first; seed < first + Number(values.seeds); seed++) {
    const { fault, changes } = await runSeed(worker, seed, Number(values.operations)).catch((cause: unknown) => {
      throw new Error(`seed ${seed} failed`, { cause });
    });
    for (const name of [`fault: ${fault}`, ...changes]) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  console.log('passed', Object.fromEntries(counts));
} else {
  console.log(english(flaw.reason), english(flaw.remedy ?? ''));
  process.exitCode = 1;
}
