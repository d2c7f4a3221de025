import type { LockName, NodeId } from '../../../shared/domain/ids.ts';
import type { NodeInput, NodeMessage } from '../../../src-main/core/node/messages.ts';
import { lastSlotOfEpoch, epochJumpSlots } from '../../../src-main/core/paxos/epochs.ts';
import type { VoterConfig } from '../../../src-main/core/paxos/voters.ts';
import type { NodeEffect } from '../../../src-main/runtime/effect-queue.ts';
import { toCanonicalJson } from './canonical-json.ts';
import type { AppliedEvent, ReportViolation, Checker, NodeRun } from './checker.ts';

const nameOf = (request: NonNullable<AppliedEvent['request']>): string => `${request.client}/${request.sequence}`;

/** A node may apply the last entries of an epoch in the same step in which it starts the next. */
function epochOfSlot(slot: number, config: VoterConfig | null): number {
  const cut = config?.cuts.find(({ lastSlot }) => slot <= lastSlot + epochJumpSlots / 2);
  return cut?.epoch ?? config?.epoch ?? 0;
}

/**
 * Checks what must hold even though a forced new quorum discards part of the log: a slot has the same entry everywhere
 * (P1), no lock token is reused in a later epoch (L2), no node leads or follows below an epoch it promised (C.10, 5),
 * and entries that a returning machine had but the new epoch lacks are set aside for users to review (C.10, 6).
 */
export class EpochChecker implements Checker {
  readonly name = 'epochs';
  readonly #fail: ReportViolation;
  readonly #digests = new Map<number, string>();
  readonly #tokens = new Map<LockName, Map<number, { lowest: number; highest: number }>>();
  /** The highest epoch for which each node has sent a promise. */
  readonly #promised = new Map<NodeId, number>();
  readonly #applied = new Map<NodeId, Map<number, string>>();
  readonly #epochs = new Map<NodeId, number>();
  #highest = 0;

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  /** The latest epoch that any node has started. */
  get highest(): number {
    return this.#highest;
  }

  onBoot(run: NodeRun): void {
    this.#applied.set(run.node, new Map());
    this.#epochs.set(run.node, run.machine.config?.epoch ?? 0);
    const { epochPromised } = run.machine.advance;
    const promised = this.#promised.get(run.node) ?? 0;
    if (epochPromised < promised)
      this.#fail('promised epoch', `${run.node} promised epoch ${promised} and recovers ${epochPromised}`);
  }

  onSent(run: NodeRun, message: NodeMessage): void {
    if (message.type === 'epoch-promise')
      this.#promised.set(run.node, Math.max(message.epoch, this.#promised.get(run.node) ?? 0));
    const promised = this.#promised.get(run.node) ?? 0;
    const answers = message.type === 'promise' || message.type === 'accepted';
    if (answers && message.ballot.epoch < promised) {
      const { epoch } = message.ballot;
      this.#fail(
        'promised epoch',
        `${run.node} answers ${message.type} in epoch ${epoch} after it promised ${promised}`,
      );
    }
  }

  onStep(run: NodeRun, _input: NodeInput, _effects: readonly NodeEffect[]): void {
    const { config, advance, role } = run.machine;
    const before = this.#epochs.get(run.node) ?? 0;
    if (config === null) return;
    if (advance.epochPromised > config.epoch && role !== 'learner') {
      this.#fail(
        'promised epoch',
        `${run.node} is ${role} of epoch ${config.epoch} and promised ${advance.epochPromised}`,
      );
    }
    this.#highest = Math.max(this.#highest, config.epoch);
    if (config.epoch === before) return;
    this.#epochs.set(run.node, config.epoch);
    const cut = lastSlotOfEpoch(before, config.cuts);
    const aside = new Set(
      run.machine.setAside.flatMap(({ entries }) =>
        entries.flatMap((entry) => (entry.type === 'payload' ? [nameOf(entry.payload.request)] : [])),
      ),
    );
    for (const [slot, name] of this.#applied.get(run.node) ?? []) {
      if (cut === null || slot <= cut || slot >= config.firstSlot || aside.has(name)) continue;
      this.#fail('set aside', `${run.node} drops ${name} of slot ${slot}, behind the cut at ${cut}, without a word`);
    }
    this.#applied.set(run.node, new Map());
  }

  onApplied(run: NodeRun, { slot, request, result, events }: AppliedEvent): void {
    const digest = toCanonicalJson([request, result, events]);
    const known = this.#digests.get(slot);
    if (known === undefined) this.#digests.set(slot, digest);
    else if (known !== digest) this.#fail('agreement', `slot ${slot}: ${run.node} has ${digest}, others ${known}`);
    const applied = this.#applied.get(run.node);
    if (request !== null) applied?.set(slot, nameOf(request));
    // A machine retains only a limited number of entries before its snapshot. Older ones that it drops are counted but
    // not listed.
    if (applied !== undefined && applied.size > 60) applied.delete(applied.keys().next().value ?? slot);
    const epoch = epochOfSlot(slot, run.machine.config);
    // A claim that was waiting before the epoch started keeps its ticket. A resource that has seen a later token from
    // the set-aside entries rejects it, so there are never two writers.
    const firstSlot = epoch === run.machine.config?.epoch ? run.machine.config.firstSlot : 0;
    for (const event of events)
      if (event.type === 'lock-granted' && event.token >= firstSlot) this.#granted(event.name, event.token, epoch);
  }

  #granted(name: LockName, token: number, epoch: number): void {
    const epochs = this.#tokens.get(name) ?? new Map<number, { lowest: number; highest: number }>();
    this.#tokens.set(name, epochs);
    for (const [other, { lowest, highest }] of epochs) {
      const grows = other === epoch || (other < epoch ? highest < token : token < lowest);
      if (!grows)
        this.#fail(
          'token growth',
          `${name} has token ${token} in epoch ${epoch}, and ${lowest} to ${highest} in ${other}`,
        );
    }
    const range = epochs.get(epoch) ?? { lowest: token, highest: token };
    epochs.set(epoch, { lowest: Math.min(range.lowest, token), highest: Math.max(range.highest, token) });
  }
}
