import type { TaskRow } from './options.ts';
import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';
import { addJobs } from './add-jobs.ts';
import { projectScenarios } from './project-scenarios.ts';
import { checkoutName, singleMachineName, type TaskScenario } from './task-scenario.ts';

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

const python = (script: string): string =>
  `/usr/bin/python3 -B ${quoteShellArgument(`${import.meta.dirname}/${script}`)}`;
const encode = (flags: string): string =>
  `"$1" split in.mp4 --by 5s --to out.mp4 ${flags} -- ffmpeg -v error -i {} -threads 1 {out}`;
/** New for each run, so that nothing is cached. */
const newText = 'head -c 768M /dev/urandom | base64 | head -c 1G > in';

const folderOf = (count: number): string =>
  `for d in $(seq ${count / 50}); do mkdir -p ${count}/$d; seq $d 9000 | split -n r/50 - ${count}/$d/; done`;
const inProject = (folder: number, tasks: number): string =>
  `cd ${folder} && "$1" submit -n --project --array 1-${tasks} --wait -- true`;

const inOrder = (where: string): TaskScenario => ({
  label: `submit -k, 500 x echo, ${where}`,
  isCommand: false,
  warmUps: 3,
  skein: 'seq 500 | "$1" submit -n -k --each-line - -- echo {} > out',
  rivals: { 'GNU Parallel': `seq 500 | parallel --will-cite -k -j${slots} echo {} > out` },
  check: 'seq 500 | cmp out',
  aim: { most: 0.8, than: 'GNU Parallel' },
});

/** As many jobs as are listed for one submitter. */
const jobCount = 1_000;

const listOf = (state: 'succeeded' | 'waiting'): TaskScenario => ({
  label: `ps with ${jobCount} ${state} jobs, the node’s processor time`,
  isCommand: true,
  isSingle: true,
  measure: 'node',
  prepare: 'true',
  addJobs: (api, cwd) => addJobs(api, cwd, jobCount, state),
  skein: '"$1" ps > out',
  rivals: {},
  // A few of the waiting jobs have the slots, or are queued for them.
  check: `test $(grep -c ${state} out) -ge ${0.9 * jobCount}`,
  aim: { most: 0.1, than: checkoutName },
});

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
  environment: {
    label: `${taskCount} x true with --with, against one machine without`,
    isCommand: false,
    skein: `"$1" submit -n --array 1-${taskCount} --on one --with zstd --wait -- true`,
    singleMachineName: onOne,
    rivals: {},
    aim: { most: 1.1, than: singleMachineName },
  },
  film: {
    label: 'a film of two minutes, three machines',
    isCommand: false,
    prepare: 'ffmpeg -v error -f lavfi -i testsrc2=640x360 -f lavfi -i sine -t 120 -g 25 -preset ultrafast in.mp4',
    skein: encode('--slots 2'),
    singleMachineName: encode('--slots 2 --on two'),
    rivals: {},
    check: 'ffprobe -v error -select_streams v -show_streams out.mp4 | grep -x nb_frames=3000 && rm out.mp4',
    aim: { most: 0.417, than: singleMachineName },
  },
  pipe: {
    label: '1 GiB through a pipe, elsewhere',
    isCommand: false,
    prepare: newText,
    skein: '"$1" split --pipe --by 32M --on two -- tr a-z A-Z < in > out',
    rivals: {
      'GNU Parallel': `parallel --will-cite --ssh "ssh -F $1" -S ${slots}/rival --pipe -k --block 32M tr a-z A-Z < in > out`,
    },
    check: `tr a-z A-Z < in | cmp out && rm out && ${newText}`,
    aim: { most: 1, than: 'GNU Parallel' },
  },
  ...projectScenarios,
  'full-folder': {
    label: `${taskCount} x true in a project of 1,000 files, against an empty one`,
    isCommand: false,
    prepare: `mkdir 0; ${folderOf(1_000)}`,
    skein: inProject(1_000, taskCount),
    singleMachineName: inProject(0, taskCount),
    rivals: {},
    aim: { most: 2, than: singleMachineName },
  },
  'large-folder': {
    label: `${taskCount} x true in a project of 10,000 files, against 1,000`,
    isCommand: false,
    prepare: `${folderOf(1_000)}; ${folderOf(10_000)}`,
    skein: inProject(10_000, taskCount),
    singleMachineName: inProject(1_000, taskCount),
    rivals: {},
    aim: { most: 10, than: singleMachineName },
  },
  echo: {
    label: 'echo of a key',
    isCommand: false,
    prepare: 'mkdir p',
    skein: `cd p && ${python('echo.py')} "$1" here -t --on two -- sh -c 'echo ready; cat' > ../seconds`,
    rivals: { ssh: `${python('echo.py')} ssh -t -F "$1" rival 'echo ready; cat' > seconds` },
    aim: { most: 2, than: 'ssh' },
  },
  python: {
    label: '10,000 Python calls, three machines',
    isCommand: false,
    skein: `${python('calls.py')} skein > seconds`,
    rivals: { Dask: `${python('calls.py')} dask > seconds` },
    aim: { most: 1, than: 'Dask' },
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
  'in-order': inOrder('three machines'),
  'in-order-by-itself': { ...inOrder('one machine by itself'), isSingle: true },
  arrived: {
    label: 'results that have arrived when 97 % of 3,000 short tasks are done',
    isCommand: false,
    measure: 'arrived',
    skein: `"$1" submit -n --array 1-3000 --on two --output '{index}.out' --wait -- sh -c 'echo $0 > $0.out' {index}`,
    rivals: {},
    check: 'test $(cat *.out | sort -u | wc -l) = 3000',
    aim: { least: 90 },
  },
  'ps-ended': listOf('succeeded'),
  'ps-waiting': listOf('waiting'),
};
