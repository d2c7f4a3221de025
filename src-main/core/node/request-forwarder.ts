import type { Failure } from '../../../shared/domain/failure.ts';
import type { NodeId, SessionId } from '../../../shared/domain/ids.ts';
import { bytesPerProposalMax, entriesPerMessageMax } from '../machine/limits.ts';
import type { LockTable } from '../locks/lock-table.ts';
import type { Instant } from '../machine/time.ts';
import type { CommandResult, Request } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';
import type { ClientTable } from '../state-machine/client-table.ts';
import { mayPropose } from '../state-machine/command-table.ts';
import { isRenewed } from './batched-renewals.ts';
import { checkAdmission, checkCommandLevel, type LevelView } from './level-gate.ts';
import type { NodeEvent, NodeMessage, ProposalMessage } from './messages.ts';
import { estimateCommandBytes } from './options.ts';
import { OutstandingRequests, tooManyOutstanding } from './outstanding-requests.ts';
import type { ProposalQueue } from './proposal-queue.ts';

export interface RequestForwarderOptions {
  readonly self: NodeId;
  readonly retryMs: number;
  readonly proposals: ProposalQueue;
  /** The results of client requests, as of the entries applied on this node. */
  readonly applied: () => ClientTable;
  readonly locks: () => LockTable;
  readonly coordinator: () => NodeId | null;
  /** Whether this node has a phase-1 quorum. */
  readonly leading: () => boolean;
  /** How long a session renewal may take when the log is idle. */
  readonly renewalMs: () => number;
  readonly send: (to: NodeId, message: NodeMessage) => void;
  readonly emit: (event: NodeEvent) => void;
  readonly levels: () => LevelView;
}

/**
 * Gets requests into the log: forwards this node's requests to the coordinator and, on the coordinator, admits those of
 * other nodes.
 */
export class RequestForwarder {
  readonly #options: RequestForwarderOptions;
  readonly #outstanding: OutstandingRequests;

  constructor(options: RequestForwarderOptions) {
    this.#options = options;
    this.#outstanding = new OutstandingRequests(options.retryMs);
  }

  /** Number of this node's requests not yet applied. */
  get outstandingCount(): number {
    return this.#outstanding.size;
  }

  onRequested(now: Instant, requests: readonly Request[]): void {
    const taken = requests.filter((request) => {
      // Refuse before sending, because only then is it certain that the request never takes effect.
      const failure =
        checkCommandLevel(request, this.#options.levels()) ??
        (this.#outstanding.add(request) ? null : tooManyOutstanding);
      if (failure !== null) this.#options.emit({ type: 'request-refused', sequence: request.sequence, failure });
      return failure === null;
    });
    const coordinator = this.#options.coordinator();
    if (coordinator === null) return;
    for (const request of taken) this.#outstanding.markSent(now, coordinator, request);
    this.#forward(coordinator, taken);
  }

  withdraw(request: Request, failure: Failure): void {
    if (this.#outstanding.withdraw(request))
      this.#options.emit({ type: 'request-refused', sequence: request.sequence, failure });
  }

  onMessage(now: Instant, from: NodeId, message: ProposalMessage): void {
    if (message.type === 'propose') {
      this.#admit(
        from,
        message.requests.filter((request) => mayPropose(from, request, this.#options.locks())),
      );
      return;
    }
    for (const sequence of message.sequences) {
      const request = this.#outstanding.find(sequence);
      if (request !== undefined) this.#outstanding.postpone(now, request.client, sequence);
    }
  }

  /** Sends the outstanding requests that are due to the coordinator, which may be this node. */
  sendDue(now: Instant): void {
    const coordinator = this.#options.coordinator();
    if (coordinator === null || this.#outstanding.size === 0) return;
    this.#forward(coordinator, this.#outstanding.due(now, coordinator, this.#options.renewalMs()));
  }

  #forward(coordinator: NodeId, requests: readonly Request[]): void {
    const { self, send } = this.#options;
    if (requests.length === 0) return;
    if (coordinator === self) return this.#admit(self, requests);
    for (const part of splitIntoMessages(requests)) send(coordinator, { type: 'propose', requests: part });
  }

  /** Makes every request due again, because its recipient may no longer be the coordinator. */
  sendAgain(): void {
    this.#outstanding.sendAgain();
  }

  /** Called when a request has been applied. */
  settle(request: Request): void {
    this.#options.proposals.settle(request);
    if (request.client.startsWith(`${this.#options.self}#`)) this.#outstanding.settle(request.client, request.sequence);
  }

  /**
   * Called after a snapshot was installed. It may contain the results of local requests whose entries this node never
   * applied.
   */
  onStateReplaced(): void {
    this.#answer(({ client, sequence }) => this.#options.applied().resultOf(client, sequence));
  }

  /** Completes local renewals that took effect without an entry of their own. */
  onRenewed(sessions: SwarmState['sessions']): void {
    this.#answer((request) => (isRenewed(request, sessions) ? { type: 'done' } : null));
  }

  /** Completes local renewals up to these numbers, which the coordinator has confirmed without a log entry. */
  onExtended(renewals: ReadonlyMap<SessionId, number>): void {
    this.#answer(({ command }) =>
      command.type === 'session-renewed' && command.renewal <= (renewals.get(command.session) ?? -1)
        ? { type: 'done' }
        : null,
    );
  }

  #answer(resultOf: (request: Request) => CommandResult | null): void {
    for (const answered of this.#outstanding.takeAnswered(resultOf))
      this.#options.emit({ type: 'request-answered', ...answered });
  }

  #admit(from: NodeId, received: readonly Request[]): void {
    const { proposals, applied, leading, levels } = this.#options;
    const requests = received.filter((request) => {
      // A node that resends an applied request is lagging. It will find the result in the log or a snapshot, so no new
      // entry is needed.
      if (applied().resultOf(request.client, request.sequence) !== null) return false;
      const levelFailure = checkAdmission(request, levels());
      if (levelFailure !== null) this.#refuse(from, [request], levelFailure);
      return levelFailure === null;
    });
    if (requests.length === 0) return;
    const failure = proposals.admit(requests, leading());
    if (failure !== null) this.#refuse(from, requests, failure);
  }

  /** Sends a temporary refusal; the sender will retry. */
  #refuse(to: NodeId, requests: readonly Request[], failure: Failure): void {
    const { self, coordinator, send } = this.#options;
    if (to === self) return;
    const sequences = requests.map(({ sequence }) => sequence);
    send(to, { type: 'propose-refused', sequences, failure, coordinator: coordinator() });
  }
}

/** Splits requests, in order, into messages within the byte and count limits. */
function splitIntoMessages(requests: readonly Request[]): Request[][] {
  const parts: Request[][] = [];
  let part: Request[] = [];
  let bytes = 0;
  for (const request of requests) {
    const more = estimateCommandBytes(request.command);
    if (part.length === entriesPerMessageMax || (part.length > 0 && bytes + more > bytesPerProposalMax)) {
      parts.push(part);
      part = [];
      bytes = 0;
    }
    part.push(request);
    bytes += more;
  }
  return part.length === 0 ? parts : [...parts, part];
}
