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
  /** For a switch that is on by default: the flag that turns it off. False then differs from no value. */
  readonly off?: { readonly flag: string; readonly help: string };
  /**
   * The API schema and the state of the submit form follow from this row, and with `spec` also a member of `JobSpec` that
   * gets the value unchanged. Only for switches, counts and texts.
   */
  readonly copied?: 'submission' | 'spec';
}

/**
 * A job's options, other than its command and its elements, keyed by their names in the contract. The command line
 * takes its flags and help from this table, and the window its limits and the equivalent command that it shows.
 */
export const jobFields = {
  name: { flag: '--name <name>', help: 'name of the job', kind: { type: 'text' } },
  env: {
    flag: '--env <K=V>',
    help: 'set an environment variable (K alone passes on your value); repeatable',
    kind: { type: 'variables' },
  },
  cwd: { flag: '--cwd <dir>', help: 'folder that relative paths are resolved against', kind: { type: 'folder' } },
  inputs: {
    flag: '--input <path...>',
    help: 'file or folder to send to every task. It keeps its path, except that one outside this folder keeps only its name (/data/a.csv becomes a.csv); repeatable',
    kind: { type: 'texts' },
  },
  project: {
    flag: '--project',
    help: 'send the project (the git repository, or else this folder) to every task, with the defaults of its skein.yaml. Skein asks about ignored files and secrets',
    kind: { type: 'switch' },
  },
  onlyNamed: {
    flag: '--only-named',
    help: 'send only the files that the command and the options name, even if the command could read others in this folder',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  exclude: {
    flag: '--exclude <pattern>',
    help: 'skip matching files in folders and globs, in .gitignore syntax; repeatable. A .skeinignore file works the same way',
    kind: { type: 'texts' },
  },
  gitignore: {
    flag: '--gitignore',
    help: 'leave .git and the files that git ignores here, except those of --input',
    kind: { type: 'switch' },
  },
  outputs: {
    flag: '--output <glob...>',
    help: 'return only these files instead of all files that a task created. Relative to the task’s folder; placeholders allowed; repeatable. A modified input replaces your copy unless you also changed it',
    kind: { type: 'texts' },
  },
  noOutput: { flag: '--no-output', help: 'do not return any files', kind: { type: 'switch' } },
  outputFolder: {
    flag: '--into <dir>',
    help: 'folder on this machine to save the results in (default: the current folder)',
    kind: { type: 'folder' },
  },
  overwrite: {
    flag: '--overwrite',
    help: 'let results replace existing files of the same name, instead of keeping both; skein undo restores them',
    kind: { type: 'switch' },
  },
  apply: {
    flag: '--apply',
    help: 'replace, rename and delete your own files as the tasks did with their copies, which is the default without --into; skein undo restores them for seven days',
    kind: { type: 'switch' },
    off: {
      flag: '--no-apply',
      help: 'do not delete or rename your own files, and save new versions of them beside them; skein apply carries out the changes later',
    },
    copied: 'submission',
  },
  noCopy: {
    flag: '--no-copy',
    help: 'do not take a snapshot of the input files, to save disk space; you must not change them until the job has ended',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  newOnly: {
    flag: '--new-only',
    help: 'skip tasks that already succeeded for this machine with the same command and unchanged files',
    kind: { type: 'switch' },
  },
  firstOnly: {
    flag: '--first-only',
    help: 'run only the first file, line or number, to test the command',
    kind: { type: 'switch' },
  },
  resultsTo: {
    flag: '--results-to <queue>',
    help: 'send a JSON message to this queue for each finished task, with its input (file, line or number), exit code and result location',
    kind: { type: 'text' },
  },
  after: {
    flag: '--after <job>',
    help: 'start after this job succeeds (81:ended for any outcome, 81:failed only if it does not succeed); repeatable',
    kind: { type: 'texts' },
  },
  gather: {
    flag: '--gather <job>',
    help: 'start after this job succeeds and use its results as inputs, under the names they were returned with; {results} expands to all of them; repeatable',
    kind: { type: 'texts' },
  },
  lock: { flag: '--lock <name>', help: 'run only while holding this lock', kind: { type: 'text' } },
  retries: {
    flag: '--retries <n>',
    help: 'retry a failed task up to n times',
    kind: { type: 'count', least: 0, most: 100, usual: 0 },
  },
  stopAfter: {
    flag: '--stop-after <what>',
    help: 'cancel the remaining tasks after, for example, “3 failures”, “10%” (of tasks failed) or “first success”',
    kind: { type: 'text' },
  },
  timeoutMs: {
    flag: '--timeout <duration>',
    help: 'stop a task after this long, such as 1h30m',
    kind: { type: 'duration' },
  },
  on: {
    flag: '--on <machine>',
    help: 'run only on this machine; repeat to allow several; “all” runs once on every machine',
    kind: { type: 'machines' },
  },
  needs: {
    flag: '--needs <what>',
    help: 'run only on machines that meet these comma-separated requirements: gpu, vram>=12G, ram>=8G, cores>=4, disk>=50G, os=linux, arch=arm64, tag:studio, ffmpeg>=6',
    kind: { type: 'text' },
  },
  notOn: {
    flag: '--not-on <machine>',
    help: 'never run on this machine; repeatable',
    kind: { type: 'machines' },
  },
  prefer: {
    flag: '--prefer <machine>',
    help: 'prefer a machine, or an attribute such as tag:studio or gpu, while it has capacity; repeatable',
    kind: { type: 'machines' },
  },
  policy: {
    flag: '--policy <policy>',
    help: 'how machines are chosen',
    // The log numbers the values of `policy` and `assign` in this order, so only append to them.
    kind: { type: 'choice', words: ['least-loaded', 'round-robin', 'fastest', 'pack', 'spread'], usual: 'fastest' },
  },
  assign: {
    flag: '--assign <way>',
    help: 'who assigns tasks to machines: by default the coordinator, which is the swarm’s elected leader; with “decentralized” each machine picks its own, and with “balanced” this machine assigns them',
    kind: { type: 'choice', words: ['coordinator', 'decentralized', 'balanced'], usual: 'coordinator' },
  },
  timeoutUsual: {
    flag: '--timeout-usual <n>',
    help: 'stop a task that takes n times longer than is typical for the job, once five of its tasks have succeeded',
    kind: { type: 'count', least: 2, most: 1_000 },
    copied: 'spec',
  },
  repeatable: {
    flag: '--repeatable',
    help: 'start the task again if its machine is lost; the default for jobs over files or numbers, or with --output or --retries',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  once: {
    flag: '--once',
    help: 'never restart a task automatically, even if its machine is lost; for work that must not run twice',
    kind: { type: 'switch' },
    copied: 'spec',
  },
  race: {
    flag: '--race',
    help: 'near the end of the job, repeat slow tasks on idle machines and take the first result; for commands without side effects',
    kind: { type: 'switch' },
    copied: 'spec',
  },
  atOnce: {
    flag: '--at-once <n>',
    help: 'maximum number of the job’s tasks that run at the same time, across all machines',
    kind: { type: 'count', least: 1, most: 1_000_000 },
    copied: 'spec',
  },
  memoryBytes: {
    flag: '--memory <size>',
    help: 'memory to reserve for each task, such as 4G; a task that uses more is killed',
    kind: { type: 'size' },
  },
  cores: {
    flag: '--cores <n>',
    help: 'CPU cores to reserve for each task; the program gets the number in SKEIN_CORES, OMP_NUM_THREADS and similar variables',
    kind: { type: 'count', least: 1, most: 1_024 },
    copied: 'spec',
  },
  slots: {
    flag: '--slots <n>',
    help: 'count each task as n tasks towards a machine’s limit of tasks at the same time',
    kind: { type: 'count', least: 1, most: 256, usual: 1 },
  },
  priority: {
    flag: '--priority <priority>',
    help: 'scheduling priority relative to other jobs',
    kind: { type: 'choice', words: ['high', 'normal', 'low'], usual: 'normal' },
  },
  private: {
    flag: '--private',
    help: 'hide the arguments, results and output from admins too, and send files only to the machines that run the job',
    kind: { type: 'switch' },
    copied: 'spec',
  },
  public: {
    flag: '--public',
    help: 'let every member read the job’s files and output, not only this machine and admins',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  realHome: {
    flag: '--real-home',
    help: 'let ~ be the real home folder on the machine that runs the task, for a job about that machine or for homes on a shared drive; needs full rights there',
    kind: { type: 'switch' },
    copied: 'spec',
  },
  with: {
    flag: '--with <package>',
    help: 'conda-forge package, environment.yml or requirements.txt that the command needs, such as ffmpeg or python=3.12; downloaded once and installed on the machines that run the job; repeatable',
    kind: { type: 'texts' },
    copied: 'submission',
  },
  solveAgain: {
    flag: '--solve-again',
    help: 'look up the newest package versions for --with or --download, instead of reusing the versions of earlier jobs',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  uses: {
    flag: '--uses <program>',
    help: 'run only on machines that have this program, optionally with features, such as ffmpeg[libx264]; with --download, the others download it; repeatable',
    kind: { type: 'texts' },
    copied: 'submission',
  },
  download: {
    flag: '--download',
    help: 'download FFmpeg, ImageMagick, Tesseract or qpdf for the machines that lack it, without asking',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  setup: {
    flag: '--setup <command>',
    help: 'shell command that installs dependencies; runs once per machine, and again when a lock file such as package-lock.json changes',
    kind: { type: 'text' },
    copied: 'spec',
  },
  setupFiles: {
    flag: '--setup-files <glob>',
    help: 'run --setup again when these files change (default: lock files, and files that its command names); repeatable',
    kind: { type: 'texts' },
    copied: 'submission',
  },
  gpus: {
    flag: '--gpus <n>',
    help: 'number of GPUs to reserve for each task; they are named in CUDA_VISIBLE_DEVICES and similar variables',
    kind: { type: 'count', least: 1, most: 16 },
    copied: 'spec',
  },
  state: {
    flag: '--state <dir>',
    help: 'checkpoint folder, relative to the task’s folder. It is copied to other machines as it changes, and restored when the task restarts on any machine',
    kind: { type: 'text' },
    copied: 'spec',
  },
  keepRunning: {
    flag: '--keep-running',
    help: 'restart the program whenever it exits or its machine is lost, until the job is cancelled',
    kind: { type: 'switch' },
    copied: 'spec',
  },
  replicas: {
    flag: '--replicas <n>',
    help: 'with --keep-running: number of copies, on different machines if possible',
    kind: { type: 'count', least: 1, most: 100 },
    copied: 'submission',
  },
  port: {
    flag: '--port <port>',
    help: 'port that the program listens on (passed as PORT); run and here forward it to this machine, and submit offers it as a service with the job’s --name',
    kind: { type: 'count', least: 1, most: 65_535 },
    copied: 'spec',
  },
  stdoutTo: {
    flag: '--stdout <file>',
    help: 'return each task’s standard output as this file, of any size; placeholders allowed',
    kind: { type: 'text' },
    copied: 'spec',
  },
  matrix: {
    flag: '--each <name=values>',
    help: 'one task per value, such as lr=0.1,0.01 or seed=1-5, used as {lr}; repeat it for every combination, also with files, lines or rows',
    kind: { type: 'texts' },
    copied: 'submission',
  },
  asWritten: {
    flag: '--as-written',
    help: 'run the job even if it looks like a mistake, such as an unknown placeholder, an unused list or a row of totals',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  listSkipped: {
    flag: '--list-skipped',
    help: 'with --each-file: list the files that are skipped because they are hidden, are in a linked folder or have another extension',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  expectSmaller: {
    flag: '--expect-smaller',
    help: 'with --each-file: report results that are larger than their input',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  verify: {
    flag: '--verify',
    help: 'with --each-file and a program that a built-in recipe uses, such as ffmpeg: fail a task if its input is damaged or its result is incomplete',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  allowDamaged: {
    flag: '--allow-damaged',
    help: 'with a built-in recipe or --verify: convert the readable part of a damaged file and report it, instead of failing; turns off splitting',
    kind: { type: 'switch' },
    copied: 'submission',
  },
  skipResults: {
    flag: '--skip-results <pattern>',
    help: 'with --each-file: do not use earlier results as inputs. Skips a file that matches the pattern, such as *-small.*, if its original is among the inputs or an earlier job produced it',
    kind: { type: 'text' },
    copied: 'submission',
  },
  batch: {
    flag: '--batch <n>',
    help: 'give each task up to n files, lines or numbers; an argument with a placeholder is repeated for each',
    kind: { type: 'count', least: 1, most: 1_000 },
    copied: 'submission',
  },
  split: {
    flag: '--split <size>',
    help: 'cut each file into pieces of 30s, 100M, 10000lines or 20pages, run the command on each piece and join the results; “auto” splits videos when that helps',
    kind: { type: 'text' },
    copied: 'submission',
  },
  onEnd: {
    flag: '--on-end <command>',
    help: 'shell command to run on this machine when the job has ended and its results have arrived',
    kind: { type: 'text' },
    copied: 'submission',
  },
  webhook: {
    flag: '--webhook <url>',
    help: 'address to POST a JSON summary to when the job has ended',
    kind: { type: 'text' },
    copied: 'submission',
  },
} as const satisfies Readonly<Record<string, JobField>>;

export type JobFieldName = keyof typeof jobFields;

type CopiedFieldName<To = string> = {
  [Name in JobFieldName]: (typeof jobFields)[Name] extends { copied: To } ? Name : never;
}[JobFieldName];

/** The values of the fields that are marked `copied`. */
export type CopiedFields = {
  [Name in CopiedFieldName]?:
    | { switch: boolean; count: number; text: string; texts: string[] }[(typeof jobFields)[Name]['kind']['type']]
    | undefined;
};

export type SpecFields = Pick<CopiedFields, CopiedFieldName<'spec'>>;

export const copiedFieldNames = Object.entries<JobField>(jobFields).flatMap(([name, { copied }]) =>
  copied ? [name as CopiedFieldName] : [],
);

/** Picks the copied fields that are set. A switch that is off by default is omitted, so that equal jobs have equal specs. */
export const copiedFieldsOf = (source: Readonly<CopiedFields>, names = copiedFieldNames): CopiedFields =>
  Object.fromEntries(
    names.flatMap((name) => {
      const value = source[name];
      const isUnset = value === false ? !('off' in jobFields[name]) : String(value ?? '') === '';
      return isUnset ? [] : [[name, value]];
    }),
  );

export const specFieldsOf = (source: Readonly<CopiedFields>): SpecFields =>
  copiedFieldsOf(
    source,
    copiedFieldNames.filter((name) => jobFields[name].copied === 'spec'),
  );

/** Returns the flag without its value, such as `--name`. */
export const flagName = ({ flag }: Pick<JobField, 'flag'>): string => flag.split(' ', 1)[0] ?? flag;
