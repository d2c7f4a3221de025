import { nodeId, sessionId, slot, type NodeId } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import { supportedLevel } from '../../../src-main/core/levels/feature-levels.ts';
import { foundingSnapshot } from '../../../src-main/core/node/founding-snapshot.ts';
import type { NodeEvent, NodeMessage } from '../../../src-main/core/node/messages.ts';
import { createNode, type NodeMachine } from '../../../src-main/core/node/node.ts';
import type { Command } from '../../../src-main/core/state-machine/command.ts';
import type { Clock } from '../../../src-main/ports/clock.ts';
import type { Journal } from '../../../src-main/ports/journal.ts';
import { createDriver, type Driver } from '../../../src-main/runtime/driver.ts';
import { decodeFrame } from '../../../src-main/wire/frame.ts';
import { EventQueue } from '../../simulator/event-queue.ts';
import { SimClock } from '../../simulator/sim-clock.ts';
import { FakeTransport, silent } from './fakes.ts';

export interface Packet {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly messages: readonly NodeMessage[];
}

const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;

/** A node in its driver, which renews its session as the real session manager does. */
class Machine {
  readonly transport = new FakeTransport();
  readonly events: NodeEvent[] = [];
  /** The greatest age that the lease has reached since the test last reset this field. */
  oldestLeaseMs = 0;
  journalWrites = 0;
  readonly #id: NodeId;
  readonly #clock: Clock;
  readonly #driver: Driver;
  #sequence = 0;
  #renewal = 0;
  #sentAt = 0;
  #trustedFrom = 0;

  readonly node: NodeMachine;

  constructor(id: NodeId, node: NodeMachine, clock: Clock) {
    this.#id = id;
    this.node = node;
    this.#clock = clock;
    const journal: Journal = {
      bytes: 0,
      append: (_records, _how, done) => {
        this.journalWrites += 1;
        clock.setTimer(1, () => done());
      },
      replaceHead: (_head, done) => void clock.setTimer(1, () => done()),
      close: () => Promise.resolve(),
    };
    Object.assign(this.transport, { self: id });
    this.#driver = createDriver({
      node,
      journal,
      transport: this.transport,
      clock,
      logger: silent,
      onEvent: (event) => {
        this.events.push(event);
        if (['applied', 'request-answered', 'leases-extended'].includes(event.type))
          clock.setTimer(0, () => this.#onReply());
      },
      onFailed: (failure) => {
        throw new Error(english(failure.message));
      },
    });
  }

  start(): void {
    this.#driver.start();
  }

  openSession(): void {
    const program = { version: '1.0.0', supports: this.node.state.levels.level };
    const session = sessionId(`${this.#id}#i1.1`);
    const node = this.#id;
    this.request({ type: 'session-opened', session, node, name: node, ttlMs: 20_000, capacity, program });
    this.#sentAt = this.#trustedFrom = this.#clock.now();
    const poll = (): void => {
      this.#renewIfDue(5_000);
      this.#clock.setTimer(100, poll);
    };
    poll();
  }

  request(command: Command): void {
    const request = { client: `${this.#id}#i1.1`, sequence: ++this.#sequence, answeredBelow: 1, command };
    this.#driver.input({ type: 'requested', requests: [request] });
  }

  /** In a real process any other input may arrive first, and make the node send its pending reply. */
  #onReply(): void {
    if (this.#renewal % 2 === 0) this.#driver.input({ type: 'read-requested', ids: [] });
    this.#renewIfDue(2_500);
  }

  #renewIfDue(afterMs: number): void {
    const now = this.#clock.now();
    this.oldestLeaseMs = Math.max(this.oldestLeaseMs, now - this.#trustedFrom);
    const session = this.node.state.sessions.ofNode(this.#id);
    if (session === null || this.node.outstandingCount > 0) return;
    this.#trustedFrom = this.#sentAt;
    if (now - this.#sentAt < afterMs) return;
    this.#sentAt = now;
    this.request({ type: 'session-renewed', session: session.id, renewal: ++this.#renewal });
  }
}

/**
 * Nodes in their drivers in virtual time: up to five voters, and the rest learners. Each packet and each fsync takes a
 * millisecond.
 */
export class DrivenSwarm {
  readonly ids: readonly NodeId[];
  /** Return false to drop a packet. */
  shouldDeliver: (packet: Packet) => boolean = () => true;
  readonly #queue = new EventQueue();
  readonly #machines = new Map<NodeId, Machine>();

  constructor(size: number) {
    this.ids = Array.from({ length: size }, (_, index) => nodeId(`node-${index}`));
    const voters = this.voters.map((node) => ({ node, incarnation: 'i1', rank: 100 }));
    const clock = new SimClock(this.#queue, { drift: 0, stopsInSleep: false }).forProcess(() => true);
    for (const [seed, id] of this.ids.entries()) {
      const self = { node: id, incarnation: 'i1' };
      const config = { epoch: 0, id: 1, firstSlot: slot(1), voters, cuts: [] };
      const node = createNode({
        self,
        recovered: { snapshot: { ...foundingSnapshot(self, 0, supportedLevel), config }, facts: [] },
        seed,
        members: this.ids.map((member) => ({ id: member, role: 'admin' })),
        supports: supportedLevel,
        wall: () => clock.wall(),
      });
      const machine = new Machine(id, node, clock);
      machine.transport.connected = () => this.ids.filter((other) => other !== id);
      machine.transport.send = (to, frame) => this.#carry(id, to, frame);
      this.#machines.set(id, machine);
    }
    for (const machine of this.#machines.values()) machine.start();
    this.advance(5_000);
    for (const machine of this.#machines.values()) machine.openSession();
    this.advance(30_000);
    for (const machine of this.#machines.values()) {
      machine.oldestLeaseMs = 0;
      machine.journalWrites = 0;
      machine.events.length = 0;
    }
  }

  get voters(): readonly NodeId[] {
    return this.ids.slice(0, this.ids.length >= 7 ? 5 : this.ids.length >= 3 ? 3 : 1);
  }

  get learners(): readonly NodeId[] {
    return this.ids.slice(this.voters.length);
  }

  get coordinator(): NodeId {
    const coordinator = this.voters.find((id) => this.at(id).node.role === 'coordinator');
    if (coordinator === undefined) throw new Error('nobody coordinates');
    return coordinator;
  }

  at(id: NodeId): Machine {
    const machine = this.#machines.get(id);
    if (machine === undefined) throw new Error(`${id} is not in this swarm`);
    return machine;
  }

  advance(ms: number): void {
    const end = this.#queue.now + ms;
    while (this.#queue.next(end));
  }

  #carry(from: NodeId, to: NodeId, frame: Uint8Array): void {
    const decoded = decodeFrame(frame);
    if (!decoded.ok) throw new Error(english(decoded.failure.message));
    if (this.shouldDeliver({ from, to, messages: decoded.value.messages }))
      this.#queue.after(1, () => this.at(to).transport.frame(from, frame));
  }
}
