import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { NodeEffect } from '../../../src-main/runtime/effect-queue.ts';
import type { NodeEvent, NodeInput, NodeMessage } from '../../../src-main/core/node/messages.ts';
import type { NodeMachine } from '../../../src-main/core/node/node.ts';
import type { CommandResult, Request } from '../../../src-main/core/state-machine/command.ts';
import type { StateEvent } from '../../../src-main/core/state-machine/events.ts';

/** One run of a simulated node process. */
export interface NodeRun {
  readonly node: NodeId;
  /** The incarnation of the node's state directory. A wiped disk makes it a different voter. */
  readonly incarnation: string;
  readonly boot: number;
  /** The highest feature level that the node's version supports. */
  readonly supports: number;
  readonly machine: NodeMachine;
}

export interface AgreedEntry {
  readonly slot: Slot;
  readonly request: Request | null;
  readonly result: CommandResult;
  readonly events: readonly StateEvent[];
}

export type AppliedEvent = Extract<NodeEvent, { type: 'applied' }>;

/** An invariant checker. Its hooks are called for every step of every node, and a reported violation ends the run. */
export interface Checker {
  readonly name: string;
  onBoot?(run: NodeRun): void;
  onStep?(run: NodeRun, input: NodeInput, effects: readonly NodeEffect[]): void;
  /** Called when a message actually leaves the node, or is delivered to the node itself. */
  onSent?(run: NodeRun, message: NodeMessage): void;
  /** Called each time a node applies an entry, in that node's order. */
  onApplied?(run: NodeRun, applied: AppliedEvent): void;
  /** Called when a slot is first applied on any node. Slots arrive without gaps. */
  onAgreed?(entry: AgreedEntry, now: number): void;
}

export type ReportViolation = (claim: string, detail: string) => void;
