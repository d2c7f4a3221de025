/**
 * Shares this machine's network link among the blobs that it sends, and measures the link's rate. TCP would share it equally and
 * fill every buffer on the way. Here, only as much is in flight as was delivered in the last moments, and the next slice goes to
 * the most important transfer that can take it.
 *
 * - A *flow* is the sending side of one connection. Its writes are cut into *slices*, which the receiver acknowledges one by one.
 * - A slice is *in flight* from when it is sent until it is acknowledged.
 * - A *window* is a limit on the bytes in flight. Each receiving machine has one, and the link has one for all of them together.
 * - A *probe* is a short time in which the link's window is lifted.
 */
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { transferOrder } from '../../../core/tasks/measurements.ts';
import type { Clock } from '../../../ports/clock.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import { RateMeter } from './rate-meter.ts';
import { transferPriorities, type TransferPriority } from '../../../formats/transfer-priority.ts';

/** The smallest slice. `paced-connection.ts` sends shorter writes, such as headers, at once, without this scheduler. */
export const sliceBytesMin = 16 * 1_024;
const sliceBytesMax = 1_024 * 1_024;
const slicesPerWindow = 6;
const windowBytesMin = 2 * sliceBytesMin;
/** The target for how long data stays in flight. Heartbeats and keystrokes wait behind it for at most that long. */
const queueMs = { usual: 200, interactive: 25 };
/** A terminal counts as in use for this long after it last carried data. */
const interactiveMs = 5_000;
/**
 * The share of the link's measured rate that makes up its total window. It is below 1, so that a receiver that can fill
 * the link uses up that window, and less important transfers wait.
 */
const linkWindowShare = 0.7;
/**
 * The link's window is lifted periodically. Only sending to all receivers at once shows whether the link can carry more
 * than the first of them takes.
 */
const probe = { everyMs: 6_000, forMs: 600 };
/** A transfer that is held back gets a slice this often, so that its receiver does not time out. */
const trickleMs = 2_000;
/** Bytes that a receiver leaves unacknowledged for this long no longer hold back the other receivers. */
const silentMs = 500;
/**
 * Transfers with the priority `copy` wait until no other has moved data for this long in either direction, since Wi-Fi
 * is half duplex.
 */
const quietMs = 100;
/** While a flow has unsent data, the scheduler runs at least this often, since pauses end and trickles fall due without any event. */
const recheckMs = quietMs;
/** The rate of shorter writes is limited by round trips, and says nothing about the link. */
const measuredBytesMin = 256 * 1_024;

/** The state of a download, as its receiver reports it to the sender. */
export interface Demand {
  readonly priority: TransferPriority;
  readonly bytesLeft: number;
  /** The receiver needs its own link for something more important. */
  readonly isPaused: boolean;
  /** The receiver has a terminal in use, so less data should be in flight. */
  readonly isInteractive: boolean;
}

/** The sending side of one connection. */
export interface Flow {
  setDemand(demand: Demand): void;
  /** Calls `send` with the length of each slice when it may go. Resolves after the last, or when the flow closes. */
  schedule(bytes: number, send: (length: number) => void): Promise<void>;
  /** The receiver has read the oldest slice in flight. */
  acknowledge(): void;
  close(): void;
}

interface SentSlice {
  readonly bytes: number;
  readonly sentAt: number;
}

interface AcknowledgedSlice {
  readonly bytes: number;
  readonly acknowledgedAt: number;
}

interface Receiver {
  readonly node: NodeId;
  readonly meter: RateMeter;
  /** The recently acknowledged slices, oldest first. `acknowledgedBytes` is their total. */
  readonly acknowledged: AcknowledgedSlice[];
  acknowledgedBytes: number;
  inFlightBytes: number;
  /** When the receiver last acknowledged a slice, or when sending to it resumed. */
  lastActiveAt: number;
  /** The time from sending the latest acknowledged slice until its acknowledgement. */
  delayMs: number;
}

interface FlowState {
  readonly receiver: Receiver;
  readonly inFlight: SentSlice[];
  readonly openedAt: number;
  demand: Demand;
  write: { unsentBytes: number; readonly send: (length: number) => void; readonly done: () => void } | null;
  /** Whether the latest write is long enough to measure the link's rate. */
  isMeasured: boolean;
  /** When the latest slice was sent, or the current write began. */
  sentAt: number;
}

/** The position of a flow's priority: 0 is the most important. */
const rankOf = ({ demand }: FlowState): number => transferPriorities.indexOf(demand.priority);

