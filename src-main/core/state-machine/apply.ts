import type { Slot } from '../../../shared/domain/ids.ts';
import { refused, type ApplyResult, type ApplyContext } from './apply-result.ts';
import { applyCommand, permissionFor } from './command-table.ts';
import type { Command, LoggedRequest } from './command.ts';
import { cancelDependentJobs } from './cancel-dependent-jobs.ts';
import { settleTaskMessages } from './job-messages.ts';
import { settleBlame } from './settle-blame.ts';
import { stopJobs } from './stop-jobs.ts';
import { checkPermission } from './permissions.ts';
import type { SwarmState } from './state.ts';

/**
 * Applies a chosen request. Total and deterministic: the same state and the same entry give the same result and events
 * on every node. An invalid command is refused and changes nothing. Slots must only grow.
 */
export function apply(state: SwarmState, slot: Slot, logged: LoggedRequest): ApplyResult {
  const { request, at, role } = logged;
  // The coordinator's own commands are conditional, so repeating one is harmless and they need no de-duplication.
  if (request.sequence === 0) return execute({ state, slot, at }, request.command);
  const known = state.clients.lookUpResult(request, slot);
  if (known !== null) return { result: known, events: [] };
  const failure = role === undefined ? null : checkPermission(role, permissionFor(request.command));
  const applied = failure === null ? execute({ state, slot, at }, request.command) : refused(failure);
  state.clients.remember(request, applied.result);
  return applied;
}

function execute(context: ApplyContext, command: Command): ApplyResult {
  const applied = settleBlame(context, command, applyCommand(context, command));
  const stopped = stopJobs(context, command, applied.events);
  const cancelledDependents = cancelDependentJobs(context, command, [...applied.events, ...stopped]);
  const events =
    stopped.length + cancelledDependents.length === 0
      ? applied.events
      : [...applied.events, ...stopped, ...cancelledDependents];
  const settled = settleTaskMessages(context, command, events);
  return events === applied.events && settled.length === 0 ? applied : { ...applied, events: [...events, ...settled] };
}
