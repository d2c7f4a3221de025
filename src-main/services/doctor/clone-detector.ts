import { isDeepStrictEqual } from 'node:util';
import { toResult } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { sentences, type Text } from '../../../shared/language/message.ts';
import type { ResponseOf } from '../../formats/request-type.ts';
import { requests } from '../../formats/requests.ts';
import { clonesMax } from '../../formats/swarm-requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerConnection, PeerConnections } from '../../ports/peer-connections.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { cloneRemedy, describeClones, originalOf, type Clone } from './clone-report.ts';

/** How often a member with a copy is checked, which also renews the report on its own machines. */
const pollMs = 3_000;
const reportLifetimeMs = 4 * pollMs;
/** Mail waits for this many checks of a connection that is open but silent. */
const triesMax = 3;

export interface CloneDetectorOptions {
  readonly self: NodeId;
  readonly process: ResponseOf<typeof requests.identifyProcess>;
  readonly connections: PeerConnections;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly nameOf: (node: NodeId) => string;
  readonly changed: () => void;
}

export interface CloneReport {
  readonly problem: Text;
  readonly remedy: Text;
  /** Whether this very machine is, or may be, the copy. */
  readonly mayBeThisMachine: boolean;
}

interface Finding {
  readonly clones: readonly Clone[];
  readonly isOriginalAway: boolean;
}

/**
 * Notices that several machines run with one member's key. Two processes must both answer twice, the second time after both
 * first answers. A process that has been restarted cannot do that, and one that has slept or moved is still the same.
 * Machines with one key cannot connect to each other, so they learn of it from a third.
 */
export class CloneDetector {
  readonly #options: CloneDetectorOptions;
  /** The last proof for each member, by which a copy is recognised while its original is away. */
  readonly #proofs = new Map<NodeId, readonly Clone[]>();
  readonly #findings = new Map<NodeId, Finding>();
  readonly #checks = new Map<NodeId, Promise<void>>();
  /** Members with a connection that no check has seen yet. */
  readonly #unchecked = new Set<NodeId>();
  readonly #timers = new Map<NodeId, () => void>();
  #isStopped = false;

  constructor(options: CloneDetectorOptions) {
    const { rpc, connections, process } = options;
    this.#options = options;
    rpc.serve(requests.identifyProcess, ({ clones }) => {
      if (clones.length > 1 && clones.some(({ run }) => run === process.run)) this.#receiveReport(clones);
      return process;
    });
    connections.watch((peer) => {
      if (this.#proofs.has(peer) || connections.of(peer).length > 1) this.#startCheck(peer);
    });
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#timers.values()) cancel();
  }

  reports(): readonly CloneReport[] {
    return Array.from(this.#findings, ([node, finding]) => this.#reportOf(node, finding));
  }

  /** Why data for a member might reach a copy of it; null if it would not. Waits until its new connections are checked. */
  async whyAmbiguous(peer: NodeId): Promise<Text | null> {
    await this.#checks.get(peer);
    const finding = this.#findings.get(peer);
    if (finding === undefined) return null;
    const { problem, remedy } = this.#reportOf(peer, finding);
    return sentences(problem, remedy);
  }

  #reportOf(node: NodeId, { clones, isOriginalAway }: Finding): CloneReport {
    const { self, process, nameOf } = this.#options;
    return {
      problem: describeClones(nameOf(node), clones),
      remedy: cloneRemedy(isOriginalAway),
      mayBeThisMachine: node === self && originalOf(clones)?.run !== process.run,
    };
  }

  #receiveReport(clones: readonly Clone[]): void {
    const { self } = this.#options;
    this.#setFinding(self, { clones, isOriginalAway: false });
    this.#setTimer(self, reportLifetimeMs, () => this.#setFinding(self, null));
  }

  #startCheck(peer: NodeId): void {
    this.#unchecked.add(peer);
    if (!this.#checks.has(peer)) this.#checks.set(peer, this.#checkUntilCurrent(peer));
  }

  async #checkUntilCurrent(peer: NodeId): Promise<void> {
    let isConclusive: boolean;
    let tries = 0;
    do {
      this.#unchecked.delete(peer);
      isConclusive = await this.#check(peer);
    } while (!this.#isStopped && (this.#unchecked.has(peer) || (!isConclusive && ++tries < triesMax)));
    this.#checks.delete(peer);
    if (!isConclusive || this.#findings.has(peer)) this.#setTimer(peer, pollMs, () => this.#startCheck(peer));
  }

  /** Returns false if a silent connection leaves the answer open. */
  async #check(peer: NodeId): Promise<boolean> {
    const first = await this.#identify(peer);
    const second = first.processes.length > 1 ? await this.#identify(peer) : first;
    const alive = second.processes.filter(({ run }) => first.processes.some((before) => before.run === run));
    if (alive.length > 1) {
      const clones = alive.slice(0, clonesMax);
      this.#proofs.set(peer, clones);
      this.#setFinding(peer, { clones, isOriginalAway: false });
      return true;
    }
    if (second.hasSilent) return false;

    const clones = this.#proofs.get(peer) ?? [];
    const original = originalOf(clones);
    const isCopy = original !== null && clones.some((clone) => clone !== original && clone.run === alive[0]?.run);
    this.#setFinding(peer, isCopy ? { clones, isOriginalAway: true } : null);
    return true;
  }

  /** Asks on each connection to a member, and returns the distinct processes. */
  async #identify(peer: NodeId): Promise<{ readonly processes: readonly Clone[]; readonly hasSilent: boolean }> {
    const { rpc, connections } = this.#options;
    const clones = [...(this.#findings.get(peer)?.clones ?? [])];
    const ask = ({ address, streams }: PeerConnection) =>
      toResult(async () => ({ ...(await rpc.over(streams).ask(requests.identifyProcess, peer, { clones })), address }));
    const answers = await Promise.all(connections.of(peer).map(ask));
    const byRun = new Map<string, Clone>();
    for (const answer of answers)
      if (answer.ok && (byRun.get(answer.value.run)?.address ?? null) === null)
        byRun.set(answer.value.run, answer.value);
    return {
      processes: [...byRun.values()],
      hasSilent: answers.some((answer) => !answer.ok && answer.failure.code === 'timed-out'),
    };
  }

  #setFinding(node: NodeId, finding: Finding | null): void {
    if (isDeepStrictEqual(this.#findings.get(node) ?? null, finding)) return;
    if (finding === null) this.#findings.delete(node);
    else this.#findings.set(node, finding);
    this.#options.changed();
  }

  #setTimer(node: NodeId, afterMs: number, action: () => void): void {
    this.#timers.get(node)?.();
    if (!this.#isStopped) this.#timers.set(node, this.#options.clock.setTimer(afterMs, action));
  }
}