export class LinkScheduler {
  readonly #clock: Clock;
  readonly #onRate: (to: NodeId | null, bytesPerMs: number) => void;
  readonly #timer: EarliestTimer;
  readonly #meter = new RateMeter();
  readonly #receivers = new Map<NodeId, Receiver>();
  /** The flows with data to send or in flight, the most important first. */
  #active: FlowState[] = [];
  #meteredAt = 0;
  #probedAt = -Infinity;
  #busyAt = -Infinity;
  #interactiveAt = -Infinity;

  /** `onRate` receives each new estimate: for one receiver, or with null for the whole link. */
  constructor(clock: Clock, onRate: (to: NodeId | null, bytesPerMs: number) => void = () => undefined) {
    this.#clock = clock;
    this.#onRate = onRate;
    this.#timer = new EarliestTimer(clock, () => this.#sendSlices());
  }

  /** Records that a transfer has sent or received data. */
  recordTraffic(priority: TransferPriority): void {
    if (priority !== 'copy') this.#busyAt = this.#clock.now();
  }

  recordTerminalUse(): void {
    this.#interactiveAt = this.#clock.now();
  }

  /** The demand that this machine reports to the sender of one of its downloads. */
  demandFor(priority: TransferPriority, bytesLeft: number): Demand {
    const now = this.#clock.now();
    const isPaused = this.#mustWaitForQuiet(priority, now);
    return { priority, bytesLeft, isPaused, isInteractive: now - this.#interactiveAt < interactiveMs };
  }

  open(to: NodeId): Flow {
    const receiver = this.#receivers.get(to) ?? {
      node: to,
      meter: new RateMeter(),
      acknowledged: [],
      acknowledgedBytes: 0,
      inFlightBytes: 0,
      lastActiveAt: 0,
      delayMs: 0,
    };
    this.#receivers.set(to, receiver);
    // Until the receiver reports its demand, assume that a person or an idle task slot is waiting for the transfer.
    const demand = this.demandFor('awaited', 0);
    const flow: FlowState = {
      receiver,
      demand,
      inFlight: [],
      write: null,
      isMeasured: false,
      openedAt: this.#clock.now(),
      sentAt: 0,
    };
    return {
      setDemand: (next) => {
        flow.demand = next;
      },
      schedule: (bytes, send) =>
        new Promise((done) => {
          flow.write = { unsentBytes: bytes, send, done };
          flow.isMeasured = bytes >= measuredBytesMin;
          flow.sentAt = this.#clock.now();
          if (!this.#active.includes(flow)) this.#active.push(flow);
          this.#sendSlices();
        }),
      acknowledge: () => this.#acknowledge(flow),
      close: () => {
        for (const { bytes } of flow.inFlight.splice(0)) receiver.inFlightBytes -= bytes;
        flow.write?.done();
        flow.write = null;
        this.#sendSlices();
      },
    };
  }

  #acknowledge(flow: FlowState): void {
    const slice = flow.inFlight.shift();
    if (slice === undefined) return;
    const { receiver } = flow;
    const now = this.#clock.now();
    receiver.inFlightBytes -= slice.bytes;
    receiver.acknowledged.push({ bytes: slice.bytes, acknowledgedAt: now });
    receiver.acknowledgedBytes += slice.bytes;
    receiver.lastActiveAt = now;
    receiver.delayMs = now - slice.sentAt;
    this.recordTraffic(flow.demand.priority);
    this.#updateRates(receiver, slice.bytes, now);
    this.#sendSlices();
  }

  /**
   * Adds an acknowledgement to the rate of the whole link and to that of the most important flow's receiver. Only that
   * receiver gets all that it can take, so the rates of the others would say nothing about them.
   */
  #updateRates(receiver: Receiver, bytes: number, now: number): void {
    const busyMs = now - this.#meteredAt;
    this.#meteredAt = now;
    const first = this.#active.find((flow) => !this.#isPaused(flow));
    if (first?.isMeasured !== true) return;
    const addAndReport = (meter: RateMeter, to: NodeId | null, deliveredBytes: number): void => {
      const isSampleComplete = meter.add(deliveredBytes, busyMs, now);
      const rate = isSampleComplete ? meter.rate(now) : null;
      if (rate !== null) this.#onRate(to, rate.bytesPerMs);
    };
    addAndReport(this.#meter, null, bytes);
    // The time has passed for the first receiver even if the bytes went to another.
    const bytesToFirst = receiver === first.receiver ? bytes : 0;
    addAndReport(first.receiver.meter, first.receiver.node, bytesToFirst);
  }

