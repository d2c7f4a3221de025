import { makeFailure, type Failure } from '../../shared/domain/failure.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import { msg } from '../../shared/language/msg.ts';
import type { Instant } from '../core/machine/time.ts';
import type { NodeEvent, NodeDurableRecord, NodeInput, NodeMessage, NodeTimer } from '../core/node/messages.ts';
import type { Clock } from '../ports/clock.ts';
import type { Journal } from '../ports/journal.ts';
import type { Logger } from '../ports/logger.ts';
import type { FrameTransport } from '../ports/transport.ts';
import { decodeFrame, encodeFrames } from '../wire/frame.ts';
import { frameBytesMax } from '../core/machine/limits.ts';
import { ClockJumpDetector, clockTickMs } from './clock-jump-detector.ts';
import { CoalescedTimers } from './coalesced-timers.ts';
import { EffectQueue, queuedEffectsMax, type NodeEffect } from './effect-queue.ts';

/** The state machine that a driver steps. */
export interface DrivenNode {
  step(now: Instant, input: NodeInput): readonly NodeEffect[];
  durableRecords(): readonly NodeDurableRecord[];
}

export interface DriverOptions {
  readonly node: DrivenNode;
  readonly journal: Journal;
  readonly transport: FrameTransport;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called in log order, after everything that the event reports is on disk. May submit further inputs. */
  readonly onEvent: (event: NodeEvent) => void;
  /** Called when the node has halted permanently because of a disk failure or a bug. It no longer responds to anyone. */
  readonly onFailed: (failure: Failure) => void;
}

/** Malformed frames, and messages that only newer versions understand, are logged once per this many from a peer. */
const badFramesPerLogLine = 1_000;

/** Timers for periodic checks, whose exact timing does not matter. */
const coalescedTimers: ReadonlySet<NodeTimer> = new Set(['retry', 'sessions', 'placement']);

/**
 * The event loop: takes one input, steps the node, and performs its effects in order. There is no `await` between an
 * input and its effects; disk, network and timers report back as later inputs.
 */
export class Driver {
  readonly #options: DriverOptions;
  readonly #outbox: EffectQueue;
  readonly #clockJumps: ClockJumpDetector;
  readonly #coalesced: CoalescedTimers;
  readonly #timers = new Map<NodeTimer, () => void>();
  readonly #badFrames = new Map<NodeId, number>();
  readonly #skippedMessages = new Map<NodeId, number>();
  #inputs: NodeInput[] = [];
  #running = false;
  #halted = false;
  #cancelTick: (() => void) | null = null;
  #tickSetAt = Number.POSITIVE_INFINITY;

