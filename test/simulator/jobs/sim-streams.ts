import { fail, FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Random } from '../../../src-main/core/machine/random.ts';
import type { ByteStream, ByteStreams } from '../../../src-main/ports/streams.ts';
import { streamPair } from '../../../src-main/services/common/stream-pair.ts';
import type { EventQueue } from '../event-queue.ts';
import { exponential } from '../forks.ts';

type Handler = (stream: ByteStream) => Promise<void>;

/** One run of a machine, as the network knows it. */
interface Station {
  readonly handlers: Map<string, Handler>;
}

interface Link {
  readonly ends: readonly [NodeId, NodeId];
  readonly break: (reason: string) => void;
}

/** Before a machine that is off, asleep or cut off is missed, where nothing says so. */
const noticeMs = 4_000;
const delayMs = 3;
/** What does not get through is sent again, as long as nobody has given up. */
const againMs = 200;

/** Streams between machines: in order and whole, until they break. */
export class SimStreams {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #stations = new Map<NodeId, Station>();
  readonly #links = new Set<Link>();
  /** The side of each machine while the network is cut in two. */
  readonly #sides = new Map<NodeId, number>();
  readonly #asleep = new Set<NodeId>();

  constructor(queue: EventQueue, random: Random) {
    this.#queue = queue;
    this.#random = random;
  }

  /** A machine starts; what its earlier run had is broken. */
  join(self: NodeId): ByteStreams {
    const station: Station = { handlers: new Map() };
    this.#stations.set(self, station);
    return {
      handle: (service, handler) => void station.handlers.set(service, handler),
      open: async (to, service) => {
        const handler = this.reaches(self, to) ? this.#stations.get(to)?.handlers.get(service) : undefined;
        if (handler === undefined || this.#stations.get(self) !== station) throw gone(to);
        return this.#open(self, to, handler);
      },
    };
  }

  leave(self: NodeId): void {
    this.#stations.delete(self);
    this.#break((ends) => ends.includes(self), 'the machine has stopped');
  }

  reaches(one: NodeId, other: NodeId): boolean {
    const isUp = [one, other].every((node) => this.#stations.has(node) && !this.#asleep.has(node));
    return isUp && (this.#sides.get(one) ?? 0) === (this.#sides.get(other) ?? 0);
  }

  /** As the transport believes it: a machine that has vanished is only missed after a while. */
  connected(self: NodeId): readonly NodeId[] {
    const lingering = new Set([...this.#links].flatMap(({ ends }) => (ends.includes(self) ? ends : [])));
    return [...this.#stations.keys()].filter(
      (node) => node !== self && (this.reaches(self, node) || lingering.has(node)),
    );
  }

  /** Machines of the second side hear none of the first. Empty: the network is whole. */
  cut(second: readonly NodeId[]): void {
    this.#sides.clear();
    for (const node of second) this.#sides.set(node, 1);
    this.#notice();
  }

  sleep(node: NodeId): void {
    this.#asleep.add(node);
    this.#notice();
  }

  wake(node: NodeId): void {
    this.#asleep.delete(node);
  }

  #notice(): void {
    this.#queue.after(noticeMs, () =>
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
    handler(this.#slowed(atRight, link)).catch((error: unknown) => link.break(String(error)));
    return this.#slowed(atLeft, link);
  }

  #slowed(stream: ByteStream, link: Link): ByteStream {
    const underWay: (() => unknown)[] = [];
    const deliver = (): void => {
      if (!this.#links.has(link)) return;
      if (this.reaches(...link.ends)) underWay.shift()?.();
      else this.#queue.after(againMs, deliver);
    };
    const arrive = (act: () => unknown): void => {
      underWay.push(act);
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

const gone = (node: NodeId): FailureError =>
  new FailureError(fail('peer-unreachable', `${node} does not answer`).failure);
