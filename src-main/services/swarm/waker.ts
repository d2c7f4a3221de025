import { FailureError, failureError } from '../../../shared/domain/failure.ts';
import { sessionId, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';
import type { Absence, Role } from '../../../shared/domain/member.ts';
import type { WakeOnLanInfo } from '../../../shared/domain/wake-on-lan.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { Worker } from '../../core/tasks/placement.ts';
import { decodeMessage } from '../../formats/request-type.ts';
import { requests, messages } from '../../formats/requests.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import type { WakeOnLan } from '../../ports/wake-on-lan.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { WeeklyHours } from '../../formats/weekly-hours.ts';

const wokenTopic = 'skein/woken/1';
/** How many machines are asked to send a wake signal: only a few of them, or none, are in the sleeper's network. */
const relaysMax = 32;
/** Minimum interval between this machine's wake signals to another, whoever requests them. */
const signalIntervalMs = 5_000;
/**
 * Backoff after each automatic wake-up. A machine that still sleeps after the last is left alone until it has been
 * online again.
 */
const wakeBackoffMs = [60_000, 5 * 60_000, 30 * 60_000];
/** The backoff resets only after this long; otherwise a machine that soon goes back to sleep would be woken endlessly. */
const backoffResetMs = 3_600_000;

export interface WakerOptions {
  readonly self: NodeId;
  readonly rpc: PeerRpc;
  readonly broadcast: Broadcast;
  readonly clock: Clock;
  readonly signal: WakeOnLan;
  readonly connected: () => readonly NodeId[];
  readonly members: () => readonly { readonly id: NodeId; readonly name: string; readonly role: Role }[];
  /** Returns a machine's last advertised attributes, including how it may be woken. */
  readonly attributesOf: (node: NodeId) => MachineAttributes | null;
  /** Returns why a machine is offline, if it announced that. */
  readonly absenceOf: (node: NodeId) => Absence | null;
  /** Returns when a machine was last connected; null if not since this process started. */
  readonly lastSeen: (node: NodeId) => number | null;
  readonly changed: () => void;
}

interface WakeHistory {
  readonly at: WallTime;
  readonly times: number;
}

/**
 * Wakes sleeping machines by Wake-on-LAN, if their owners allow it. The signal is sent by the members in the sleeper's
 * network.
 */
export class Waker {
  readonly #options: WakerOptions;
  readonly #history = new Map<NodeId, WakeHistory>();
  /** When this machine itself last sent each machine a wake signal. */
  readonly #signalledAt = new Map<NodeId, Instant>();

  constructor(options: WakerOptions) {
    this.#options = options;
    options.rpc.serve(requests.wake, async ({ node }) => ({ called: await this.#sendSignal(node) }));
    options.broadcast.subscribe(wokenTopic, (from, bytes) => this.#receive(from, bytes));
  }

  /** Returns when an offline machine was last woken, and how often; null if it has been online since or was never woken. */
  lastOf(node: NodeId): { readonly agoMs: number; readonly times: number } | null {
    const called = this.#history.get(node);
    if (called === undefined || !this.#isAway(node) || this.#wasOnlineSince(node, called)) return null;
    return { agoMs: this.#options.clock.wall() - called.at, times: called.times };
  }

  /** Returns how an offline machine may be woken; null if its owner does not allow that, or it is online. */
  wakeableOf(node: NodeId): WakeOnLanInfo | null {
    return this.#isAway(node) ? (this.#options.attributesOf(node)?.wake ?? null) : null;
  }

  /**
   * Returns the sleeping machines that may be woken, as the workers they would be. Machines that were switched off
   * deliberately are excluded.
   */
  sleepers(): readonly Worker[] {
    const { members, attributesOf, absenceOf, clock } = this.#options;
    return members().flatMap(({ id, name }) => {
      const wakeable = this.wakeableOf(id);
      if (wakeable === null || absenceOf(id) === 'off' || !isWithinSharingHours(wakeable, clock.wall())) return [];
      const { slots, members: listed, limits } = wakeable;
      const accepts =
        listed.length === 0 ? ({ from: 'everyone' } as const) : ({ from: 'listed', members: listed } as const);
      return { session: sessionId(''), node: id, name, slots, accepts, limits, facts: attributesOf(id) };
    });
  }

  /** Whether the backoff allows waking this machine for waiting work now. */
  mayAutoWake(node: NodeId): boolean {
    const called = this.#history.get(node);
    if (called === undefined) return true;
    const agoMs = this.#options.clock.wall() - called.at;
    if (agoMs >= backoffResetMs && this.#wasOnlineSince(node, called)) return this.#history.delete(node);
    return agoMs >= (wakeBackoffMs[called.times - 1] ?? Number.POSITIVE_INFINITY);
  }

  /**
   * Has all members in a machine's network send it a wake signal, and returns those that did. Throws a FailureError if
   * none can.
   */
  async wake(node: NodeId): Promise<readonly NodeId[]> {
    const { self, connected, rpc, broadcast, members } = this.#options;
    const name = members().find(({ id }) => id === node)?.name ?? node;
    const forbidden = requests.wake.who(this.#roleOf(self));
    if (forbidden !== null) throw new FailureError(forbidden);
    if (!this.#isAway(node)) throw failureError('precondition-failed', msg('swarm.alreadyAwake', { name }));
    if (this.wakeableOf(node) === null)
      throw failureError('not-authorised', msg('swarm.wakingNotAllowed', { name }), msg('swarm.allowWaking'));
    const [called, answers] = await Promise.all([
      this.#sendSignal(node),
      rpc.askAll(requests.wake, connected().slice(0, relaysMax), { node }),
    ]);
    const callers = [[self, { called }] as const, ...answers].flatMap(([caller, answer]) =>
      answer.called ? caller : [],
    );
    if (callers.length === 0)
      throw failureError('peer-unreachable', msg('swarm.noWaker', { name }), msg('swarm.wakerNeedsSameNetwork'));
    this.#recordWake(node);
    broadcast.publish(wokenTopic, Buffer.from(JSON.stringify({ node })));
    return callers;
  }

  #isAway(node: NodeId): boolean {
    return node !== this.#options.self && !this.#options.connected().includes(node);
  }

  async #sendSignal(node: NodeId): Promise<boolean> {
    const { signal, clock } = this.#options;
    const wakeable = this.wakeableOf(node);
    if (wakeable === null) return false;
    if (clock.now() - (this.#signalledAt.get(node) ?? Number.NEGATIVE_INFINITY) < signalIntervalMs) return true;
    const called = await Promise.all(wakeable.cards.map((card) => signal.call(card)));
    if (called.includes(true)) this.#signalledAt.set(node, clock.now());
    return called.includes(true);
  }

  #receive(from: NodeId, bytes: Uint8Array): void {
    if (from === this.#options.self) return;
    const woken = decodeMessage(messages.woken, bytes)?.node;
    const member = this.#options.members().find(({ id }) => id === woken);
    if (member !== undefined && requests.wake.who(this.#roleOf(from)) === null) this.#recordWake(member.id);
  }

  #recordWake(node: NodeId): void {
    const times = (this.#history.get(node)?.times ?? 0) + 1;
    this.#history.set(node, { at: this.#options.clock.wall(), times });
    this.#options.changed();
  }

  #wasOnlineSince(node: NodeId, { at }: WakeHistory): boolean {
    return (this.#options.lastSeen(node) ?? 0) > at;
  }

  /** Non-members are treated as observers. */
  #roleOf(node: NodeId): Role {
    return this.#options.members().find(({ id }) => id === node)?.role ?? 'observer';
  }
}

function isWithinSharingHours({ hours }: WakeOnLanInfo, at: WallTime): boolean {
  const week = WeeklyHours.parse(hours);
  return week.ok && week.value.includes(at);
}
