/**
 * Jobs in a log that Skein 0.1 or 0.2 must be able to read. There, an attempt ends with its session, a task cannot be handed
 * back, and the log does not know who has copies of the inputs.
 */
import type { Result } from '../../../../shared/domain/failure.ts';
import type { AttemptOutcome, JobSpec } from '../../../../shared/domain/task.ts';
import type { Command, CommandResult, CommandOf } from '../../../core/state-machine/command.ts';
import { taskRulesOf } from '../../../core/state-machine/legacy-task-rules.ts';
import type { SwarmStateView } from '../../../core/state-machine/state.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import type { JobLogManager } from './job-log-manager.ts';
import type { JobStore } from './job-store.ts';

export const isLegacyLog = ({ levels }: Pick<SwarmStateView, 'levels'>): boolean => !levels.can.resilientJobs;

/** The outcome as such a log can hold it; null if the end of the attempt's session already says so. */
export function legacyOutcome(outcome: AttemptOutcome): AttemptOutcome | null {
  if (outcome.type === 'lost') return null;
  if (outcome.type === 'returned') return { type: 'broken', reason: outcome.reason, retryable: true };
  if (outcome.type !== 'broken') return outcome;
  const { unstarted: _unstarted, ...legacyFields } = outcome;
  return legacyFields;
}

const handBacksMax = 3;

/** Such a log records a task that is handed back as a failed start. Too many of those would fail the task. */
export const mayHandBackLegacy = ({ spec, key }: AttemptWork): boolean =>
  traitsOf(spec).mayRepeat && key.attempt <= handBacksMax;

/** The submitter accepts results that were kept while it was away only for these jobs. */
export const continuesLegacy = ({ assign }: JobSpec): boolean => assign === 'decentralized';

interface LegacyLogs {
  readonly consensus: JobStore;
  readonly logs: Pick<JobLogManager, 'own' | 'legacy'>;
  readonly propose: (store: JobStore, command: Command) => Promise<Result<CommandResult>>;
}

/** Submits a job as older versions do: to the consensus log, except for some jobs with an explicit assignment strategy. */
export async function submitLegacy(
  { attended: _attended, ...job }: CommandOf<'job-submitted'>,
  { consensus, logs, propose }: LegacyLogs,
): Promise<Result<CommandResult>> {
  const { assign, after } = job.spec;
  const fitsJobLog = assign !== undefined && traitsOf(job.spec).log === 'job-log' && after === undefined;
  if (assign === 'balanced' || fitsJobLog) {
    const log = assign === 'balanced' ? await logs.legacy() : logs.own;
    await log.prepare();
    return propose(log, job);
  }

  const requiresSignature = (): boolean => taskRulesOf(consensus.state).requiresSignatures;
  if (requiresSignature()) return propose(consensus, job);
  // The last old machine may be upgraded while the unsigned job is in flight, which makes signatures mandatory.
  const answer = await propose(consensus, { ...job, signature: undefined });
  return !answer.ok && answer.failure.code === 'precondition-failed' && requiresSignature()
    ? propose(consensus, job)
    : answer;
}
