/** The page of environment variables. A test compares its `SKEIN_*` names with those in the source. */
import { blocks, definitions } from './markdown.ts';

interface VariableGroup {
  readonly title: string;
  readonly intro: string;
  readonly variables: Readonly<Record<string, string>>;
}

export const variableGroups: readonly VariableGroup[] = [
  {
    title: 'Read by Skein',
    intro: 'Flags take precedence over variables.',
    variables: {
      SKEIN_HOME: 'the [home folder](files.md), like `--home`',
      SKEIN_MICROMAMBA_RELEASES: 'a mirror of micromamba’s releases, for [packages](../packages.md)',
      SKEIN_AUTOSTART:
        '`manual` keeps the node from [turning start at login on](automation.md#start-at-login) for a schedule',
      SKEIN_VIEW: '`off` keeps a node from [fetching files on demand](systems.md#files-on-demand) for its tasks',
      SKEIN_LOG: 'the node’s log level, like `--log-level`',
      XDG_DATA_HOME: 'the parent of the default home folder, on every platform',
      LOCALAPPDATA: 'the parent of the default home folder on Windows',
      XDG_CONFIG_HOME: 'on Linux, where the systemd unit is written and the Downloads folder is looked up',
      PATH: 'where the node looks for the programs of tasks',
      CUDA_VISIBLE_DEVICES: 'like its relatives, [the graphics cards that tasks may use](sharing.md#graphics-cards)',
      TZ: 'the local time zone',
      SKEIN_READING_SHELL: 'is set for your shell’s start-up files while Skein runs them to learn their variables',
      NO_COLOR: 'turns colour off, if not empty',
      FORCE_COLOR: 'turns colour on, unless empty or `0`; `NO_COLOR` takes precedence',
      TERM: '`dumb` turns colour off',
    },
  },
  {
    title: 'Set for tasks',
    intro:
      'A task gets [some of the submitter’s variables](job-details.md#the-tasks-environment), and those of `--env`. From the node it inherits only ' +
      'the basics, such as `PATH`, `HOME`, `USER`, `TZ` and `TMPDIR`, and the system variables of Windows. On ' +
      'another member’s machine, `HOME` is [a folder of its own](job-details.md#the-tasks-home). So is `TMPDIR`, which is deleted when the task ends; in the sandbox it is `/tmp`.',
    variables: {
      SKEIN_TASK_ID: 'the job’s ID and the task’s number, such as `81.3`',
      SKEIN_INDEX:
        'the number from `--array`, or else the task’s position from 0; like `{index}` but never zero-padded',
      SKEIN_ATTEMPT: 'the number of this attempt, from 1',
      SKEIN_FENCING_TOKEN: 'the fencing token of the job’s `--lock`, or else of this attempt',
      SKEIN_FENCES: 'with `--lock`, what makes [Skein’s own writes](../locks.md#writes-under-a-lock) carry the lock',
      SKEIN_PEER: 'the ID of the machine that runs the task',
      SKEIN_PROGRESS: 'the file in which the task reports progress; `skein progress` writes to it',
      PORT: 'the value of `--port`, if given',
      CUDA_VISIBLE_DEVICES: 'with `--gpus`, the task’s cards; otherwise those that the owner has left visible',
      SKEIN_CORES: 'the value of `--cores`, if given',
      SKEIN_MEMORY: 'the value of `--memory` in bytes, if given',
      OMP_NUM_THREADS: 'the value of `--cores`; `--env` overrides it',
      OPENBLAS_NUM_THREADS: 'without `--cores`, the task’s share of the cores; `--env` overrides it',
      MKL_NUM_THREADS: 'the same, for MKL and PyTorch',
      VECLIB_MAXIMUM_THREADS: 'without `--cores`, the task’s share of the cores',
      ...Object.fromEntries(
        ['RAYON_NUM_THREADS', 'GOMAXPROCS', 'JULIA_NUM_THREADS'].map((name) => [
          name,
          'the value of `--cores`, if given; `--env` overrides it',
        ]),
      ),
    },
  },
  {
    title: 'Set under a lock',
    intro: 'For the command that `skein lock` runs. `skein lock downgrade` uses the first two as its defaults.',
    variables: {
      SKEIN_LOCK: 'the name of the lock',
      SKEIN_FENCING_TOKEN: 'the fencing token of this acquisition',
      SKEIN_FENCES:
        'what makes [Skein’s own writes](../locks.md#writes-under-a-lock) carry this lock and those around it',
    },
  },
  {
    title: 'Set for queue consumers',
    intro: 'For the command that `skein queue take` runs for each message.',
    variables: {
      SKEIN_QUEUE: 'the name of the queue',
      SKEIN_MESSAGE: 'the message’s ID',
      SKEIN_TRY: 'the number of this try, from 1',
    },
  },
  {
    title: 'Set for mailbox readers',
    intro: 'For the command that `skein mail read` runs for each message.',
    variables: {
      SKEIN_MAILBOX: 'the name of the mailbox',
      SKEIN_FROM: 'the name of the sending machine',
      SKEIN_MESSAGE: 'the message’s ID',
    },
  },
  {
    title: 'Set for services',
    intro: 'For the command that `skein serve` runs for each call.',
    variables: {
      SKEIN_CALL_METHOD: 'the HTTP method of the call',
      SKEIN_CALL_PATH: 'the path of the call, with its query string',
    },
  },
  {
    title: 'Internal',
    intro: 'Do not set or remove these.',
    variables: {
      SKEIN_TREE: 'marks the processes of a task or of a client’s command, so that Skein can stop all of them',
      SKEIN_VIEW_MARK: 'in a task, marks the processes that may use its files on demand',
      SKEIN_REPLACES_PARENT: 'marks a node that its predecessor has started for a restart on Windows',
      SKEIN_FOLDER: 'passes a folder to the script that adds the command line to `PATH` on Windows',
    },
  },
  {
    title: 'When a job ends',
    intro: 'Skein sets these for an `--on-end` command.',
    variables: {
      SKEIN_JOB: 'the job’s ID',
      SKEIN_JOB_NAME: 'its name',
      SKEIN_JOB_STATE: 'how it ended, such as `succeeded`',
      SKEIN_RESULTS: 'the folder with its results',
    },
  },
];

export const environmentPage = (): string =>
  blocks(
    ...variableGroups.flatMap(({ title, intro, variables }) => [
      `## ${title}`,
      intro,
      definitions(['variable', 'meaning'], variables),
    ]),
  );
