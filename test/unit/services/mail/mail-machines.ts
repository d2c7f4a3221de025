import { randomUUID } from 'node:crypto';
import { failureError, type Failure, type FailureError } from '../../../../shared/domain/failure.ts';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { Role } from '../../../../shared/domain/member.ts';
import { openJournal } from '../../../../src-main/adapters/disk/segment-journal.ts';
import type { ByteStream, ByteStreams } from '../../../../src-main/ports/streams.ts';
import { PeerRpc } from '../../../../src-main/services/common/peer-rpc.ts';
import { IncomingMail } from '../../../../src-main/services/mail/incoming-mail.ts';
import { MailStore } from '../../../../src-main/services/mail/mail-store.ts';
import { Mailboxes } from '../../../../src-main/services/mail/mailboxes.ts';
import { OutgoingMail, type OutboxReceipt } from '../../../../src-main/services/mail/outgoing-mail.ts';
import { MemoryDisk } from '../../../crash-states/memory-disk.ts';
import { ManualClock, silentLogger } from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';
import { whyGone } from '../removed-member.ts';

export const ada = nodeId('ada');
export const ben = nodeId('ben');
const never = new AbortController().signal;

/** Machines with in-memory mailboxes, on a network that can be cut or told to drop a message. */
export class MailMachines {
  readonly clock = new ManualClock();
  readonly network = new StreamSwitch();
  readonly roles = new Map<NodeId, Role | null>();
  readonly cloned = new Set<NodeId>();
  readonly memberListeners = new Set<() => void>();
  /** Drops the request (`question`) or the response (`answer`) of the next exchange. */
  loses: 'question' | 'answer' | null = null;

  readonly world = {
    clock: this.clock,
    logger: silentLogger,
    nameOf: (node: NodeId): string => node,
    isConnected: (node: NodeId): boolean => !this.network.cut.has(node),
    roleOf: (node: NodeId): Role | null => (this.roles.has(node) ? (this.roles.get(node) ?? null) : 'worker'),
    changed: (): void => undefined,
    whyAmbiguous: async (node: NodeId): Promise<string | null> => (this.cloned.has(node) ? 'It has a copy.' : null),
    onMembersChanged: (listener: () => void) => {
      this.memberListeners.add(listener);
      return () => void this.memberListeners.delete(listener);
    },
  };

  async start(self: NodeId): Promise<MailMachine> {
    const machine = new MailMachine(self, this);
    await machine.start(new MemoryDisk());
    return machine;
  }

  /** Advances time until the condition holds. */
  async until(what: string, condition: () => boolean): Promise<void> {
    for (let turn = 0; turn < 2_000; turn++) {
      if (condition()) return;
      await this.clock.advance(100);
    }
    throw new Error(`it never came to this: ${what}`);
  }

  /** Advances time until `work` settles, and returns its result. */
  async result<Value>(work: Promise<Value>): Promise<Value> {
    let isOver = false;
    const done = work.finally(() => (isOver = true));
    done.catch(() => undefined);
    await this.until('an answer', () => isOver);
    return done;
  }

  /** Returns the streams of one run of a process. After the run ends, its writes fail. */
  streamsOf(self: NodeId, isAlive: () => boolean): ByteStreams {
    const streams = this.network.of(self);
    const living = (stream: ByteStream): ByteStream => ({
      ...stream,
      write: async (bytes) => (isAlive() ? stream.write(bytes) : Promise.reject(gone())),
    });
    return {
      open: async (to, service) => {
        const lost = this.loses;
        this.loses = null;
        if (lost === 'question' || !isAlive()) throw gone();
        const stream = await streams.open(to, service);
        if (lost === null) return living(stream);
        const unheard = async function* (): AsyncGenerator<Uint8Array> {
          for await (const _chunk of stream.chunks) throw gone();
        };
        return { ...living(stream), chunks: unheard() };
      },
      handle: (service, handler) => streams.handle(service, (stream) => handler(living(stream))),
    };
  }
}

const gone = (): FailureError => failureError('peer-unreachable', 'The line broke.');

export class MailMachine {
  readonly self: NodeId;
  readonly #machines: MailMachines;
  disk = new MemoryDisk();
  /** The number of restarts so far. */
  runs = 0;
  #end = (): void => undefined;
  store!: MailStore;
  mailboxes!: Mailboxes;
  outgoing!: OutgoingMail;
  diskRefusal: Failure | null = null;

  constructor(self: NodeId, machines: MailMachines) {
    this.self = self;
    this.#machines = machines;
  }

  async start(disk: MemoryDisk): Promise<void> {
    const { world, clock } = this.#machines;
    this.disk = disk;
    let isAlive = true;
    const common = {
      ...world,
      self: this.self,
      diskRefusal: () => this.diskRefusal,
      rpc: new PeerRpc({ ...world, streams: this.#machines.streamsOf(this.self, () => isAlive) }),
      store: new MailStore({
        ...world,
        clock,
        open: () => openJournal('mail', { files: disk, lockPath: null }),
      }),
    };
    await common.store.ready().catch(() => undefined);
    const incoming = new IncomingMail(common);
    const outgoing = new OutgoingMail({ ...common, incoming, whyGone });
    Object.assign(this, { store: common.store, mailboxes: new Mailboxes(common.store), outgoing });
    incoming.start();
    outgoing.start();
    this.#end = () => {
      isAlive = false;
      outgoing.stop();
    };
  }

  /** Kills the machine and restarts it from its disk. */
  async restart(fault: MemoryDisk['fault'] = () => null): Promise<void> {
    const disk = new MemoryDisk(this.disk.snapshot());
    disk.fault = fault;
    this.runs += 1;
    this.#end();
    await this.start(disk);
  }

  stop(): void {
    this.#end();
  }

  send(
    to: NodeId,
    body: string,
    { box = 'box', key = randomUUID(), waitsIndefinitely = false } = {},
  ): Promise<OutboxReceipt> {
    return this.#machines.result(this.outgoing.send(to, { key, box, body }, { waitsIndefinitely, signal: never }));
  }

  /** Returns the bodies of the messages waiting in a mailbox. */
  bodies(box = 'box'): string[] {
    return Array.from(this.store.state.boxes.get(box)?.letters.values() ?? [], ({ body }) => body);
  }
}
