import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { Slot } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { guardsJobs } from '../frozen/levels.ts';
import { refused, type ApplyResult, type ApplyContext } from './apply-result.ts';
import { applyCommand, jobControlledBy, permissionFor } from './command-table.ts';
import type { Command, LoggedRequest, Request } from './command.ts';
import { cancelDependentJobs } from './cancel-dependent-jobs.ts';
import { settleTaskMessages } from './job-messages.ts';
import { settleBlame } from './settle-blame.ts';
import { stopJobs } from './stop-jobs.ts';
import { checkPermission } from './permissions.ts';
import type { SwarmState } from './state.ts';
import { fencesOf, lockLost } from './fences.ts';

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
  const failure = role === undefined ? null : checkRequest(state, role, request);
  const applied = failure === null ? execute({ state, slot, at }, request.command) : refused(failure);
  state.clients.remember(request, applied.result);
  return applied;
}

function checkRequest({ levels, tasks }: SwarmState, role: Role, { client, command }: Request): Failure | null {
  const failure = checkPermission(role, permissionFor(command));
  if (failure !== null || role === 'admin' || !guardsJobs(levels.level)) return failure;
  const id = jobControlledBy(command);
  const job = id === null ? null : tasks.job(id);
  if (job === null || client.startsWith(`${job.submitter}#`)) return null;
  return makeFailure('not-authorised', msgToStore('stored.notYourJob', { id: job.id }));
}

function execute(context: ApplyContext, command: Command): ApplyResult {
  const lost = fencesOf(command).find((fence) => !context.state.locks.holds(fence));
  if (lost !== undefined) return refused(lockLost(lost));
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
