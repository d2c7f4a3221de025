import type { TaskRow } from './options.ts';

export const own = 'Skein';
/** Skein itself, where one machine has to do all. */
export const alone = 'one machine';
export const rivalNames = [alone, 'ssh', 'GNU Parallel', 'xargs'] as const;
export type RivalName = (typeof rivalNames)[number];

/** What everybody has to do, as lines of shell that begin in a folder of their own, which holds the files of `small-files`. */
export interface Row {
  readonly label: string;
  /** Short commands have more turns. */
  readonly isCommand: boolean;
  /** $1 is the program, with the home of the first machine in its environment. */
  readonly skein: string;
  /** In a swarm of one machine, which has the computer to itself as the rivals have. */
  readonly isSingle?: true;
  /** The same for one machine. */
  readonly alone?: string;
  /** $1 is the configuration for ssh, $2 an empty folder on the other machine. */
  readonly rivals: Partial<Record<RivalName, string>>;
  readonly aim: { readonly most: number; readonly than?: RivalName };
}

export const taskCount = 1_000;
export const fileCount = 400;
/** On each machine, and of each rival. */
export const slots = 4;

const connection = { ssh: 'ssh -F "$1" rival true' };
const onOne = `"$1" submit -n --array 1-${taskCount} --on one --wait -- true`;
const manyTimes = {
  'GNU Parallel': `seq ${taskCount} | parallel --will-cite -j${slots} true {}`,
  xargs: `seq ${taskCount} | xargs -P${slots} -n1 true`,
};

export const rows: Readonly<Record<TaskRow, Row>> = {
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
    alone: onOne,
    rivals: {},
    aim: { most: 1, than: alone },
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
