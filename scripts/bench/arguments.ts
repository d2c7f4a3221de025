import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { breadthRowNames, selectRows, type BreadthOptions } from './breadth/options.ts';
import type { CoordinationOptions } from './coordination.ts';
import { fileRowNames, type FilesOptions } from './files/options.ts';
import type { HouseholdOptions } from './household/run.ts';
import { loadRowNames, type LoadOptions } from './load/run.ts';
import { coordinationRowNames } from './results.ts';
import { invitationMachinesMax } from '../../shared/contract/swarm.ts';
import { contenderNames, workloadNames, type SpeedupOptions } from './speedup/options.ts';
import type { SizesOptions } from './swarm/measure-size.ts';
import { talkRowNames, type TalkOptions } from './talk/options.ts';
import { taskRowNames, hereRowNames, splitRowNames, type TasksOptions, type TaskRow } from './tasks/options.ts';
import { windowRowNames, type WindowOptions } from './window/options.ts';

export const usage = `usage: npm run bench -- [--quick]
       npm run bench -- breadth [OPTIONS]
       npm run bench -- coordination [OPTIONS]
       npm run bench -- files [OPTIONS]
       npm run bench -- household [OPTIONS]
       npm run bench -- load [OPTIONS]
       npm run bench -- placement
       npm run bench -- reconnect
       npm run bench -- desktop
       npm run bench -- speedup [OPTIONS]
       npm run bench -- swarm [OPTIONS]
       npm run bench -- tasks|split|here [OPTIONS]
       npm run bench -- talk [OPTIONS]
       npm run bench -- view|on-demand [--rounds N]
       npm run bench -- window [OPTIONS]
  --quick               a swarm alone, in a minute or two; window: each row for 5 s; household: a fixed slice of 90 s
  --rows LIST           breadth: of ${breadthRowNames.join(', ')}
                        coordination: of ${coordinationRowNames.join(', ')}
                        files: of ${fileRowNames.join(', ')}
                        load (Linux): of ${loadRowNames.join(', ')}
                        speedup: of ${workloadNames.join(', ')}
                        tasks: of ${taskRowNames.join(', ')}; split: of ${splitRowNames.join(', ')}; here: of ${hereRowNames.join(', ')}
                        talk: of ${talkRowNames.join(', ')}
                        window: of ${windowRowNames.join(', ')} (default: all)
  --no-rivals           Skein alone
  --rounds N            turns of each system (default 3)
breadth (Linux):
  --seed N              of the generated inputs (default 1)
  --rounds N            turns at the usual size; ten times that size gets a third of them
coordination:
  --failovers N         (also swarm, at most 5) of each kind; rivals get a quarter, at most 10 (default 10)
  --slice-ms N          (also talk) how long a turn lasts (default 1500)
  --cold-entries N      of the log to start from (default 1000000)
  --simulator-seeds N   (default 8)
  --idle-after SECONDS  (also swarm) how long each has had nothing to do before that is measured (default 30)
files:
  --size MIB            (also talk) of the large file (default 1024)
  --files N             of 4 KiB in the folder of many files (default 5000)
  --limit SECONDS       for one transfer, or one job of tasks (default 120)
  --profile FOLDER      for processor profiles of the node processes (also breadth, swarm, talk, tasks, window)
  --link MBIT           each machine on a link of its own that lets through so many Mbit/s (Linux, root)
household (Linux):
  --minutes N           of faults and new jobs; the remaining jobs then finish (default 60)
  --seed N              of the schedule (default 1)
  --keep FOLDER         keep homes, logs and observations there
  --checkout FOLDER     (also load) run the node and CLI of another clone, for comparison
speedup (Linux, root):
  --checkout FOLDER     (also tasks) also run the built Skein of another clone, and compare the two
  --link LIST           rates of the links in Mbit/s (default 50,200,1000)
  --contenders LIST     of ${contenderNames.join(', ')} (default: all)
  --keep FOLDER         keep inputs, logs and attempt lists there; a run without xargs reuses its earlier results
tasks:
  --share PERCENT       (also swarm) of a core for each machine, as if it were a computer of its own (Linux, root)
swarm:
  --machines LIST       sizes of the swarm (default 3,12,30)
  --idle-for SECONDS    how long an idle swarm is measured (default 180)
  --tasks N             in the job (default 1000)`;

