import { ok } from '../../../../shared/domain/failure.ts';
import type { CommandResult } from '../../../core/state-machine/command.ts';
import type { SchedulerCommand } from '../../../core/tasks/commands.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Replica, ReplicaStatus } from '../../replica/replica.ts';
import type { SessionManager } from '../../replica/session-manager.ts';
import type { JobStore, JobStores } from './job-store.ts';

/** Assignments are not resent: if they have not been applied after this time, the scheduler plans again. */
const assignTimeoutMs = 3_000;

interface ConsensusStoreOptions {
  readonly stores: JobStores;
  readonly log: Pick<Replica, 'state' | 'propose' | 'onEvent'> & { status(): Pick<ReplicaStatus, 'coordinator'> };
  readonly sessionManager: Pick<SessionManager, 'session' | 'held' | 'onState'>;
  /** Proposes a command in the coordinator's own name. */
  readonly assign: (command: SchedulerCommand) => void;
  readonly clock: Clock;
}

/** Wraps the consensus log as a `JobStore` and adds it to `stores`. */
export function addConsensusStore({ stores, log, sessionManager, assign, clock }: ConsensusStoreOptions): JobStore {
  /** Resolves the pending `tasks-assigned` proposal. */
  let answerAssignment: ((result: CommandResult) => void) | null = null;
  const store: JobStore = {
    owner: null,
    get state() {
      return log.state();
    },
    get writer() {
      return log.status().coordinator;
    },
    get session() {
      return sessionManager.session;
    },
    holdsLease: (session) => sessionManager.held === session,
    propose: (command, options) => {
      if (command.type === 'job-lock-queued') {
        // No answer is needed: `LockQueuePlanner` repeats the command until it has taken effect.
        assign(command);
        return Promise.resolve(ok({ type: 'done' }));
      }
      if (command.type !== 'tasks-assigned') return log.propose(command, options);
      return new Promise((resolve) => {
        const cancel = clock.setTimer(assignTimeoutMs, () => resolve(ok({ type: 'tasks-changed', count: 0 })));
        answerAssignment = (result) => {
          cancel();
          resolve(ok(result));
        };
        assign(command);
      });
    },
  };
  stores.add(store);
  sessionManager.onState(() => stores.emit({ type: 'contact-changed' }, store));
  log.onEvent((event) => {
    if (event.type === 'coordinator-changed') stores.emit({ type: 'contact-changed' }, store);
    if (event.type === 'applied' || event.type === 'state-replaced') stores.emit(event, store);
    if (event.type === 'applied' && event.request?.command.type === 'tasks-assigned') answerAssignment?.(event.result);
  });
  return store;
}
