import type { NodeId, SessionId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import type { Replica } from '../paxos/replica.ts';
import type { LoggedRequest, Request } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';
import type { CoordinatorMonitor } from './coordinator-monitor.ts';
import { deferrableLeaseMinMs } from './group-commit.ts';
import type { LeasesExtendedMessage } from './messages.ts';

export interface LeaseExtenderOptions {
  readonly self: NodeId;
  readonly replica: Replica<LoggedRequest>;
  readonly monitor: CoordinatorMonitor;
  readonly state: () => SwarmState;
  readonly send: (to: NodeId, message: LeasesExtendedMessage) => void;
}

/**
 * Lets the coordinator answer session renewals without a log entry, so that an idle swarm leaves its disks alone. An
 * extension is announced only after a quorum has answered a later heartbeat. Every future coordinator then starts its
 * term, and with it a full lease, after the renewal was sent. See docs/protocols/locks.md.
 */
export class LeaseExtender {
  readonly #options: LeaseExtenderOptions;
  /** Extensions that wait for a quorum to answer a heartbeat later than `afterBeat`. */
  readonly #unconfirmed = new Map<SessionId, { readonly renewal: number; readonly afterBeat: number }>();
  readonly #confirmed = new Map<SessionId, number>();
  /** The machines that have been sent the current contents of `#confirmed`. */
  readonly #notified = new Set<NodeId>();

  constructor(options: LeaseExtenderOptions) {
    this.#options = options;
  }

  get isEnabled(): boolean {
    return !this.#options.state().levels.isBelowBase;
  }

  /** Heartbeats are numbered within a term, so nothing carries over. */
  startTerm(): void {
    this.#unconfirmed.clear();
    this.#confirmed.clear();
  }

  /** Returns false if the request must go through the log. */
  extend(now: Instant, { client, command }: Request): boolean {
    const { replica, monitor, state } = this.#options;
    if (command.type !== 'session-renewed' || !this.isEnabled || !replica.serving) return false;
    const session = state().sessions.get(command.session);
    if (session === null || state().clients.isNearEviction(client, replica.committed)) return false;
    if (!monitor.extendLease(now, session)) return false;
    this.#unconfirmed.set(session.id, { renewal: command.renewal, afterBeat: replica.lastBeat });
    return true;
  }

  /** Collects the confirmed extensions. Only this machine, and those with a short lease, are notified at once. */
  advance(): void {
    const { self, replica, state } = this.#options;
    if (this.#unconfirmed.size === 0 || !replica.serving) return;
    const { confirmedBeat } = replica;
    const urgent = new Set<NodeId>();
    for (const [id, { renewal, afterBeat }] of this.#unconfirmed) {
      if (confirmedBeat <= afterBeat) continue;
      this.#unconfirmed.delete(id);
      this.#confirmed.set(id, Math.max(renewal, this.#confirmed.get(id) ?? 0));
      urgent.add(self);
      const session = state().sessions.get(id);
      if (session !== null && session.ttlMs < deferrableLeaseMinMs) urgent.add(session.node);
    }
    if (urgent.size === 0) return;
    for (const id of this.#confirmed.keys()) if (state().sessions.get(id) === null) this.#confirmed.delete(id);
    this.#notified.clear();
    this.notify([...urgent]);
  }

  /** Call only when every chosen entry is applied, because the message lists the sessions as of the commit index. */
  notify(nodes: readonly NodeId[]): void {
    const { replica, state, send } = this.#options;
    const { config, committed: slot } = replica;
    const due = nodes.filter((node) => !this.#notified.has(node));
    if (config === null || due.length === 0 || this.#confirmed.size === 0) return;
    const { sessions } = state();
    const renewals = sessions.list().map(({ id }) => this.#confirmed.get(id) ?? 0);
    for (const node of due) {
      this.#notified.add(node);
      send(node, { type: 'leases-extended', epoch: config.epoch, slot, renewals });
    }
  }
}
