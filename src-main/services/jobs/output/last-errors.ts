import { stripVTControlCharacters } from 'node:util';
import { FailureError } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { Gate } from '../../common/concurrency.ts';
import type { Replica } from '../../log/replica.ts';
import { attemptOf } from './bulk-output.ts';
import type { Logs } from './logs.ts';

const askedAtOnce = 8;
const lineCharsMax = 400;

export interface LastErrorsDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly logs: Logs;
}

/** What the latest attempts of tasks say of why they failed. A machine that does not answer leaves its tasks out. */
export async function lastErrors(
  peer: LastErrorsDependencies,
  job: JobId,
  tasks: readonly number[],
  signal: AbortSignal,
): Promise<{ task: number; text: string }[]> {
  const gate = new Gate(askedAtOnce);
  const errors = await Promise.all(
    tasks.map((task) =>
      gate.run(async () => {
        const attempt = attemptOf(peer, { job, index: task }, undefined);
        if (attempt === null) return { task, text: '' };
        const end = await peer.logs.errorEnd(attempt.key, attempt.node, signal).catch((error: unknown) => {
          if (error instanceof FailureError) return '';
          throw error;
        });
        return { task, text: errorLine(end) };
      }),
    ),
  );
  return errors.filter(({ text }) => text !== '');
}

/** The last line that is not part of a stack trace: those are indented, and Node.js puts its version behind. */
export function errorLine(text: string): string {
  const lines = stripVTControlCharacters(text)
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '');
  const line = lines.findLast((each) => !/^\s|^Node\.js v\d/.test(each)) ?? lines.at(-1) ?? '';
  return line.trim().slice(0, lineCharsMax);
}
