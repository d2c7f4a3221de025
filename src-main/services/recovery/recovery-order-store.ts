import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { compareText, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { isMajorityRemoved } from '../../core/membership/removal-rule.ts';
import { records } from '../../formats/records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord, type ValueOfRecord } from '../../store/record.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { mergeRecovery, parseRecovery, type SignedOrder } from '../../swarm/recovery-order.ts';
import { remainingRecoveryWaitMs, type AdminSets } from '../../swarm/recovery-approval.ts';

type Stored = ValueOfRecord<typeof records.recoveryOrders>;

/** Each admin has at most one order, and a small swarm will not have more admins than this recovering at once. */
const ordersMax = 8;
/**
 * The most that one clock reading may add to an order's age. A machine that is off all day still makes progress, but a
 * clock jump alone does not end the delay.
 */
const gapMsMax = 20 * 3_600_000;

export interface KnownOrder extends SignedOrder {
  /** How long this machine has known the order. */
  readonly knownMs: number;
  /** How much longer the slowest other machine waits, as last reported; null if only a second admin can end the wait. */
  readonly othersWaitMs: number | null;
}

export interface RecoveryOrderStoreOptions {
  readonly home: string;
  readonly membership: MembershipSet;
  /** The voters, according to this machine's log. */
  readonly voters: () => readonly NodeId[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when an order is new here, or has more signatures than `before`. */
  readonly onOrderChanged: (order: SignedOrder, before: SignedOrder | null) => void;
}

/**
 * Stores on disk the recovery orders that wait for a second admin or for their delay. Each machine counts for itself
 * how long it has known an order, and remembers who was an admin when the swarm last decided anything.
 */
export class RecoveryOrderStore {
  readonly #options: RecoveryOrderStoreOptions;
  readonly #file: StoredRecord<Stored>;
  readonly #unsubscribe: () => void;
  readonly #orders = new Map<NodeId, KnownOrder>();
  #settled: ReadonlySet<NodeId> | null = null;
  /** The time up to which the orders' ages are counted. It uses the wall clock, since no other survives a restart. */
  #countedTo: WallTime;
  /** Whether the membership has changed since the admins were last recorded. */
  #stale = true;

  private constructor(options: RecoveryOrderStoreOptions) {
    const { home, clock, logger, membership } = options;
    this.#options = options;
    this.#countedTo = clock.wall();
    this.#file = new StoredRecord(records.recoveryOrders, home, { logger });
    this.#unsubscribe = membership.onChange(() => (this.#stale = true));
  }

  /** Loads the orders from disk. A damaged file is ignored, so every order's delay starts again. */
  static async open(options: RecoveryOrderStoreOptions): Promise<RecoveryOrderStore> {
    const orders = new RecoveryOrderStore(options);
    const stored = await orders.#file.read();
    if (stored !== null) orders.#restore(stored);
    return orders;
  }

  get admins(): AdminSets {
    const { membership, voters } = this.#options;
    const now = new Set(membership.members().flatMap(({ id, role }) => (role === 'admin' ? [id] : [])));
    const settled = this.#settled ?? now;
    const remains = (id: NodeId): boolean => membership.formerMember(id) === undefined;
    // Removed voters cannot go on as a second swarm, and removed admins cannot object, so waiting would protect nobody.
    return { now, settled: isMajorityRemoved(voters(), remains) ? new Set([...settled].filter(remains)) : settled };
  }

  /** The orders, earliest first by the issue times that their admins signed. */
  list(): readonly KnownOrder[] {
    this.#accrueTime();
    return [...this.#orders.values()]
      .filter(({ order }) => this.#isAdmin(order.admin))
      .sort(
        (left, right) => left.order.issuedAt - right.order.issuedAt || compareText(left.order.admin, right.order.admin),
      );
  }

  /**
   * How much longer this machine must wait before it may promise the order; null if only a second admin can end the
   * wait.
   */
  waitOf(known: KnownOrder): number | null {
    return remainingRecoveryWaitMs(known, this.admins, known.knownMs);
  }

  /**
   * Stores an order, or new signatures on one. Only each admin's latest order is retained. Fails as `parseRecovery`
   * does, and with `not-authorised`, `precondition-failed` (there is a later order) or `limit-reached`.
   */
  add(value: unknown): Result<KnownOrder> {
    const { membership } = this.#options;
    const parsed = parseRecovery(membership.swarm, value);
    if (!parsed.ok) return parsed;
    const { order, record } = parsed.value;
    if (!this.#isAdmin(order.admin)) return fail('not-authorised', msg('recovery.signerIsNoAdmin'));
    this.#accrueTime();
    const last = this.#orders.get(order.admin);
    const held = last?.record.text === record.text ? last : null;
    if (last !== undefined && held === null && last.order.issuedAt >= order.issuedAt)
      return fail('precondition-failed', msg('recovery.orderSuperseded'), msg('recovery.runAgain'));
    if (last === undefined && this.#orders.size >= ordersMax)
      return fail('limit-reached', msg('recovery.tooManyOrders', { max: ordersMax }), msg('recovery.confirmAnOrder'));
    const merged = mergeRecovery(held?.record ?? record, record, (id) => this.#isAdmin(id));
    if (held !== null && JSON.stringify(merged) === JSON.stringify(held.record)) return ok(held);
    const known = { order, record: merged, knownMs: held?.knownMs ?? 0, othersWaitMs: 0 };
    this.#orders.set(order.admin, known);
    this.#options.onOrderChanged(known, held);
    return ok(known);
  }

  /** Records how much longer the slowest other machine reports that it waits. */
  setOthersWait(admin: NodeId, othersWaitMs: number | null): void {
    const known = this.#orders.get(admin);
    if (known !== undefined) this.#orders.set(admin, { ...known, othersWaitMs });
  }

  /** Whether the swarm's next decision would clear orders or update the recorded admins. */
  get awaitsDecision(): boolean {
    return this.#stale || this.#orders.size > 0;
  }

  /** Called when the swarm has decided something. It has a majority, so all pending orders are dropped. */
  decided(): void {
    this.#stale = false;
    this.#orders.clear();
    this.#settled = this.admins.now;
    void this.#write();
  }

  /** Resolves when the current state is on disk, or the write has failed. */
  save(): Promise<void> {
    this.#accrueTime();
    return this.#write();
  }

  async stop(): Promise<void> {
    this.#unsubscribe();
    await this.#file.settled();
  }

  #isAdmin(id: NodeId): boolean {
    return this.#options.membership.member(id)?.role === 'admin';
  }

  #accrueTime(): void {
    const now = this.#options.clock.wall();
    const passedMs = Math.min(Math.max(0, now - this.#countedTo), gapMsMax);
    this.#countedTo = now;
    for (const [admin, known] of this.#orders) this.#orders.set(admin, { ...known, knownMs: known.knownMs + passedMs });
  }

  #write(): Promise<void> {
    const orders = [...this.#orders.values()].map(({ record, knownMs }) => ({ record, knownMs }));
    return this.#file.write({
      version: 1,
      countedTo: this.#countedTo,
      admins: this.#settled && [...this.#settled],
      orders,
    });
  }

  #restore({ countedTo = this.#countedTo, admins, orders }: Stored): void {
    this.#countedTo = countedTo;
    this.#settled = admins && new Set(admins);
    for (const { record, knownMs } of orders) {
      const parsed = parseRecovery(this.#options.membership.swarm, record);
      if (parsed.ok) this.#orders.set(parsed.value.order.admin, { ...parsed.value, knownMs, othersWaitMs: 0 });
    }
  }
}
