import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Random } from '../../../src-main/core/machine/random.ts';
import type { ByteStream, ByteStreams } from '../../../src-main/ports/streams.ts';
import { streamPair } from '../../stream-pair.ts';
import type { EventQueue } from '../event-queue.ts';
import { exponential } from '../random-streams.ts';

type Handler = (stream: ByteStream) => Promise<void>;

/** The network endpoint of one run of a machine. */
interface Endpoint {
  readonly handlers: Map<string, Handler>;
}

interface Link {
  readonly ends: readonly [NodeId, NodeId];
  readonly break: (reason: string) => void;
}

/** How long it takes to detect a machine that went off, to sleep or out of reach without warning. */
const failureDetectionMs = 4_000;
const delayMs = 3;
/** Interval at which undelivered data is retransmitted until the stream breaks. */
const retransmitMs = 200;

/** Simulated byte streams between machines: reliable and ordered, until they break. */
export class SimStreams {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #endpoints = new Map<NodeId, Endpoint>();
  readonly #links = new Set<Link>();
  /** Each machine's side of the current partition. */
  readonly #sides = new Map<NodeId, number>();
  readonly #asleep = new Set<NodeId>();

  constructor(queue: EventQueue, random: Random) {
    this.#queue = queue;
    this.#random = random;
  }

  /** Attaches a starting machine to the network. The endpoint of its previous run stops working. */
  join(self: NodeId): ByteStreams {
    const endpoint: Endpoint = { handlers: new Map() };
    this.#endpoints.set(self, endpoint);
    return {
      handle: (service, handler) => void endpoint.handlers.set(service, handler),
      open: async (to, service) => {
        const handler = this.reaches(self, to) ? this.#endpoints.get(to)?.handlers.get(service) : undefined;
        if (handler === undefined || this.#endpoints.get(self) !== endpoint) throw gone(to);
        return this.#open(self, to, handler);
      },
    };
  }

  leave(self: NodeId): void {
    this.#endpoints.delete(self);
    this.#break((ends) => ends.includes(self), 'the machine has stopped');
  }

  reaches(one: NodeId, other: NodeId): boolean {
    const isUp = [one, other].every((node) => this.#endpoints.has(node) && !this.#asleep.has(node));
    return isUp && (this.#sides.get(one) ?? 0) === (this.#sides.get(other) ?? 0);
  }

  /**
   * Returns the peers that the transport believes to be connected. A machine that has vanished stays listed for a
   * while.
   */
  connected(self: NodeId): readonly NodeId[] {
    const lingering = new Set([...this.#links].flatMap(({ ends }) => (ends.includes(self) ? ends : [])));
    return [...this.#endpoints.keys()].filter(
      (node) => node !== self && (this.reaches(self, node) || lingering.has(node)),
    );
  }

  /** Partitions the machines in `second` from all others. An empty list heals the network. */
  cut(second: readonly NodeId[]): void {
    this.#sides.clear();
    for (const node of second) this.#sides.set(node, 1);
    this.#scheduleFailureDetection();
  }

  sleep(node: NodeId): void {
    this.#asleep.add(node);
    this.#scheduleFailureDetection();
  }

  wake(node: NodeId): void {
    this.#asleep.delete(node);
  }

  #scheduleFailureDetection(): void {
    this.#queue.after(failureDetectionMs, () =>
      this.#break(([one, other]) => !this.reaches(one, other), 'nothing is heard any more'),
    );
  }

  #break(isOver: (ends: Link['ends']) => boolean, reason: string): void {
    for (const link of [...this.#links]) if (isOver(link.ends)) link.break(reason);
  }

  #open(self: NodeId, to: NodeId, handler: Handler): ByteStream {
    const { atLeft, atRight } = streamPair(self, to);
    const link: Link = {
      ends: [self, to],
      break: (reason) => {
        this.#links.delete(link);
        atLeft.abort(reason);
      },
    };
    this.#links.add(link);
    handler(this.#withLatency(atRight, link)).catch((error: unknown) => link.break(String(error)));
    return this.#withLatency(atLeft, link);
  }

  #withLatency(stream: ByteStream, link: Link): ByteStream {
    const inFlight: (() => unknown)[] = [];
    const deliver = (): void => {
      if (!this.#links.has(link)) return;
      if (this.reaches(...link.ends)) inFlight.shift()?.();
      else this.#queue.after(retransmitMs, deliver);
    };
    const arrive = (act: () => unknown): void => {
      inFlight.push(act);
      this.#queue.after(exponential(this.#random, delayMs), deliver);
    };
    return {
      peer: stream.peer,
      chunks: stream.chunks,
      write: async (bytes) => {
        if (!this.#links.has(link)) throw gone(stream.peer);
        arrive(() => void stream.write(bytes).catch(() => undefined));
      },
      closeWrite: async () => arrive(() => void stream.closeWrite()),
      abort: (reason) => link.break(reason),
    };
  }
}

const gone = (node: NodeId): FailureError => failureError('peer-unreachable', `${node} does not answer`);
