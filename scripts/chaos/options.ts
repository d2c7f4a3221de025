import { parseArgs } from 'node:util';

/** The faults that can be injected into a node process or its environment. */
export const faultKinds = [
  'kill',
  'outage',
  'stop',
  'cut',
  'partition',
  'loss',
  'flap',
  'full-disk',
  'disk-error',
  'clock',
] as const;
export type FaultKind = (typeof faultKinds)[number];

export interface ChaosOptions {
  readonly seed: number;
  /** How many consecutive seeds to run. */
  readonly seeds: number;
  /** Busy threads that compete with the nodes. */
  readonly load: number;
  readonly minutes: number;
  readonly nodes: number;
  readonly faults: readonly FaultKind[];
  /** Folder for histories and logs. If null, they are saved only when the run fails. */
  readonly keep: string | null;
  /** Uses loopback even where network namespaces are available. */
  readonly loopback: boolean;
  readonly sessionTtlMs: number;
}

export const usage = `usage: npm run test:chaos -- [OPTIONS]
  --minutes N    how long the storm lasts (default 2, at most 240)
  --nodes N      node processes, 3 or 5 (default 3)
  --faults LIST  of ${faultKinds.join(', ')} (default: all that this system allows)
  --seed N       of every random choice; the system's own timing stays what it is
  --seeds N      run N consecutive seeds, one after the other (default 1)
  --load N       overload the machine with N busy threads (default 0)
  --keep DIR     keep the clients' histories and the nodes' logs there
  --loopback     do not use network namespaces`;

/** Parses the flags. Returns an error message instead if one is invalid. */
export function parseChaosOptions(args: readonly string[], now: number): ChaosOptions | string {
  const text = { type: 'string' } as const;
  let values;
  try {
    ({ values } = parseArgs({
      args: [...args],
      options: {
        minutes: text,
        nodes: text,
        faults: text,
        seed: text,
        seeds: text,
        load: text,
        keep: text,
        loopback: { type: 'boolean' },
      },
    }));
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  const minutes = Number(values.minutes ?? 2);
  const nodes = Number(values.nodes ?? 3);
  const seed = Number(values.seed ?? now % 1_000_000);
  const seeds = Number(values.seeds ?? 1);
  const load = Number(values.load ?? 0);
  const wanted = values.faults?.split(',').map((name) => name.trim()) ?? [...faultKinds];
  const faults = faultKinds.filter((kind) => wanted.includes(kind));
  if (!(minutes > 0 && minutes <= 240)) return `--minutes cannot be “${String(values.minutes)}”`;
  if (nodes !== 3 && nodes !== 5) return `--nodes cannot be “${String(values.nodes)}”`;
  if (!Number.isSafeInteger(seed) || seed < 0) return `--seed cannot be “${String(values.seed)}”`;
  if (!Number.isSafeInteger(seeds) || seeds < 1) return `--seeds cannot be “${String(values.seeds)}”`;
  if (!Number.isInteger(load) || load < 0 || load > 256) return `--load cannot be “${String(values.load)}”`;
  if (faults.length !== new Set(wanted).size) return `--faults cannot be “${String(values.faults)}”`;
  return {
    seed,
    seeds,
    load,
    minutes,
    nodes,
    faults,
    keep: values.keep ?? null,
    loopback: values.loopback === true,
    sessionTtlMs: 4_000,
  };
}
