import { assigners, placementPolicies } from './task.ts';

/** How a field is entered and displayed. */
export type FieldKind =
  | { readonly type: 'text' | 'texts' | 'machines' | 'folder' | 'switch' | 'variables' | 'duration' | 'size' }
  /** `usual` is the default value. */
  | { readonly type: 'count'; readonly least: number; readonly most: number; readonly usual?: number }
  /** `words` are the allowed values, and `usual` is the default. */
  | { readonly type: 'choice'; readonly words: readonly string[]; readonly usual: string };

export interface JobField {
  /** The flag with the name of its value, as shown in the help. */
  readonly flag: string;
  readonly help: string;
  readonly kind: FieldKind;
}

/**
 * A job's options, other than its command and its elements, keyed by their names in the contract. The command line
 * takes its flags and help from this table, and the window its limits and the equivalent command that it shows.
 */
export const jobFields = {
  name: { flag: '--name <name>', help: 'what the job is called', kind: { type: 'text' } },
  env: {
    flag: '--env <K=V>',
    help: 'set a variable for the program (K alone passes on yours); may be repeated',
    kind: { type: 'variables' },
  },
  cwd: { flag: '--cwd <dir>', help: 'folder that relative paths are read against', kind: { type: 'folder' } },
  inputs: {
    flag: '--input <path...>',
    help: 'file or folder that every task needs, under the same path; one from outside of this folder under its own name, /data/a.csv as a.csv; may be repeated',
    kind: { type: 'texts' },
  },
  exclude: {
    flag: '--exclude <pattern>',
    help: 'leave these out of folders and globs, written as in .gitignore; may be repeated. A .skeinignore file does the same',
    kind: { type: 'texts' },
  },
  gitignore: { flag: '--gitignore', help: 'leave out what git ignores, and .git', kind: { type: 'switch' } },
  outputs: {
    flag: '--output <glob...>',
    help: 'bring back only these files, instead of all that a task created; relative to the task’s folder; may hold placeholders; may be repeated. An input that the program changed takes the place of yours, unless you have changed that meanwhile',
    kind: { type: 'texts' },
  },
  noOutput: { flag: '--no-output', help: 'bring back no files', kind: { type: 'switch' } },
  outputFolder: { flag: '--into <dir>', help: 'where outputs go on this machine', kind: { type: 'folder' } },
  overwrite: {
    flag: '--overwrite',
    help: 'let outputs take the place of whatever lies there',
    kind: { type: 'switch' },
  },
  newOnly: {
    flag: '--new-only',
    help: 'leave out what succeeded before on this machine’s behalf with the same command, over files that are as they were',
    kind: { type: 'switch' },
  },
  firstOnly: {
    flag: '--first-only',
    help: 'run only the first file, line or number, to try the command',
    kind: { type: 'switch' },
  },
  resultsTo: {
    flag: '--results-to <queue>',
    help: 'put a message into this queue for each task that is over: its element, its exit code and where its results lie, as JSON',
    kind: { type: 'text' },
  },
  after: {
    flag: '--after <job>',
    help: 'begin when this job has succeeded; 81:ended however it ends, 81:failed only if it did not succeed; may be repeated',
    kind: { type: 'texts' },
  },
  gather: {
    flag: '--gather <job>',
    help: 'begin when this job has succeeded, with its results among the inputs, under the names with which they came back; {results} stands for all of them; may be repeated',
    kind: { type: 'texts' },
  },
  lock: { flag: '--lock <name>', help: 'run only while holding this lock', kind: { type: 'text' } },
  retries: {
    flag: '--retries <n>',
    help: 'run a failed task again up to n times',
    kind: { type: 'count', least: 0, most: 100, usual: 0 },
  },
  stopAfter: {
    flag: '--stop-after <what>',
    help: 'cancel what is left after so much: 3 failures, 10% (of the tasks failed), first success',
    kind: { type: 'text' },
  },
  timeoutMs: {
    flag: '--timeout <duration>',
    help: 'stop a task after this long, such as 1h30m',
    kind: { type: 'duration' },
  },
  on: {
    flag: '--on <machine>',
    help: 'run on this machine only; may be repeated: on one of these; all: once on every machine',
    kind: { type: 'machines' },
  },
  needs: {
    flag: '--needs <what>',
    help: 'run only where this is: gpu, ram>=8G, cores>=4, disk>=50G, os=linux, arch=arm64, tag:studio, ffmpeg>=6; several with commas',
    kind: { type: 'text' },
  },
  notOn: {
    flag: '--not-on <machine>',
    help: 'never run on this machine; may be repeated',
    kind: { type: 'machines' },
  },
  prefer: {
    flag: '--prefer <machine>',
    help: 'run here while there is room: a machine, or what it has, such as tag:studio or gpu; may be repeated',
    kind: { type: 'machines' },
  },
  policy: {
    flag: '--policy <policy>',
    help: 'how machines are chosen',
    kind: { type: 'choice', words: placementPolicies, usual: 'fastest' },
  },
  assign: {
    flag: '--assign <way>',
    help: 'who chooses the machine of each task; coordinator: the coordinator, or this machine while there is none; decentralized: each machine takes those nearest to it; balanced: this machine',
    kind: { type: 'choice', words: ['coordinator', ...assigners], usual: 'coordinator' },
  },
  timeoutUsual: {
    flag: '--timeout-usual <n>',
    help: 'stop a task that takes n times as long as usual, once five of the same job have succeeded',
    kind: { type: 'count', least: 2, most: 1_000 },
  },
  once: {
    flag: '--once',
    help: 'never begin a task a second time by itself, not even when its machine was lost: for what must not happen twice',
    kind: { type: 'switch' },
  },
  atOnce: {
    flag: '--at-once <n>',
    help: 'run only so many of its tasks at the same time, on all machines together',
    kind: { type: 'count', least: 1, most: 1_000_000 },
  },
  memoryBytes: {
    flag: '--memory <size>',
    help: 'memory that a task takes, such as 4G: it runs where so much is left, and is ended when it takes more',
    kind: { type: 'size' },
  },
  cores: {
    flag: '--cores <n>',
    help: 'cores that a task uses: it runs where so many are left, and its program is told',
    kind: { type: 'count', least: 1, most: 1_024 },
  },
  slots: {
    flag: '--slots <n>',
    help: 'how many tasks each of them counts for, where the owner of a machine lets only so many run at once',
    kind: { type: 'count', least: 1, most: 256, usual: 1 },
  },
  priority: {
    flag: '--priority <priority>',
    help: 'place its tasks before those of other jobs or after them',
    kind: { type: 'choice', words: ['high', 'normal', 'low'], usual: 'normal' },
  },
  private: {
    flag: '--private',
    help: 'let only this machine and those that run it read its files and output; its command is seen by all',
    kind: { type: 'switch' },
  },
} as const satisfies Readonly<Record<string, JobField>>;

export type JobFieldName = keyof typeof jobFields;

/** Returns the flag without its value, such as `--name`. */
export const flagName = ({ flag }: Pick<JobField, 'flag'>): string => flag.split(' ', 1)[0] ?? flag;

/** What the command line and the window add to a submission. For API calls and older plans these are off. */
export const fileDefaults = { namedFiles: true, createdFiles: true } as const;
