import { within } from '../measure.ts';
import type { BaselineName } from './baselines.ts';
import type { FeatureName } from './options.ts';
import { steps, type Step, type StepName } from './steps.ts';
import { stepLimitMs, timed, type Timing, type Trial } from './trial.ts';
import { deleteKeys, storeKeys } from './workloads/keys.ts';
import { writeText } from './workloads/large-text.ts';
import { writeScriptedProject } from './workloads/on-demand.ts';
import { writeProject } from './workloads/project.ts';
import { createScheduleFolders, removePlans } from './workloads/schedules.ts';
import { writeFilesToSend } from './workloads/sent-files.ts';
import { stageFiles } from './workloads/watched-folder.ts';
import { writeWorkflow } from './workloads/workflow.ts';

interface Feature {
  /** The usual number of items. */
  readonly size: number;
  readonly roundsMax?: number;
  readonly prepare?: (trial: Trial) => Promise<void>;
  readonly steps: readonly StepName[];
  /** Removes what would slow later trials down. It also runs after a failure. */
  readonly cleanUp?: (trial: Trial) => Promise<void>;
}

export const features: Readonly<Record<FeatureName, Feature>> = {
  values: { size: 20, steps: ['kv put', 'kv get'] },
  keys: { size: 200, prepare: storeKeys, steps: ['kv ls', 'kv watch --from-revision'], cleanUp: deleteKeys },
  changes: { size: 5, steps: ['kv put and watch'] },
  locks: { size: 10, steps: ['lock'] },
  queues: { size: 10, steps: ['queue put', 'queue take'] },
  topics: { size: 20, steps: ['topic pub', 'topic sub'] },
  mail: { size: 10, steps: ['mail send', 'mail read'] },
  table: { size: 5, steps: ['dht put', 'dht get'] },
  services: { size: 20, steps: ['call'] },
  forwarding: { size: 5, steps: ['forward'] },
  jobs: { size: 10, steps: ['submit', 'logs'] },
  projects: { size: 100, prepare: writeProject, steps: ['here', 'here after an edit'] },
  'on-demand': { size: 100, prepare: writeScriptedProject, steps: ['run with files on demand'] },
  splitting: { size: 2, prepare: writeText, steps: ['split', 'split --pipe'] },
  pipes: { size: 5, prepare: writeText, steps: ['run in a pipe'] },
  workflows: { size: 2, prepare: writeWorkflow, steps: ['workflow'], cleanUp: removePlans },
  schedules: {
    size: 1,
    prepare: createScheduleFolders,
    steps: ['submit --every', 'plans', 'plan now'],
    cleanUp: removePlans,
  },
  // Each turn waits seconds for its files to settle.
  watching: { size: 5, roundsMax: 1, prepare: stageFiles, steps: ['submit --watch'], cleanUp: removePlans },
  sending: { size: 20, prepare: writeFilesToSend, steps: ['send'] },
};

/** Performs a step and its baseline. Returns null if the interface does not offer the step. */
export type StepRunner = (
  step: StepName,
  baseline: BaselineName,
) => Promise<(Omit<Timing, 'step'> & { readonly lines: readonly unknown[] }) | null>;

/** Runs a feature's steps in their order, and verifies their results. */
export async function runSteps(feature: FeatureName, trial: Trial, runStep: StepRunner): Promise<readonly Timing[]> {
  const timings: Timing[] = [];
  for (const name of features[feature].steps) {
    const { baseline, prepare, complete, verify }: Step = steps[name];
    await prepare?.(trial);
    const outcome = await within(stepLimitMs, name, runStep(name, baseline));
    if (outcome === null) continue;
    const { lines, seconds, ...comparison } = outcome;
    const restSeconds = complete === undefined ? 0 : (await timed(() => complete(trial))).seconds;
    await verify?.(trial, lines);
    timings.push({ step: name, seconds: seconds + restSeconds, ...comparison });
  }
  return timings;
}
