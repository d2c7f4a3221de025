import { utimes, writeFile } from 'node:fs/promises';
import type { Random } from '../../../src-main/core/machine/random.ts';
import type { NodeProcess } from '../../swarm/node-process.ts';
import type { FeatureName } from './options.ts';

/** How long one step may take. */
export const stepLimitMs = 60_000;

/** The service under which the reader offers the port of `plain-server.ts`. */
export const forwardedService = 'plain';

/** What all trials share. One machine writes, and the other reads, runs the tasks and offers the service `echo`. */
export interface Bench {
  readonly writer: NodeProcess;
  readonly reader: NodeProcess;
  /** The socket of `plain-server.ts`. */
  readonly plainServer: string;
  /** The port of its relay. */
  readonly relayPort: number;
  /** The folder for processor profiles, if any are wanted. */
  readonly profiles: string | null;
}

/** One use of a feature. */
export interface Trial extends Bench {
  /** The name of its queue, topic, lock, mailbox, job or folder, which no other trial has. */
  readonly name: string;
  readonly items: readonly string[];
  /** An empty folder. */
  readonly folder: string;
  /** A revision of the key-value store that is no later than any of its changes. */
  readonly revision: number;
}

export interface Timing {
  readonly step: string;
  readonly seconds: number;
  readonly baseline: string;
  readonly baselineSeconds: number;
}

/** A way to use Skein. */
export interface Driver {
  /** The usual number of items, where it is not the feature's own. */
  readonly sizes?: Partial<Record<FeatureName, number>>;
  /** Throws if a result is wrong. */
  run(feature: FeatureName, trial: Trial): Promise<readonly Timing[]>;
  close?(): Promise<void>;
}

/** Distinct words of 20 to 60 characters, which need no quoting and can name a file. */
export function generateItems(random: Random, count: number): readonly string[] {
  const letter = (): string => String.fromCodePoint(97 + random.below(26));
  return Array.from({ length: count }, (_, at) => {
    const word = Array.from({ length: 15 + random.below(41) }, letter).join('');
    return `${String(at).padStart(4, '0')}-${word}`;
  });
}

/** Skein waits for a file that was written a moment ago, in case it is unfinished. An input is usually older. */
export async function writeInput(path: string, text: string): Promise<void> {
  await writeFile(path, text);
  const anHourAgo = new Date(Date.now() - 3_600_000);
  await utimes(path, anHourAgo, anHourAgo);
}

export async function timed<Value>(work: () => Promise<Value>): Promise<{ seconds: number; result: Value }> {
  const from = performance.now();
  const result = await work();
  return { seconds: (performance.now() - from) / 1_000, result };
}

/** Does `work` for one item after the other. */
export async function inTurn<Value>(
  items: readonly string[],
  work: (item: string, at: number) => Promise<Value>,
): Promise<Value[]> {
  const results: Value[] = [];
  for (const [at, item] of items.entries()) results.push(await work(item, at));
  return results;
}
