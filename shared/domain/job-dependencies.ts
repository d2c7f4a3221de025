import type { Text } from '../language/message.ts';
import { fail, ok, type Result } from './failure.ts';
import { jobId, type JobId } from './ids.ts';
import { msg } from '../language/msg.ts';

export const dependencyConditions = ['succeeded', 'ended', 'failed'] as const;
/** How a job must finish to satisfy a dependency. `failed` means any outcome other than success. */
export type DependencyCondition = (typeof dependencyConditions)[number];

/** A job that must finish before the dependent job starts. */
export interface JobDependency {
  readonly job: JobId;
  readonly end: DependencyCondition;
}

export const jobDependenciesMax = 16;

/** Parses a job selector with an optional condition: `81`, `81:failed`, `last:ended`. Fails with `bad-input`. */
export function parseAfterOption(
  text: string,
): Result<{ readonly selector: string; readonly end: DependencyCondition }> {
  const [selector = '', word = 'succeeded', ...more] = text.trim().split(':');
  const end = dependencyConditions.find((known) => known === word);
  if (end !== undefined && more.length === 0) return ok({ selector, end });
  return fail('bad-input', msg('input.invalidDependency', { text }), msg('input.dependencyExamples'));
}

/** Encodes a dependency as it is stored in the log. */
export const encodeJobDependency = ({ job, end }: JobDependency): string => `${job}:${end}`;

/** Decodes the output of `encodeJobDependency`; null for anything else. */
export function decodeJobDependency(text: string): JobDependency | null {
  const [, job = '', word = ''] = /^(\d{1,15}):(\w+)$/.exec(text) ?? [];
  const end = dependencyConditions.find((known) => known === word);
  return end === undefined ? null : { job: jobId(Number(job)), end };
}

/** Formats a dependency for users: “job 81 has succeeded”. */
export const describeJobDependency = ({ job, end }: JobDependency): Text => msg('placement.jobHasEnded', { job, end });