/** Invalid command-line arguments. The message is printed together with the usage text. */
export class UsageError extends Error {}

function parse(args: readonly string[]) {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const flag = { type: 'boolean', default: false } as const;
  try {
    return parseArgs({
      args: [...args],
      options: {
        quick: flag,
        help: flag,
        rows: { type: 'string' },
        contenders: { type: 'string' },
        'no-rivals': flag,
        failovers: text('10'),
        rounds: text('3'),
        'slice-ms': text('1500'),
        'cold-entries': text('1000000'),
        'simulator-seeds': text('8'),
        'idle-after': text('30'),
        'idle-for': text('180'),
        size: text('1024'),
        files: text('5000'),
        limit: text('120'),
        profile: { type: 'string' },
        link: { type: 'string' },
        share: { type: 'string' },
        machines: text('3,12,30'),
        tasks: text('1000'),
        minutes: text('60'),
        seed: text('1'),
        keep: { type: 'string' },
        checkout: { type: 'string' },
      },
      allowPositionals: true,
    });
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

type Values = ReturnType<typeof parse>['values'];

function rows<Name extends string>(
  values: Values,
  names: readonly Name[],
  kind: 'row' | 'contender' = 'row',
): readonly Name[] {
  const list = values[`${kind}s`];
  if (list === undefined) return names;
  return list.split(',').map((name) => {
    const found = names.find((row) => row === name);
    if (found === undefined) throw new UsageError(`there is no ${kind} “${name}”; there are ${names.join(', ')}`);
    return found;
  });
}

function count(
  values: Values,
  name: Exclude<keyof Values, 'quick' | 'help' | 'rows' | 'no-rivals' | 'profile' | 'machines' | 'keep' | 'checkout'>,
): number {
  const number = Number(values[name]);
  if (!Number.isSafeInteger(number) || number < 1) throw new UsageError(`--${name} takes a whole number from 1 on`);
  return number;
}

/** Which bench to run, and how. */
export type BenchRequest =
  | { readonly bench: 'help' | 'placement' | 'reconnect' | 'desktop' }
  | { readonly bench: 'swarm'; readonly quick: boolean }
  | { readonly bench: 'breadth'; readonly options: BreadthOptions }
  | { readonly bench: 'sizes'; readonly options: SizesOptions }
  | { readonly bench: 'coordination'; readonly options: CoordinationOptions }
  | { readonly bench: 'files'; readonly options: FilesOptions }
  | { readonly bench: 'household'; readonly options: HouseholdOptions }
  | { readonly bench: 'load'; readonly options: LoadOptions }
  | { readonly bench: 'speedup'; readonly options: SpeedupOptions }
  | { readonly bench: 'tasks'; readonly options: TasksOptions }
  | { readonly bench: 'talk'; readonly options: TalkOptions }
  | { readonly bench: 'view' | 'on-demand'; readonly rounds: number }
  | { readonly bench: 'window'; readonly options: WindowOptions };

/** Throws a UsageError for invalid arguments. */
export function parseBenchArguments(args: readonly string[]): BenchRequest {
  const { values, positionals } = parse(args);
  const [what] = positionals;
  if (values.help) return { bench: 'help' };
  if (what === undefined) return { bench: 'swarm', quick: values.quick };
  if (what === 'breadth') return { bench: 'breadth', options: breadthOptions(values) };
  if (what === 'swarm') return { bench: 'sizes', options: sizesOptions(values) };
  if (what === 'coordination') return { bench: 'coordination', options: coordinationOptions(values) };
  if (what === 'files') return { bench: 'files', options: filesOptions(values) };
  if (what === 'household') return { bench: 'household', options: householdOptions(values) };
  if (what === 'placement' || what === 'reconnect' || what === 'desktop') return { bench: what };
  if (what === 'tasks' || what === 'split' || what === 'here')
    return {
      bench: 'tasks',
      options: tasksOptions(values, { tasks: taskRowNames, split: splitRowNames, here: hereRowNames }[what]),
    };
  if (what === 'load')
    return {
      bench: 'load',
      options: { rows: rows(values, loadRowNames), rounds: count(values, 'rounds'), ...lanFolders(values) },
    };
  if (what === 'speedup') return { bench: 'speedup', options: speedupOptions(values) };
  if (what === 'talk') return { bench: 'talk', options: talkOptions(values) };
  if (what === 'view' || what === 'on-demand') return { bench: what, rounds: count(values, 'rounds') };
  if (what === 'window') return { bench: 'window', options: windowOptions(values) };
  throw new UsageError(`there is no bench “${what}”`);
}

function breadthOptions(values: Values): BreadthOptions {
  return {
    ...selectRows(rows(values, breadthRowNames)),
    rounds: count(values, 'rounds'),
    seed: count(values, 'seed'),
    profiles: values.profile === undefined ? null : resolve(values.profile),
  };
}

function coordinationOptions(values: Values): CoordinationOptions {
  return {
    rows: rows(values, coordinationRowNames),
    competitors: !values['no-rivals'],
    plan: { rounds: count(values, 'rounds'), sliceMs: count(values, 'slice-ms') },
    trials: count(values, 'failovers'),
    rivalTrials: Math.min(10, Math.max(2, Math.floor(count(values, 'failovers') / 4))),
    coldEntries: count(values, 'cold-entries'),
    simulatorSeeds: count(values, 'simulator-seeds'),
    idleAfterMs: 1_000 * count(values, 'idle-after'),
  };
}

function sizesOptions(values: Values): SizesOptions {
  const sizes = values.machines.split(',').map(Number);
  if (!sizes.every((size) => Number.isSafeInteger(size) && size >= 1 && size <= invitationMachinesMax))
    throw new UsageError(`--machines takes whole numbers from 1 to ${invitationMachinesMax}, such as 3,12`);
  return {
    sizes,
    tasks: count(values, 'tasks'),
    failovers: Math.min(5, count(values, 'failovers')),
    idleAfterMs: 1_000 * count(values, 'idle-after'),
    idleMs: 1_000 * count(values, 'idle-for'),
    sharePercent: values.share === undefined ? null : count(values, 'share'),
    profiles: values.profile === undefined ? null : resolve(values.profile),
  };
}

function filesOptions(values: Values): FilesOptions {
  return {
    rows: rows(values, fileRowNames),
    rivals: !values['no-rivals'],
    rounds: count(values, 'rounds'),
    bigBytes: 1_024 * 1_024 * count(values, 'size'),
    smallFiles: count(values, 'files'),
    limitMs: 1_000 * count(values, 'limit'),
    profiles: values.profile === undefined ? null : resolve(values.profile),
    linkMegabits: values.link === undefined ? null : count(values, 'link'),
  };
}

function householdOptions(values: Values): HouseholdOptions {
  return {
    seed: count(values, 'seed'),
    minutes: count(values, 'minutes'),
    quick: values.quick,
    ...lanFolders(values),
  };
}

const lanFolders = ({ keep, checkout }: Values) => ({
  keep: keep === undefined ? undefined : resolve(keep),
  checkout: checkout === undefined ? undefined : resolve(checkout),
});

function speedupOptions(values: Values): SpeedupOptions {
  return {
    rows: rows(values, workloadNames),
    rounds: count(values, 'rounds'),
    linkMegabits: (values.link ?? '50,200,1000').split(',').map((link) => count({ ...values, link }, 'link')),
    contenders: values['no-rivals'] ? ['skein'] : rows(values, contenderNames, 'contender'),
    ...lanFolders(values),
  };
}

function tasksOptions(values: Values, names: readonly TaskRow[]): TasksOptions {
  return {
    rows: rows(values, names),
    rivals: !values['no-rivals'],
    rounds: count(values, 'rounds'),
    limitMs: 1_000 * count(values, 'limit'),
    sharePercent: values.share === undefined ? null : count(values, 'share'),
    profiles: values.profile === undefined ? null : resolve(values.profile),
    checkout: lanFolders(values).checkout,
  };
}

function talkOptions(values: Values): TalkOptions {
  return {
    rows: rows(values, talkRowNames),
    rivals: !values['no-rivals'],
    rounds: count(values, 'rounds'),
    sliceMs: count(values, 'slice-ms'),
    bytes: 1_024 * 1_024 * count(values, 'size'),
    profiles: values.profile === undefined ? null : resolve(values.profile),
  };
}

function windowOptions(values: Values): WindowOptions {
  return {
    rows: rows(values, windowRowNames),
    jobs: 10_000,
    tasks: 10_000,
    linesPerSecond: 5_000,
    seconds: values.quick ? 5 : 60,
    profiles: values.profile === undefined ? null : resolve(values.profile),
  };
}
