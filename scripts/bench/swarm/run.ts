/** What a swarm costs its machines, and does for them, by their number: each is a node process of this computer. */
import { attempt, type Failed } from '../attempt.ts';
import { machine } from '../machine.ts';
import { note, round } from '../measure.ts';
import { renderFigures } from './figures.ts';
import { measureSize, type SizeFigures } from './size.ts';

export interface SizesOptions {
  /** How many machines each swarm has. */
  readonly sizes: readonly number[];
  readonly tasks: number;
  readonly failovers: number;
  /** How long a swarm has had nothing to do before that is measured. */
  readonly idleAfterMs: number;
  /** And for how long. The engine collects all garbage every five minutes or so: a shorter time may miss that, or overrate it. */
  readonly idleMs: number;
  /** Where the processor profiles of the node processes go; null for none. */
  readonly profiles: string | null;
}

/** Measures one swarm after the other, prints the table to standard error and one JSON document to standard output. */
export async function runSizes(options: SizesOptions): Promise<number> {
  const from = performance.now();
  const swarms: SizeFigures[] = [];
  const failed: Failed[] = [];
  for (const size of options.sizes)
    await attempt({ failed }, `a swarm of ${size}`, async () => void swarms.push(await measureSize(size, options)));
  note(`\n${renderFigures(swarms)}\n`);
  const document = {
    v: 1,
    kind: 'SwarmBench',
    at: new Date().toISOString(),
    seconds: round((performance.now() - from) / 1_000, 0),
    machine: machine(),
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