  /** A flow pauses when its receiver asks for that, or when this machine needs its own link. */
  #isPaused({ demand }: FlowState): boolean {
    return demand.isPaused || this.#mustWaitForQuiet(demand.priority, this.#clock.now());
  }

  #mustWaitForQuiet(priority: TransferPriority, now: number): boolean {
    return priority === 'copy' && now - this.#busyAt < quietMs;
  }

  /** Sends as many slices as the windows allow, the most important flow first. */
  #sendSlices(): void {
    const now = this.#clock.now();
    // Within one priority, the transfer with the fewest bytes left goes first, but a long one moves up as it waits.
    const orderOf = ({ demand, openedAt }: FlowState): number => transferOrder(demand.bytesLeft, now - openedAt);
    this.#active = this.#active
      .filter(({ write, inFlight }) => write !== null || inFlight.length > 0)
      .sort((one, other) => rankOf(one) - rankOf(other) || orderOf(one) - orderOf(other));

    const receivers = [...new Set(this.#active.map(({ receiver }) => receiver))];
    if (receivers.every(({ inFlightBytes }) => inFlightBytes === 0)) this.#meteredAt = now;
    const isInteractive =
      now - this.#interactiveAt < interactiveMs || this.#active.some(({ demand }) => demand.isInteractive);
    const windowMs = queueMs[isInteractive ? 'interactive' : 'usual'];

    this.#startProbeIfDue(receivers, now);
    let linkWindowLeft = this.#linkWindowLeft(receivers, windowMs, now);
    for (const flow of this.#active) {
      forgetAcknowledgedBefore(flow.receiver, now - windowMs);
      const window = windowOf(flow.receiver, windowMs);
      const sliceBytes = Math.max(sliceBytesMin, Math.min(sliceBytesMax, Math.floor(window / slicesPerWindow)));
      while (flow.write !== null && linkWindowLeft > 0 && flow.receiver.inFlightBytes < window && !this.#isPaused(flow))
        linkWindowLeft -= sendSlice(flow, sliceBytes, now);
      if (flow.inFlight.length === 0 && now - flow.sentAt >= trickleMs) sendSlice(flow, sliceBytesMin, now);
      if (flow.write !== null) this.#timer.onTick(recheckMs);
    }
  }

  #startProbeIfDue(receivers: readonly Receiver[], now: number): void {
    if (receivers.length >= 2 && now - this.#probedAt >= probe.everyMs) this.#probedAt = now;
  }

  /** How many more bytes may be in flight to all receivers together. There is no limit for one receiver, or during a probe. */
  #linkWindowLeft(receivers: readonly Receiver[], windowMs: number, now: number): number {
    if (receivers.length < 2) return Infinity;
    const rate = now - this.#probedAt < probe.forMs ? null : this.#meter.rate(now);
    if (rate === null) return Infinity;
    let bytesLeft = Math.max(windowBytesMin, linkWindowShare * windowMs * rate.bytesPerMs);
    for (const { inFlightBytes, lastActiveAt } of receivers)
      if (now - lastActiveAt < silentMs) bytesLeft -= inFlightBytes;
    return bytesLeft;
  }
}

function forgetAcknowledgedBefore(receiver: Receiver, cutoff: number): void {
  while ((receiver.acknowledged[0]?.acknowledgedAt ?? Infinity) < cutoff)
    receiver.acknowledgedBytes -= receiver.acknowledged.shift()?.bytes ?? 0;
}

/**
 * By Little's law, a window of what was delivered in the last `windowMs` keeps data under way for about that long. Where
 * several senders' bursts queue up behind each other it takes longer, and the window shrinks in proportion.
 */
function windowOf({ acknowledgedBytes, delayMs }: Receiver, windowMs: number): number {
  const shrinkFactor = delayMs > windowMs ? windowMs / delayMs : 1;
  return windowBytesMin + acknowledgedBytes * shrinkFactor;
}

/** Returns the number of bytes sent. A remainder that is too short to be a slice is sent with this one. */
function sendSlice(flow: FlowState, sliceBytes: number, now: number): number {
  const { write, receiver } = flow;
  if (write === null) return 0;
  const bytes = write.unsentBytes < sliceBytes + sliceBytesMin ? write.unsentBytes : sliceBytes;
  if (receiver.inFlightBytes === 0) receiver.lastActiveAt = now;
  receiver.inFlightBytes += bytes;
  flow.inFlight.push({ bytes, sentAt: now });
  flow.sentAt = now;
  write.unsentBytes -= bytes;
  write.send(bytes);
  if (write.unsentBytes === 0) {
    flow.write = null;
    write.done();
  }
  return bytes;
}
