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

/** The last error line of each task's latest attempt. Tasks whose worker does not answer are left out. */
export async function lastErrors(
  peer: LastErrorsDependencies,
  job: JobId,
  tasks: readonly number[],
  signal: AbortSignal,
): Promise<{ task: number; text: string; isUnreadable: boolean }[]> {
  const limiter = new ConcurrencyLimiter(concurrency);
  const errors = await Promise.all(
    tasks.map((task) =>
      limiter.run(async () => {
        const attempt = findAttempt(peer, { job, index: task }, undefined);
        if (attempt === null) return { task, text: '' };
        const stderrEnd = await peer.outputReader
          .stderrTail(attempt.key, attempt.node, signal)
          .catch(fallbackOnFailure(''));
        return { task, text: lastErrorLine(stderrEnd) };
      }),
    ),
  );
  return errors.flatMap(({ task, text }) =>
    text === '' ? [] : { task, text, isUnreadable: peer.programs.reportsUnreadableInput(text) },
  );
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
