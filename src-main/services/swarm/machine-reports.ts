import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { backoffMs } from '../../../shared/domain/backoff.ts';
import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { MachineReport, NumberedReport } from '../../formats/machine-report.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';

const retry = { firstMs: 500, longestMs: 30_000 };

export interface MachineReportsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly rpc: Pick<PeerRpc, 'ask' | 'serve'>;
  readonly transport: {
    connected(): readonly NodeId[];
    watchPeers(watcher: (node: NodeId, isConnected: boolean) => void): void;
  };
  readonly own: () => MachineReport;
  readonly changed: () => void;
}

/** Delivery over one connection. */
interface Link {
  acknowledged: number;
  failures: number;
  isSending: boolean;
  cancelRetry?: () => void;
}

/**
 * Two machines exchange their reports when they connect and when one changes. Gossip could lose a report, and the log
 * would need a majority.
 */
export class MachineReports {
  readonly #options: MachineReportsOptions;
  readonly #links = new Map<NodeId, Link>();
  readonly #received = new Map<NodeId, NumberedReport>();
  #own: NumberedReport;
  #isRunning = false;

  constructor(options: MachineReportsOptions) {
    this.#options = options;
    this.#own = { process: randomUUID(), revision: 1, report: options.own() };
    options.rpc.serve(requests.machineReport, (report, { peer }) => {
      this.#receive(peer, report);
      return this.#own;
    });
    options.transport.watchPeers((node, isConnected) => {
      this.#forgetLink(node);
      if (isConnected) void this.#send(node);
    });
  }

  start(): void {
    this.#isRunning = true;
    this.announce();
  }

  stop(): void {
    this.#isRunning = false;
    for (const node of this.#links.keys()) this.#forgetLink(node);
  }

  /** The machine's latest report, also while it is offline; null if it has sent none. */
  of(node: NodeId): MachineReport | null {
    return node === this.#options.self ? this.#options.own() : (this.#received.get(node)?.report ?? null);
  }

  /** Called when this machine's report may have changed. */
  announce(): void {
    const report = this.#options.own();
    if (!isDeepStrictEqual(report, this.#own.report))
      this.#own = { ...this.#own, revision: this.#own.revision + 1, report };
    for (const node of this.#options.transport.connected()) void this.#send(node);
  }

  #forgetLink(node: NodeId): void {
    this.#links.get(node)?.cancelRetry?.();
    this.#links.delete(node);
  }

  async #send(node: NodeId): Promise<void> {
    const { rpc, clock } = this.#options;
    const link = this.#links.get(node) ?? { acknowledged: 0, failures: 0, isSending: false };
    const sent = this.#own;
    if (!this.#isRunning || link.isSending || link.acknowledged === sent.revision) return;
    this.#links.set(node, link);
    link.cancelRetry?.();
    link.isSending = true;
    const response = await rpc.ask(requests.machineReport, node, sent).catch(fallbackOnFailure(null));
    link.isSending = false;
    if (this.#links.get(node) !== link) return;
    if (response !== null) {
      link.acknowledged = sent.revision;
      link.failures = 0;
      this.#receive(node, response);
      return this.#send(node);
    }
    link.cancelRetry = clock.setTimer(backoffMs(retry, ++link.failures), () => void this.#send(node));
  }

  #receive(node: NodeId, report: NumberedReport): void {
    const known = this.#received.get(node);
    if (known?.process === report.process && known.revision >= report.revision) return;
    this.#received.set(node, report);
    this.#options.changed();
  }
}
