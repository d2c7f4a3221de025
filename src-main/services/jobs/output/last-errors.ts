/** Finds the line of standard error that best explains why a task failed, for a job's summary. */
import { stripVTControlCharacters } from 'node:util';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import type { ProgramRegistry } from '../../programs/program-registry.ts';
import type { Replica } from '../../replica/replica.ts';
import { findAttempt } from './bulk-output.ts';
import type { OutputReader } from './output-reader.ts';

const concurrency = 8;
const lineCharsMax = 400;

export interface LastErrorsDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly outputReader: OutputReader;
  readonly programs: ProgramRegistry;
}

export interface ErrorLine {
  /** Empty if the task wrote none. */
  readonly text: string;
  readonly isUnreadable: boolean;
}

/** The last error line of each task's latest attempt. Tasks whose worker does not answer are left out. */
export async function lastErrors(
  peer: LastErrorsDependencies,
  job: JobId,
  tasks: readonly number[],
  signal: AbortSignal,
): Promise<(ErrorLine & { task: number })[]> {
  const limiter = new ConcurrencyLimiter(concurrency);
  const errors = await Promise.all(
    tasks.map(async (task) => {
      const line = await limiter.run(() => readErrorLine(peer, job, task, signal));
      return line === null || line.text === '' ? [] : [{ task, ...line }];
    }),
  );
  return errors.flat();
}

/** The last error line of a task's latest attempt; null if it has no attempt, or its worker does not answer. */
export async function readErrorLine(
  peer: LastErrorsDependencies,
  job: JobId,
  index: number,
  signal: AbortSignal,
): Promise<ErrorLine | null> {
  const attempt = findAttempt(peer, { job, index }, undefined);
  if (attempt === null) return null;
  const stderrEnd = await peer.outputReader
    .stderrTail(attempt.key, attempt.node, signal)
    .catch(fallbackOnFailure(null));
  if (stderrEnd === null) return null;
  // If the check of the result has failed the task, the program itself has succeeded.
  const line = lastErrorLine(stderrEnd.remarks?.at(-1) ?? stderrEnd.text);
  // ImageMagick ends its lines with a position in its own source.
  return { text: line.replace(/ @ \w+\/\S+$/, ''), isUnreadable: peer.programs.reportsUnreadableInput(line) };
}

/**
 * The last line that is not part of a stack trace. Stack frames are indented, and Node.js prints its version after
 * them.
 */
export function lastErrorLine(text: string): string {
  const lines = stripVTControlCharacters(text)
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '');
  const line = lines.findLast((candidate) => !/^\s|^Node\.js v\d/.test(candidate)) ?? lines.at(-1) ?? '';
  return line.trim().slice(0, lineCharsMax);
}
