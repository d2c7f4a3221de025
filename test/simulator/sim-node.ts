import { nodeId, wallTime, type NodeId, type SessionId } from '../../shared/domain/ids.ts';
import { fail, type Failure } from '../../shared/domain/failure.ts';
import { english } from '../../shared/language/message.ts';
import { foundingSnapshot } from '../../src-main/core/node/founding-snapshot.ts';
import { createNode, type NodeMachine } from '../../src-main/core/node/node.ts';
import type { NodeEvent, NodeInput } from '../../src-main/core/node/messages.ts';
import { supportedLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { UptimeRecord } from '../../src-main/core/ranks/uptime-record.ts';
import type { Logger } from '../../src-main/ports/logger.ts';
import type { FrameTransport } from '../../src-main/ports/transport.ts';
import { createDriver, type Driver } from '../../src-main/runtime/driver.ts';
import { ReadIndex } from '../../src-main/runtime/read-index.ts';
import { RequestTracker } from '../../src-main/runtime/request-tracker.ts';
import { decodeJournal, encodeSnapshot } from '../../src-main/wire/journal-records.ts';
import type { NodeRun } from './checkers/checker.ts';
import { SimClient } from './sim-client.ts';
import { SimDisk } from './sim-disk.ts';
import { decodeAsOlderVersion, isReadableByOlderVersion } from './older-version.ts';
import { SimClock } from './sim-clock.ts';
import type { World } from './world.ts';

const silent: Logger = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };

const emptyDisk = { records: [], evidence: null };

interface Process extends NodeRun {
  readonly driver: Driver;
  readonly requests: RequestTracker;
  readonly reads: ReadIndex;
  readonly client: SimClient;
  alive: boolean;
}

/** Wraps a transport so that incoming frames pass through `filter`, to imitate another version's decoder. */
const filterFrames = (
  filter: (frame: Uint8Array) => readonly Uint8Array[],
  transport: FrameTransport,
): FrameTransport => ({
  ...transport,
  onFrame: (handler) =>
    transport.onFrame((from, frame) => {
      for (const filtered of filter(frame)) handler(from, filtered);
    }),
});

/** A simulated machine: a disk and clocks that persist, and a node process that starts and stops. */
export class SimNode {
  readonly id: NodeId;
  readonly disk: SimDisk;
  readonly clock: SimClock;
  /** The machine's owner has put it to sleep or shut it down, so it is not restarted automatically. */
  retired = false;
  readonly #world: World;
  #incarnation = 1;
  #boot = 0;
  /** The stored uptime evidence about other machines. A killed process loses the current hour. */
  #evidence: UptimeRecord | null = null;
  #backup: { readonly records: readonly Uint8Array[]; readonly evidence: UptimeRecord | null } = emptyDisk;
  #process: Process | null = null;

  constructor(world: World, index: number) {
    this.#world = world;
    this.id = nodeId(`node-${'abcdefghij'[index] ?? index}`);
    const { options, forks, queue } = world;
    const own = forks.named(`machine/${index}`);
    this.disk = new SimDisk(queue, forks.named(`disk/${index}`), options.disk);
    this.clock = new SimClock(queue, {
      drift: (own.next() * 2 - 1) * options.machine.drift,
      stopsInSleep: own.next() < 0.5,
    });
  }

  get run(): NodeRun | null {
    return this.#process;
  }

  get machine(): NodeMachine | null {
    return this.#process?.machine ?? null;
  }

  get client(): SimClient | null {
    return this.#process?.client ?? null;
  }