  constructor(options: DriverOptions) {
    this.#options = options;
    this.#clockJumps = new ClockJumpDetector(options.clock);
    this.#coalesced = new CoalescedTimers(options.clock);
    const { transport } = options;
    this.#outbox = new EffectQueue({
      self: transport.self,
      journal: options.journal,
      durableRecords: () => options.node.durableRecords(),
      sendAll: (to, messages) => this.#send(to, messages),
      sendToSelf: (message) => this.#inputs.push({ type: 'received', from: transport.self, message }),
      emit: options.onEvent,
      setTimer: (timer, afterMs) => this.#setTimer(timer, afterMs),
      cancelTimer: (timer) => this.#cancelTimer(timer),
      wake: () => this.#run(),
      onFailure: (failure) => this.#fail(failure),
    });
  }

  get halted(): boolean {
    return this.#halted;
  }

  /** Sets the transport's handlers and starts the node, after reporting the peers that are already connected. */
  start(): void {
    const { transport } = this.#options;
    transport.onFrame((from, frame) => this.#onFrame(from, frame));
    transport.onPeer((peer, connected) =>
      this.input({ type: connected ? 'peer-connected' : 'peer-disconnected', peer }),
    );
    for (const peer of transport.connected()) this.#inputs.push({ type: 'peer-connected', peer });
    this.#tick();
    this.input({ type: 'started' });
  }

  /** Stops the loop: timers are cancelled and nothing more is sent. The journal stays open for its owner to close. */
  stop(): void {
    this.#halted = true;
    this.#inputs = [];
    this.#cancelTick?.();
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
  }

  /** Halts the node for an external reason, in the same way as after a disk failure. */
  halt(failure: Failure): void {
    this.#fail(failure);
  }

  /** Queues one input. It is handled before this returns, unless a step is in progress. */
  input(input: NodeInput): void {
    if (this.#halted) return;
    this.#inputs.push(input);
    this.#run();
  }

  #run(): void {
    if (this.#running || this.#halted) return;
    this.#running = true;
    try {
      if (this.#clockJumps.check()) this.#inputs.unshift({ type: 'woke' });
      if (this.#options.clock.now() - this.#tickSetAt >= clockTickMs / 2) this.#tick();
      this.#coalesced.fireDue();
      do {
        this.#stepAll();
        this.#outbox.flush();
        this.#outbox.drain();
      } while (this.#inputs.length > 0 && !this.#halted);
    } catch (cause) {
      this.#failOnBug(cause);
    } finally {
      this.#running = false;
    }
  }

  #stepAll(): void {
    while (this.#inputs.length > 0 && !this.#halted) {
      const inputs = this.#inputs;
      this.#inputs = [];
      for (const input of inputs) {
        const effects = this.#options.node.step(this.#options.clock.now(), input);
        this.#outbox.take(effects);
      }
    }
  }

  #onFrame(from: NodeId, bytes: Uint8Array): void {
    // Drop the frame under overload: the protocol tolerates lost frames, but not an unbounded queue.
    if (this.#halted || this.#outbox.waitingCount > queuedEffectsMax) return;
    const frame = decodeFrame(bytes);
    if (!frame.ok) {
      this.#logBadFrame(from, frame.failure);
      return;
    }
    const { messages, passedOver } = frame.value;
    if (passedOver > 0) this.#logSkippedMessages(from, passedOver);
    for (const message of messages) this.#inputs.push({ type: 'received', from, message });
    this.#run();
  }

  #logSkippedMessages(from: NodeId, messages: number): void {
    const before = this.#skippedMessages.get(from) ?? 0;
    const count = before + messages;
    this.#skippedMessages.set(from, count);
    if (before === 0 || Math.floor(before / badFramesPerLogLine) < Math.floor(count / badFramesPerLogLine))
      this.#options.logger.warn('ignoring messages from a newer version of Skein', { from, count });
  }

  #logBadFrame(from: NodeId, failure: Failure): void {
    const count = this.#badFrames.get(from) ?? 0;
    this.#badFrames.set(from, count + 1);
    if (count % badFramesPerLogLine === 0)
      this.#options.logger.warn('a frame could not be read', { from, count: count + 1, ...failure });
  }

  #send(to: NodeId, messages: readonly NodeMessage[]): void {
    if (this.#halted) return;
    for (const frame of encodeFrames(messages)) {
      if (frame.length <= frameBytesMax) this.#options.transport.send(to, frame);
      else
        this.#options.logger.error('a frame is too large to send', {
          to,
          bytes: frame.length,
          first: messages[0]?.type,
        });
    }
  }

  #setTimer(timer: NodeTimer, afterMs: number): void {
    this.#cancelTimer(timer);
    const fire = (): void => {
      this.#timers.delete(timer);
      this.input({ type: 'timer', timer });
    };
    const canWait = coalescedTimers.has(timer);
    this.#timers.set(timer, canWait ? this.#coalesced.set(afterMs, fire) : this.#options.clock.setTimer(afterMs, fire));
  }

  #cancelTimer(timer: NodeTimer): void {
    this.#timers.get(timer)?.();
    this.#timers.delete(timer);
  }

  /**
   * Schedules a clock check for when the loop is idle, so that a pause of this process can be told apart from silent
   * peers.
   */
  #tick(): void {
    const { clock } = this.#options;
    this.#cancelTick?.();
    this.#tickSetAt = clock.now();
    this.#cancelTick = clock.setTimer(clockTickMs, () => this.#run());
  }

  #failOnBug(cause: unknown): void {
    const message = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
    this.#options.logger.error('an internal assertion failed', {
      message,
      stack: cause instanceof Error ? cause.stack : undefined,
    });
    this.#fail(makeFailure('internal', message, msg('log.restartAndReport')));
  }

  #fail(failure: Failure): void {
    if (this.#halted) return;
    this.stop();
    this.#options.onFailed(failure);
  }
}

export const createDriver = (options: DriverOptions): Driver => new Driver(options);
