import type { TaskRow } from './options.ts';

export const own = 'Skein';
/** Column name for Skein running the whole job on one machine. */
export const singleMachineName = 'one machine';
export const rivalNames = [singleMachineName, 'ssh', 'GNU Parallel', 'xargs'] as const;
export type RivalName = (typeof rivalNames)[number];

/**
 * One scenario, as a shell command per system. Each command starts in a fresh folder, which holds the input files for
 * `small-files`.
 */
export interface TaskScenario {
  readonly label: string;
  /** Whether this is a short CLI command, which is measured more often. */
  readonly isCommand: boolean;
  /** $1 is the `skein` executable. The environment points it at the first machine's home. */
  readonly skein: string;
  /** Runs in a one-machine swarm, so that Skein has the computer to itself as the competitors do. */
  readonly isSingle?: true;
  /** The same job restricted to one machine. */
  readonly singleMachineName?: string;
  /** The competitors' commands. $1 is the ssh configuration, $2 an empty folder on the other machine. */
  readonly rivals: Partial<Record<RivalName, string>>;
  readonly aim: { readonly most: number; readonly than?: RivalName };
}

export const taskCount = 1_000;
export const fileCount = 400;
/** Concurrent tasks per Skein machine and per competitor. */
export const slots = 4;

const connection = { ssh: 'ssh -F "$1" rival true' };
const onOne = `"$1" submit -n --array 1-${taskCount} --on one --wait -- true`;
const manyTimes = {
  'GNU Parallel': `seq ${taskCount} | parallel --will-cite -j${slots} true {}`,
  xargs: `seq ${taskCount} | xargs -P${slots} -n1 true`,
};

export const taskScenarios: Readonly<Record<TaskRow, TaskScenario>> = {
  version: { label: 'skein version', isCommand: true, skein: '"$1" version', rivals: connection, aim: { most: 0.15 } },
  status: { label: 'skein status', isCommand: true, skein: '"$1" status', rivals: connection, aim: { most: 0.25 } },
  run: {
    label: 'skein run -- true, elsewhere',
    isCommand: true,
    skein: '"$1" run -n --on two -- true',
    rivals: connection,
    aim: { most: 0.3 },
  },
  balanced: {
    label: 'the same, balanced',
    isCommand: true,
    skein: '"$1" run -n --assign balanced --on two -- true',
    rivals: connection,
    aim: { most: 0.3 },
  },
  'by-itself': {
    label: `${taskCount} x true, one machine by itself`,
    isCommand: false,
    isSingle: true,
    skein: onOne,
    rivals: manyTimes,
    aim: { most: 0.33, than: 'GNU Parallel' },
  },
  'one-machine': {
    label: `${taskCount} x true, one machine of three`,
    isCommand: false,
    skein: onOne,
    rivals: manyTimes,
    aim: { most: 0.33, than: 'GNU Parallel' },
  },
  'three-machines': {
    label: `${taskCount} x true, three machines`,
    isCommand: false,
    skein: `"$1" submit -n --array 1-${taskCount} --wait -- true`,
    singleMachineName: onOne,
    rivals: {},
    aim: { most: 1, than: singleMachineName },
  },
  'small-files': {
    label: `gzip of ${fileCount} files, elsewhere`,
    isCommand: false,
    skein: `"$1" submit -n --each-file 'files/*/*' --output '{file}.gz' --on two --wait -- gzip -k {file}`,
    rivals: {
      'GNU Parallel': `ls files/*/* | parallel --will-cite --ssh "ssh -F $1" -S ${slots}/rival --workdir "$2" --trc {}.gz gzip -k {}`,
    },
    aim: { most: 1, than: 'GNU Parallel' },
  },
};