  get pendingCount(): number {
    if (this.#process === null) return 0;
    const { requests, reads, client } = this.#process;
    return requests.pendingCount + reads.pendingCount - (client.isRenewing ? 1 : 0);
  }

  get up(): boolean {
    return this.#process !== null;
  }

  /** Writes the founding snapshot of a new swarm to this machine's disk. */
  foundSwarm(): void {
    this.disk.records = encodeSnapshot(
      foundingSnapshot({ node: this.id, incarnation: this.incarnation }, 100, this.#world.versions.foundedLevel),
    );
  }

  /** The incarnation of the current state directory. */
  get incarnation(): string {
    return `i${this.#incarnation}`;
  }

  /** Takes a backup, which is just a copy of the disk. */
  backUp(): void {
    this.#backup = { records: this.disk.records, evidence: this.#evidence };
  }

  /** Wipes the state directory or restores it from the backup. Either way it gets a new incarnation. */
  renewDirectory(how: 'wiped' | 'restored'): void {
    const { records, evidence } = how === 'wiped' ? emptyDisk : this.#backup;
    this.disk.records = records;
    this.#evidence = evidence;
    this.#incarnation += 1;
    this.#boot = 0;
  }

  dispatch(input: NodeInput): void {
    this.#process?.driver.input(input);
  }

  /** The next session or client name of this state directory. */
  nextSession(): SessionId {
    this.#boot += 1;
    return `${this.id}#${this.incarnation}.${this.#boot}` as SessionId;
  }

  start(): void {
    if (this.#process !== null) return;
    const world = this.#world;
    if (this.disk.full) return world.restartLater(this);
    const recovered = decodeJournal(this.disk.records);
    if (!recovered.ok) return world.reportViolation('recovery', `${this.id}: ${english(recovered.failure.message)}`);
    world.versions.onBoot(this);
    const supports = world.versions.supportedBy(this.id);
    const isOlder = supports < supportedLevel;
    if (isOlder && !isReadableByOlderVersion(recovered.value.facts, supports)) return world.versions.onTooOld(this);
    const session = this.nextSession();
    const boot = this.#boot;
    const self = { node: this.id, incarnation: this.incarnation };
    const isAlive = (): boolean => this.#process === process;
    const clock = this.clock.forProcess(() => isAlive());
    const { voterSilentMs, voterStableMs } = world.options.upheaval;
    const machine = createNode({
      self,
      recovered: recovered.value,
      evidence: this.#evidence,
      seed: world.forks.seedOf(`node/${this.id}/${boot}`),
      members: world.members.map((id) => world.memberRole(id)),
      supports,
      timing: { ...world.options.timing, voterSilentMs, voterStableMs },
      wall: () => wallTime(clock.wall() + world.calendarMs),
    });
    const transport = world.network.attach(this.id, () => this.clock.asleepUntil);
    const driver = createDriver({
      node: {
        step: (now, input) => {
          const effects = machine.step(now, input);
          world.stepped(process, input, effects);
          return effects;
        },
        durableRecords: () => machine.durableRecords(),
      },
      journal: this.disk.open(),
      transport: isOlder ? filterFrames((frame) => decodeAsOlderVersion(frame, supports), transport) : transport,
      clock,
      logger: silent,
      onEvent: (event) => this.#onEvent(process, event),
      onFailed: (failure) => this.#onFailed(process, failure),
    });
    const requests = new RequestTracker({
      client: session,
      clock,
      submit: (request) => {
        client.numbered(request.sequence);
        driver.input({ type: 'requested', requests: [request] });
      },
      withdraw: (request, failure) => driver.input({ type: 'withdraw', request, failure }),
    });
    const reads = new ReadIndex((id) => driver.input({ type: 'read-requested', ids: [id] }));
    const client = new SimClient({
      node: this,
      world,
      clock,
      requests,
      reads,
      machine,
      supports,
      firstSession: session,
    });
    const process: Process = {
      node: this.id,
      incarnation: self.incarnation,
      boot,
      supports,
      machine,
      driver,
      requests,
      reads,
      client,
      alive: true,
    };
    this.#process = process;
    world.log(`${this.id} boots as ${session} at slot ${machine.committed}`);
    world.booted(process);
    driver.start();
    client.start();
    world.disks.started(this);
  }

  #onEvent(process: Process, event: NodeEvent): void {
    if (this.#process !== process) return;
    if (event.type !== 'applied') this.#world.logEvent(process, event);
    if (event.type === 'hours-counted') this.#evidence = event.evidence;
    if (event.type === 'diverged' && event.divergence.node === this.id && event.divergence.settled)
      return this.#discardDivergedState(process);
    if (event.type === 'outdated') return this.#becomeOutdated(process);
    process.requests.onEvent(event);
    process.reads.onEvent(event);
    process.client.onEvent(event);
  }

  #onFailed(process: Process, failure: Failure): void {
    if (this.#process !== process) return;
    this.#world.log(`${this.id} halts: ${failure.code} ${english(failure.message)}`);
    if (failure.code === 'internal')
      this.#world.reportViolation('assertion', `${this.id}: ${english(failure.message)}`);
    process.requests.end(failure);
    process.reads.end(failure);
    this.stop(false);
    if (failure.code === 'disk-failed' && this.#world.disks.failed(this))
      this.#world.log(`${this.id} trusts its disk no more`);
    this.#world.restartLater(this);
  }

  /** The node stays out of the swarm until it is updated. */
  #becomeOutdated(process: Process): void {
    const failure = fail('unsupported-version', 'this machine is too old for the swarm').failure;
    process.requests.end(failure);
    process.reads.end(failure);
    this.#world.versions.onTooOld(this);
  }

  /** Discards the diverged state. The machine returns as a new voter and catches up from the others. */
  #discardDivergedState(process: Process): void {
    const failure = fail('corrupt', 'this machine has something else than the others').failure;
    process.requests.end(failure);
    process.reads.end(failure);
    this.stop(false);
    this.#world.renew(this);
    this.#world.restartLater(this);
  }

  /** An input from this machine's owner or operating system. */
  input(input: NodeInput): void {
    this.#process?.driver.input(input);
  }

  /** Stops the process, either by killing it or by cutting the machine's power. */
  stop(powerLost: boolean): void {
    const process = this.#process;
    if (process === null) return;
    process.alive = false;
    this.#process = null;
    process.driver.stop();
    this.#world.network.detach(this.id, powerLost);
    this.disk.crash();
    this.clock.wakeNow();
    this.#world.log(`${this.id} stops${powerLost ? ' without power' : ''}`);
  }
}
