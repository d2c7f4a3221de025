import { deepStrictEqual, ok } from 'node:assert/strict';
import type { BaselineName } from './baselines.ts';
import type { Trial } from './trial.ts';
import { resultFiles, verifyUpperCase } from './workloads/large-text.ts';
import { verifyFetchedBuild } from './workloads/on-demand.ts';
import { editProject, verifyBuild, verifyEditedBuild } from './workloads/project.ts';
import { verifyScheduledRuns } from './workloads/schedules.ts';
import { verifySentFiles } from './workloads/sent-files.ts';
import { dropFiles, verifyWatchResults } from './workloads/watched-folder.ts';
import { verifyWorkflow } from './workloads/workflow.ts';

export interface Step {
  readonly baseline: BaselineName;
  /** Runs before the step, and is not timed. */
  readonly prepare?: (trial: Trial) => Promise<void>;
  /** The rest of the step, which needs no interface. Its time counts. */
  readonly complete?: (trial: Trial) => Promise<void>;
  /** Checks the step's files, or the `lines` that it has returned. Null if the next step reads what it has written. */
  readonly verify: ((trial: Trial, lines: readonly unknown[]) => void | Promise<void>) | null;
}

/** The steps that are timed, under the names of their commands. */
export const steps = {
  'kv put': { baseline: 'synced writes', verify: null },
  'kv get': { baseline: 'round trips', verify: verifyItems },
  'kv ls': { baseline: 'one request', verify: verifyItems },
  'kv watch --from-revision': { baseline: 'one request', verify: verifyItems },
  'kv put and watch': { baseline: 'synced writes and round trips', verify: verifyItems },
  lock: { baseline: 'two synced writes each', verify: verifyTokens },
  'queue put': { baseline: 'synced writes', verify: null },
  'queue take': { baseline: 'synced writes', verify: verifyItems },
  'topic pub': { baseline: 'round trips', verify: null },
  'topic sub': { baseline: 'one request', verify: verifyItems },
  'mail send': { baseline: 'synced writes', verify: null },
  'mail read': { baseline: 'synced writes', verify: verifyItems },
  'dht put': { baseline: 'synced writes', verify: null },
  'dht get': { baseline: 'round trips', verify: verifyItems },
  call: { baseline: 'round trips', verify: verifyItems },
  forward: { baseline: 'a TCP relay', verify: verifyItems },
  submit: { baseline: 'GNU Parallel', verify: null },
  logs: { baseline: 'round trips', verify: verifyItems },
  here: { baseline: 'rsync both ways', verify: verifyBuild },
  'here after an edit': { baseline: 'rsync both ways', prepare: editProject, verify: verifyEditedBuild },
  'run with files on demand': { baseline: 'rsync both ways', verify: verifyFetchedBuild },
  split: { baseline: 'parallel --pipepart', verify: (trial) => verifyUpperCase(trial, resultFiles.split) },
  'split --pipe': { baseline: 'parallel --pipe', verify: (trial) => verifyUpperCase(trial, resultFiles.blocks) },
  'run in a pipe': { baseline: 'a local pipe', verify: (trial) => verifyUpperCase(trial, resultFiles.pipe) },
  workflow: { baseline: 'make', verify: verifyWorkflow },
  'submit --every': { baseline: 'synced writes', verify: null },
  plans: { baseline: 'one request', verify: verifyItems },
  'plan now': { baseline: 'commands with synced results', verify: verifyScheduledRuns },
  'submit --watch': { baseline: 'the settling time, GNU Parallel', complete: dropFiles, verify: verifyWatchResults },
  send: { baseline: 'cp and sync', verify: verifySentFiles },
} satisfies Record<string, Step>;
export type StepName = keyof typeof steps;

export function verifyItems({ items }: Trial, lines: readonly unknown[]): void {
  deepStrictEqual(lines, items);
}

function verifyTokens({ items }: Trial, lines: readonly unknown[]): void {
  const tokens = lines.map(Number);
  const increase = tokens.every((token, at) => token > (tokens[at - 1] ?? 0));
  ok(increase && tokens.length === items.length, `expected ${items.length} increasing tokens: ${tokens.join(' ')}`);
}
