import { isDeepStrictEqual } from 'node:util';
import { toResult } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { clonesMax } from '../../formats/clones.ts';
import type { records } from '../../formats/records.ts';
import type { RequestOf, ResponseOf } from '../../formats/request-type.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerConnection, PeerConnections } from '../../ports/peer-connections.ts';
import type { StoredRecord, ValueOfRecord } from '../../store/record.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { succeeds } from '../common/succeeds.ts';
import { cloneRemedy, copyAmong, describeClones, originalOf, type Clone } from './clone-report.ts';

/** How often a member with a copy is checked, which also renews the report on its own machines. */
const pollMs = 3_000;
const reportLifetimeMs = 4 * pollMs;
/** Mail waits for this many checks of a connection that is open but silent. */
const triesMax = 3;

type StoredClones = ValueOfRecord<typeof records.clones>;
type Finding = RequestOf<typeof requests.identifyProcess>;

export interface CloneDetectorOptions {
  readonly self: NodeId;
  readonly process: Omit<ResponseOf<typeof requests.identifyProcess>, 'keptAt'>;
  readonly record: Pick<StoredRecord<StoredClones>, 'write'>;
  /** What `record` had at the start. */
  readonly stored: StoredClones | null;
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
  /** Whether this is the only one of them that is connected, so that its user may have it keep the key. */
  readonly mayKeepKey: boolean;
}

/**
 * Notices that several machines run with one member's key. Two processes must both answer twice, the second time after both
 * first answers. A process that has been restarted cannot do that, and one that has slept or moved is still the same.
 * Machines with one key cannot connect to each other, so they learn of it from a third.
 */
export class CloneDetector {
  readonly #options: CloneDetectorOptions;
  /** The last proof for each member, by which a copy is recognised while its original is away. */
  readonly #proofs: Map<NodeId, Clone[]>;
  /** Members with a proof whose connections have not said which of the machines they lead to. */
  readonly #unidentified = new Set<NodeId>();
  readonly #findings = new Map<NodeId, Finding>();
  readonly #checks = new Map<NodeId, Promise<void>>();
  /** Members with a connection that no check has seen yet. */
  readonly #unchecked = new Set<NodeId>();
  readonly #timers = new Map<NodeId, () => void>();
  #keptAt: number | null;
  #isStopped = false;

  constructor(options: CloneDetectorOptions) {
    const { rpc, connections, process, stored } = options;
    this.#options = options;
    this.#proofs = new Map(stored?.proofs);
    this.#keptAt = stored?.keptAt ?? null;
    rpc.serve(requests.identifyProcess, (finding) => {
      const namesThis = finding.clones.some(({ run, keptAt }) => run === process.run && keptAt === this.#keptAt);
      if (finding.clones.length > 1 && namesThis) this.#receiveReport(finding);
      return { ...process, keptAt: this.#keptAt };
    });
    connections.watch((peer) => {
      if (this.#proofs.has(peer) || connections.of(peer).length > 1) this.#startCheck(peer);
    });
    for (const peer of this.#proofs.keys()) this.#startCheck(peer);
  }

  /** Makes the members take this machine for the original from now on. Throws a FailureError on disk errors. */
  async keepKey(): Promise<void> {
    const { self, clock } = this.#options;
    this.#keptAt = clock.wall();
    this.#setFinding(self, null);
    await this.#save();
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
    if (finding === undefined)
      return this.#unidentified.has(peer) ? msg('doctor.notIdentified', { name: this.#options.nameOf(peer) }) : null;
    const { problem, remedy } = this.#reportOf(peer, finding);
    return sentences(problem, remedy);
  }

  #reportOf(node: NodeId, { clones, isAlone }: Finding): CloneReport {
    const { self, process, nameOf } = this.#options;
    return {
      problem: describeClones(nameOf(node), clones),
      remedy: cloneRemedy(isAlone),
      mayBeThisMachine: node === self && originalOf(clones)?.run !== process.run,
      mayKeepKey: node === self && isAlone,
    };
  }

  #receiveReport(finding: Finding): void {
    const { self } = this.#options;
    this.#setFinding(self, finding);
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

  /** Returns false if a connection that does not answer leaves the answer open. */
  async #check(peer: NodeId): Promise<boolean> {
    const first = await this.#identify(peer);
    const second = first.processes.length > 1 ? await this.#identify(peer) : first;
    const alive = second.processes.filter(({ run }) => first.processes.some((before) => before.run === run));
    const proof = this.#proofs.get(peer);
    const isUnidentified = proof !== undefined && alive.length === 0 && this.#options.connections.of(peer).length > 0;
    if (isUnidentified) this.#unidentified.add(peer);
    else this.#unidentified.delete(peer);

    if (alive.length > 1) {
      await this.#setProof(peer, alive.slice(0, clonesMax));
      return true;
    }
    // A copy that answers is held back even beside a silent connection, which may be that of its sleeping original.
    const finding = proof === undefined || alive[0] === undefined ? null : findingFor(alive[0], proof);
    if (finding === null && (second.hasSilent || isUnidentified)) return false;
    this.#setFinding(peer, finding);
    return true;
  }

  async #setProof(peer: NodeId, clones: Clone[]): Promise<void> {
    this.#setFinding(peer, { clones, isAlone: false });
    if (isDeepStrictEqual(this.#proofs.get(peer), clones)) return;
    this.#proofs.set(peer, clones);
    // If the disk refuses it, the proof still holds until this node stops.
    await succeeds(this.#save());
  }

  /** Asks on each connection to a member, and returns the distinct processes. */
  async #identify(peer: NodeId): Promise<{ readonly processes: readonly Clone[]; readonly hasSilent: boolean }> {
    const { rpc, connections } = this.#options;
    const finding = this.#findings.get(peer) ?? { clones: [], isAlone: false };
    const ask = ({ address, streams }: PeerConnection) =>
      toResult(async () => ({ ...(await rpc.over(streams).ask(requests.identifyProcess, peer, finding)), address }));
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

  async #save(): Promise<void> {
    if (!this.#isStopped) await this.#options.record.write({ keptAt: this.#keptAt, proofs: [...this.#proofs] });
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

/** What a proof says of the only process that answers. The finding has its current `run`, by which it recognises itself. */
function findingFor(process: Clone, proof: readonly Clone[]): Finding | null {
  const copy = copyAmong(proof, process);
  if (copy === null) return null;
  const others = proof.filter((clone) => clone !== copy);
  return { clones: [...others, { ...copy, run: process.run }], isAlone: true };
}
