import { kvKey, nodeId, slot, wallTime, type NodeId } from '../../../../shared/domain/ids.ts';
import type { MemberRole, Role } from '../../../../shared/domain/member.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { foundingSnapshot } from '../../../../src-main/core/node/founding-snapshot.ts';
import type { NodeEvent, NodeInput, NodeMessage, NodeTimer } from '../../../../src-main/core/node/messages.ts';
import { createNode, type NodeMachine } from '../../../../src-main/core/node/node.ts';
import type { Snapshot } from '../../../../src-main/core/paxos/durable-records.ts';
import type { Request } from '../../../../src-main/core/state-machine/command.ts';

interface Sent {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: NodeMessage;
}

interface Member {
  readonly machine: NodeMachine;
  readonly timers: Map<NodeTimer, number>;
  readonly events: NodeEvent[];
}

/** Disks are instantaneous, and every message arrives after this delay unless the test drops it. */
const delayMs = 1;

/** A cluster of in-process node state machines. The test drives messages, timers and clocks with millisecond resolution. */
export class Cluster {
  readonly ids: readonly NodeId[];
  now = 1_000;
  /** Return false to drop a message. */
  shouldDeliver: (sent: Sent) => boolean = () => true;
  onEvent: (id: NodeId, event: NodeEvent) => void = () => undefined;
  readonly #members = new Map<NodeId, Member>();
  #wire: { readonly dueAt: number; readonly sent: Sent }[] = [];

  /**
   * `ranks` has one entry per voter, and `learners` follow the voters; node names ascend with the index. `supports`
   * gives each node's feature level by index, defaulting to the current one. `roles` is also by index, defaulting to
   * admin.
   */
  constructor(
    ranks: readonly number[],
    learners = 0,
    {
      level,
      supports,
      roles,
    }: { readonly level?: number; readonly supports?: readonly number[]; readonly roles?: readonly Role[] } = {},
  ) {
    const count = ranks.length + learners;
    this.ids = Array.from({ length: count }, (_, index) => nodeId(`node-${'abcdefgh'[index] ?? index}`));
    const voters = this.ids
      .slice(0, ranks.length)
      .map((node, index) => ({ node, incarnation: 'i1', rank: ranks[index] ?? 0 }));
    for (const id of this.ids) {
      const founding = foundingSnapshot({ node: id, incarnation: 'i1' }, 0, level);
      const own = supports?.[this.ids.indexOf(id)];
      const snapshot: Snapshot = { ...founding, config: { epoch: 0, id: 1, firstSlot: slot(1), voters, cuts: [] } };
      const machine = createNode({
        self: { node: id, incarnation: 'i1' },
        recovered: { snapshot: this.ids.indexOf(id) < ranks.length ? snapshot : null, facts: [] },
        seed: this.ids.indexOf(id),
        members: this.ids.map((member, index) => ({ id: member, role: roles?.[index] ?? 'admin' })),
        ...(own === undefined ? {} : { supports: own }),
        wall: () => wallTime(this.now),
      });
      this.#members.set(id, { machine, timers: new Map(), events: [] });
    }
    for (const id of this.ids) {
      for (const peer of this.ids) if (peer !== id) this.input(id, { type: 'peer-connected', peer });
      this.input(id, { type: 'started' });
    }
  }

  at(id: NodeId): NodeMachine {
    return this.#member(id).machine;
  }

  events<Type extends NodeEvent['type']>(id: NodeId, type: Type): Extract<NodeEvent, { type: Type }>[] {
    return this.#member(id).events.filter((event): event is Extract<NodeEvent, { type: Type }> => event.type === type);
  }

  #member(id: NodeId): Member {
    const member = this.#members.get(id);
    if (member === undefined) throw new Error(`${id} is not in this cluster`);
    return member;
  }

  input(id: NodeId, input: NodeInput): void {
    const { machine, timers, events } = this.#member(id);
    for (const effect of machine.step(instant(this.now), input)) {
      if (effect.type === 'send') {
        const sent = { from: id, to: effect.to, message: effect.message };
        if (effect.to === id || this.shouldDeliver(sent)) this.#wire.push({ dueAt: this.now + delayMs, sent });
      } else if (effect.type === 'emit') {
        events.push(effect.event);
        this.onEvent(id, effect.event);
      } else if (effect.type === 'set-timer') timers.set(effect.timer, this.now + Math.ceil(effect.afterMs));
      else if (effect.type === 'cancel-timer') timers.delete(effect.timer);
    }
  }

  /** Advances time by `ms` milliseconds. */
  advance(ms: number): void {
    for (const end = this.now + ms; this.now < end;) this.#step(end);
  }

  /** Advances to the next millisecond at which something is due, or to `end`. */
  #step(end: number): void {
    let next = end;
    for (const { dueAt } of this.#wire) next = Math.min(next, dueAt);
    for (const { timers } of this.#members.values()) for (const at of timers.values()) next = Math.min(next, at);
    this.now = Math.max(this.now + 1, next);
    const due = this.#wire.filter(({ dueAt }) => dueAt <= this.now);
    this.#wire = this.#wire.filter(({ dueAt }) => dueAt > this.now);
    for (const { sent } of due) this.input(sent.to, { type: 'received', from: sent.from, message: sent.message });
    for (const [id, { timers }] of this.#members) {
      for (const [timer, at] of [...timers]) {
        if (at > this.now || timers.get(timer) !== at) continue;
        timers.delete(timer);
        this.input(id, { type: 'timer', timer });
      }
    }
  }

  /** Advances time until the condition holds. Throws after `limitMs`. */
  until(condition: () => boolean, limitMs = 20_000): void {
    for (const end = this.now + limitMs; !condition(); this.#step(end)) {
      if (this.now >= end) throw new Error(`not so after ${limitMs} ms`);
    }
  }

  /**
   * Advances until one coordinator has committed its barrier and all other nodes follow it, and returns that
   * coordinator.
   */
  settle(): NodeId {
    this.until(() => {
      const leading = this.ids.filter((id) => this.at(id).role === 'coordinator');
      const [leader] = leading;
      return (
        leading.length === 1 &&
        this.at(leader ?? nodeId('')).committed > 0 &&
        this.ids.every((id) => this.at(id).coordinator?.node === leader)
      );
    });
    this.advance(1_000);
    const coordinator = this.ids.find((id) => this.at(id).role === 'coordinator');
    if (coordinator === undefined) throw new Error('nobody coordinates');
    return coordinator;
  }

  /** Returns all nodes except `id`. */
  others(id: NodeId): NodeId[] {
    return this.ids.filter((other) => other !== id);
  }
}

export const admins = (...ids: readonly NodeId[]): MemberRole[] => ids.map((id) => ({ id, role: 'admin' }));

/** A request from machine `by` that writes one small value. */
export const put = (by: NodeId, sequence: number): Request => ({
  client: `${by}#i1.1`,
  sequence,
  answeredBelow: 1,
  command: {
    type: 'kv-transacted',
    by,
    compares: [],
    thenOperations: [{ type: 'put', key: kvKey('key'), value: String(sequence), session: null }],
    elseOperations: [],
  },
});
