/** A user's folder with the submitter of `test/folder-model`, and jobs that are written by hand. */
import * as fs from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import type { ChangeAction } from '../../../../../src-main/services/files/results/folder-changes.ts';
import { tick } from '../../../../folder-model/faulty-disk.ts';
import type { GeneratedJob, Operation } from '../../../../folder-model/generated-jobs.ts';
import { type SubmittedJob, Submitter } from '../../../../folder-model/submitter.ts';
import { filesIn, readTree } from '../../../../folder-model/tree.ts';
import { longAgo } from '../../../../folder-model/user.ts';

export let root: string;
export let folder: string;
export let submitter: Submitter;

/** Gives each test a new folder and submitter, which are the variables above. */
export function useFolder(): void {
  beforeEach(async () => {
    root = await fs.realpath(await fs.mkdtemp(join(tmpdir(), 'skein-changes-')));
    folder = join(root, 'work');
    await fs.mkdir(folder);
    submitter = new Submitter(join(root, 'home'), folder);
    await submitter.start();
  });

  afterEach(async () => {
    await submitter.stop();
    await fs.rm(root, { recursive: true, force: true });
  });
}

export const write = (name: string, text: string): Operation => ({
  text: `write ${name}`,
  run: (tree) => void tree.set(name, { type: 'file', mode: 0o644, ...tree.get(name), text, modifiedMs: longAgo }),
});

export const append = (name: string, text: string): Operation => ({
  text: `append to ${name}`,
  run: (tree) => write(name, (tree.get(name)?.text ?? '') + text).run(tree),
});

export async function save(files: Record<string, string>, into = folder): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await fs.mkdir(dirname(join(into, name)), { recursive: true });
    await fs.writeFile(join(into, name), text);
  }
}

export function files(of = folder): Record<string, string | undefined> {
  const tree = readTree(of);
  return Object.fromEntries(filesIn(tree).map((name) => [name, tree.get(name)?.text]));
}

type Tasks = readonly (readonly Operation[])[];

interface JobOptions extends Partial<GeneratedJob> {
  readonly failedTask?: number;
}

/** Unless told otherwise, every task is given the whole folder. */
export function submit(tasks: Tasks, { failedTask, ...options }: JobOptions = {}): Promise<SubmittedJob> {
  const tree = readTree(folder);
  const generated: GeneratedJob = {
    form: 'files',
    command: 'make',
    sharedInputs: [...tree.keys()],
    appendsTo: [],
    apply: false,
    isEarlier: true,
    overwrite: false,
    isSentFromElsewhere: false,
    namesOutsideFolder: false,
    tasks: tasks.map((operations, index) => ({ ownInputs: [], operations, hasFailed: index === failedTask })),
    ...options,
  };
  return submitter.submit(generated, tree, tick(root));
}

export async function finish(job: SubmittedJob): Promise<SubmittedJob> {
  for (const { index } of job.tasks) await submitter.deliver(job, index);
  await submitter.settle(job);
  return job;
}

export const run = async (tasks: Tasks, options?: JobOptions) => finish(await submit(tasks, options));

export async function restart(): Promise<void> {
  await submitter.stop();
  await submitter.start();
}

export const summaryOf = async (job: SubmittedJob): Promise<string> => (await submitter.summaryOf(job)).text;

/** Returns the paths that were left, each with the reason. */
export async function change(job: SubmittedJob, action: ChangeAction): Promise<string[] | undefined> {
  return (await submitter.change(job, action))?.left.map(({ name, reason }) => `${name} ${reason}`);
}
