import { unwrapResult, FailureError } from '../../../shared/domain/failure.ts';
import type { Call } from '../../api/service-interfaces.ts';
import { fencedWritesLevel } from '../../core/levels/feature-levels.ts';
import { kvStepsPerTransactionMax } from '../../core/machine/limits.ts';
import type { CommandOf, CommandResult } from '../../core/state-machine/command.ts';
import { lockLost } from '../../core/state-machine/fences.ts';
import type { Replica } from './replica.ts';

export type FencedCommand = CommandOf<'kv-transacted' | 'messages-put' | 'queue-purged' | 'messages-retried'>;

/**
 * Proposes a client's write, which the log refuses if one of the call's locks has been lost by then. Below
 * `fencedWritesLevel`, the log can only do so for a transaction, by comparisons. Throws a FailureError.
 */
export async function proposeFenced(
  replica: Replica,
  command: FencedCommand,
  { signal, fences = [] }: Call,
  timeout: { readonly timeoutMs?: number } = {},
): Promise<CommandResult> {
  const propose = async (proposed: FencedCommand): Promise<CommandResult> =>
    unwrapResult(await replica.propose(proposed, { ...timeout, signal, isWithdrawable: true }));
  if (fences.length === 0) return propose(command);
  if (replica.state().levels.level >= fencedWritesLevel) return propose({ ...command, fences });
  if (command.type !== 'kv-transacted') return propose(command);

  const held = fences.map(({ name, token }) => ({ type: 'lock', name, token }) as const);
  const compares = [...command.compares, ...held].slice(0, kvStepsPerTransactionMax);
  const result = await propose({ ...command, compares });
  const hasWritten = command.elseOperations.some(({ type }) => type !== 'get');
  if (result.type !== 'kv-transacted' || result.succeeded || hasWritten) return result;
  const lost = fences.find((fence) => !replica.state().locks.holds(fence));
  if (lost !== undefined) throw new FailureError(lockLost(lost));
  return result;
}
