import { FailureError, fail, ok, unwrapResult, failureError, type Result } from '../../../shared/domain/failure.ts';
import { wallTime, type NodeId } from '../../../shared/domain/ids.ts';
import { phrase } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { NodeEvent, NodeInput } from '../../core/node/messages.ts';
import type { SetAsideEntries } from '../../core/paxos/epochs.ts';
import type { ReplicaPosition } from '../../core/paxos/journal-replay.ts';
import type { VoterConfig } from '../../core/paxos/voters.ts';
import type { LoggedRequest } from '../../core/state-machine/command.ts';
import type { RequestOf, ResponseOf } from '../../formats/request-type.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { confirmRecovery, objectToRecovery, signRecovery, type SignedOrder } from '../../swarm/recovery-order.ts';
import { confirmingAdmins, type AdminSets } from '../../swarm/recovery-approval.ts';
import type { Signer } from '../../swarm/signature.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { LostVotes } from './lost-votes.ts';
import { RecoveryAcceptor, awaitingConfirmation } from './recovery-acceptor.ts';
import type { KnownOrder, RecoveryOrderStore } from './recovery-order-store.ts';
import { checkAbandonedNames, planRecovery, type RecoveryPlan } from './recovery-plan.ts';
import type { Replica } from '../replica/replica.ts';
import { mayPromise, encodeSurvivorStatus, chooseRecoveryVoters, type Survivor, type VoteCount } from './survivors.ts';

/** How long the machine that opens the epoch may take to catch up and start it. */
const openTimeoutMs = 20_000;
const pollMs = 100;
/** How often pending orders are sent to all reachable machines, so that a machine that comes back learns of them. */
const gossipMs = 60_000;

/** The requests about an order, each with the text that follows a machine's name when it refuses. */
const refusals = {
  consider: msg('recovery.doesNotAgree'),
  promise: msg('recovery.doesNotPromise'),
  open: msg('recovery.doesNotOpen'),
} as const;
type OrderStep = keyof typeof refusals;

/**
 * An order that is not carried out yet, and how long the slowest machine still waits (null if only a second admin can
 * end the wait).
 */
export interface PendingOrder extends SignedOrder {
  readonly waitMs: number | null;
}

export interface QuorumRecoveryOptions {
  readonly signer: Signer;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly orders: RecoveryOrderStore;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly connected: () => readonly NodeId[];
  readonly advance: () => ReplicaPosition;
  readonly setAside: () => readonly SetAsideEntries<LoggedRequest>[];
  readonly input: (input: NodeInput) => void;
  /** Called when `votes` may have changed. */
  readonly changed: () => void;
}

type OrderVerdict = ResponseOf<typeof requests.recoveryOrder>;

/** Encodes a machine's verdict on an order: how much longer it waits, or why it refuses. */
const encodeOrderVerdict = (verdict: Result<number | null>): OrderVerdict =>
  verdict.ok ? { waitMs: verdict.value } : { message: verdict.failure.message, hint: verdict.failure.hint };

function decodeOrderVerdict({ promised, waitMs, message, hint }: OrderVerdict): Result<number | null> {
  if (waitMs !== undefined) return ok(waitMs);
  // Versions without second signatures send only `promised`.
  return promised === true
    ? ok(0)
    : fail('precondition-failed', message ?? msg('recovery.noReason'), hint ?? msg('recovery.runAgain'));
}

/**
 * Forces a new quorum when a majority of the voters is gone for good (docs/protocols/recovery.md). Admins start it;
 * machines only verify the signatures, promise, and report.
 */
export class QuorumRecovery {
  readonly #options: QuorumRecoveryOptions;
  readonly #self: NodeId;
  readonly #acceptor: RecoveryAcceptor;
  readonly #lostVotes: LostVotes;
  #stopGossip: () => void = () => undefined;

  constructor(options: QuorumRecoveryOptions) {
    this.#options = options;
    this.#self = options.signer.id;
    this.#acceptor = new RecoveryAcceptor({ ...options, self: this.#self });
    this.#lostVotes = new LostVotes({ ...options, self: this.#self });
  }

  start(): void {
    const { rpc, advance, orders } = this.#options;
    rpc.serve(requests.recoveryStatus, () =>
      encodeSurvivorStatus(
        advance(),
        orders.list().map((known) => known.record),
      ),
    );
    rpc.serve(requests.recoveryOrder, (request, { peer }) => this.#answer(request, peer));
    this.#scheduleGossip();
    this.#lostVotes.recount();
  }

  async stop(): Promise<void> {
    this.#stopGossip();
    this.#lostVotes.stop();
    await this.#options.orders.stop();
  }

  /** An entry or lease extension that arrives while there is a coordinator shows a majority, which ends any pending orders. */
  onEvent(event: NodeEvent): void {
    const { orders, replica } = this.#options;
    if (event.type === 'coordinator-changed') this.#lostVotes.recount();
    const isDecision = event.type === 'applied' || event.type === 'leases-extended';
    if (isDecision && orders.awaitsDecision && replica.status().coordinator !== null) orders.decided();
  }

  /** Called when a machine has connected or disconnected. */
  onPeersChanged(): void {
    this.#lostVotes.recount();
  }

  /**
   * The orders that wait for a second admin, for their delay, or for somebody to carry them out; earliest first. Orders
   * withdrawn by their own admin are left out.
   */
  pending(): readonly PendingOrder[] {
    const { orders } = this.#options;
    return orders
      .list()
      .filter(({ order, record }) => !record.objections.some(({ by }) => by === order.admin))
      .map((known) => ({ ...known, waitMs: longestWait([ok(orders.waitOf(known)), ok(known.othersWaitMs)]) }));
  }

  /** The voters that cannot vote, as far as that is known; empty while there is a coordinator. */
  get votes(): VoteCount {
    return this.#lostVotes.count;
  }

  get admins(): AdminSets {
    return this.#options.orders.admins;
  }

  /** Asks every reachable machine for its consensus progress and the orders that it knows. */
  async plan(): Promise<RecoveryPlan> {
    const { rpc, advance } = this.#options;
    const answers = await rpc.askAll(requests.recoveryStatus, this.#others(), { ask: 'status' });
    for (const { orders } of answers.values()) for (const order of orders) this.#acceptor.receive(order);
    const own = [this.#self, encodeSurvivorStatus(advance(), [])] as const;
    const survivors = [own, ...answers].map(([node, status]) => ({ node, ...status }));
    return planRecovery(survivors, { ...this.#options, self: this.#self });
  }

  /**
   * Signs that the swarm continues without the named machines, which must be exactly the unreachable voters: as a new
   * order, or as the second signature on another admin's identical order. Returns the new configuration, or null while
   * the order waits. Throws a FailureError that says what prevents it; nothing is lost until the epoch opens.
   */
  async recover(names: readonly string[]): Promise<{ order: PendingOrder; config: VoterConfig | null }> {
    const plan = await this.plan();
    if (plan.obstacle !== null) throw new FailureError(plan.obstacle);
    const known = this.#sign(plan, checkAbandonedNames(this.#options.membership, names, plan));
    const waitMs = unwrapResult(await this.#consult(plan.survivors, known));
    const order = { ...known, waitMs };
    if (waitMs !== 0) return { order, config: null };
    const { opener, epoch } = known.order;
    unwrapResult(
      opener === this.#self ? await this.#open(plan.survivors, known) : await this.#request('open', opener, known),
    );
    return { order, config: await this.#waitForEpoch(epoch) };
  }

  /** Every machine picks the earliest matching order, so that two admins who start at once do not wait for each other. */
  #sign({ survivors, epoch }: RecoveryPlan, abandoned: readonly NodeId[]): KnownOrder {
    const { signer, membership, clock, orders } = this.#options;
    const given = orders.list();
    const fitting = given.find(
      ({ order, record }) =>
        record.objections.length === 0 &&
        isSame(order.abandoned, abandoned) &&
        survivors.some(({ node }) => node === order.opener) &&
        survivors.every((survivor) => mayPromise(survivor, order)),
    );
    if (fitting !== undefined) {
      const { order, record } = fitting;
      const signed = order.admin === this.#self || record.confirmations.some(({ by }) => by === this.#self);
      return signed ? fitting : unwrapResult(this.#acceptor.receive(confirmRecovery(signer, record)));
    }
    const before = given.find(({ order }) => order.admin === this.#self)?.order.issuedAt ?? 0;
    const issuedAt = wallTime(Math.max(clock.wall(), before + 1));
    const order = { swarm: membership.swarm, epoch, opener: this.#self, abandoned, issuedAt };
    return unwrapResult(this.#acceptor.receive(signRecovery(signer, order)));
  }

  /**
   * Sends an order to all survivors and returns how long the slowest still waits. Done before any promise, since a
   * promise cannot be withdrawn. Fails if waiting would not help.
   */
  async #consult(survivors: readonly Survivor[], known: SignedOrder): Promise<Result<number | null>> {
    const verdicts = await Promise.all(survivors.map(({ node }) => this.#request('consider', node, known)));
    const refusal = verdicts.find((verdict) => !verdict.ok);
    if (refusal !== undefined) return refusal;
    const waitMs = longestWait(verdicts);
    this.#options.orders.setOthersWait(known.order.admin, waitMs);
    return ok(waitMs);
  }

  /**
   * Every reachable machine promises first, since one left out could still help the old quorum. This machine promises
   * before the others, so that it is ready to receive their reports.
   */
  async #open(survivors: readonly Survivor[], known: SignedOrder): Promise<Result<null>> {
    const from = survivors.map(({ node }) => node);
    for (const node of [this.#self, ...from.filter((other) => other !== this.#self)]) {
      const promised = await this.#request('promise', node, known);
      if (!promised.ok) return promised;
    }
    const { epoch } = known.order;
    this.#options.input({ type: 'open-epoch', epoch, voters: chooseRecoveryVoters(survivors, this.#self), from });
    return ok(null);
  }

  /** Handles the request of another admin, who has confirmed this machine's order, to carry it out. */
  async #openFor(admin: NodeId, value: unknown): Promise<Result<null>> {
    const taken = this.#acceptor.receive(value);
    if (!taken.ok) return taken;
    const { order } = taken.value;
    if (
      order.opener !== this.#self ||
      order.admin !== this.#self ||
      !confirmingAdmins(taken.value, this.admins).has(admin)
    )
      return fail('not-authorised', msg('recovery.orderNotConfirmed'));
    const plan = await this.plan();
    if (plan.obstacle !== null) return { ok: false, failure: plan.obstacle };
    if (!isSame(plan.abandon, order.abandoned))
      return fail('precondition-failed', msg('recovery.otherVotersUnreachable'));
    const waitMs = await this.#consult(plan.survivors, taken.value);
    if (!waitMs.ok) return waitMs;
    return waitMs.value === 0 ? this.#open(plan.survivors, taken.value) : awaitingConfirmation(waitMs.value);
  }

  async #waitForEpoch(epoch: number): Promise<VoterConfig> {
    const { clock, replica } = this.#options;
    const deadline = clock.now() + openTimeoutMs;
    while (clock.now() < deadline) {
      const { config, coordinator } = replica.status();
      if (config !== null && config.epoch >= epoch && coordinator !== null) return config;
      await new Promise<void>((resolve) => clock.setTimer(pollMs, resolve));
    }
    throw failureError(
      'timed-out',
      msg('recovery.epochTimedOut', { epoch, seconds: openTimeoutMs / 1_000 }),
      msg('recovery.runAgain'),
    );
  }

  /**
   * Objects to every pending order, which also withdraws this machine's own. Returns how many there were. Throws
   * `not-authorised` if this machine is not an admin.
   */
  async object(): Promise<number> {
    const { signer, membership, orders } = this.#options;
    if (membership.member(this.#self)?.role !== 'admin')
      throw failureError('not-authorised', msg('recovery.onlyAdminObjects'), msg('recovery.runOnAdmin'));
    const given = orders.list().filter(({ record }) => !record.objections.some(({ by }) => by === this.#self));
    for (const { record } of given) unwrapResult(this.#acceptor.receive(objectToRecovery(signer, record)));
    await this.#gossip();
    return given.length;
  }

  /** The requests that this machine had when its epoch ended, and that the swarm does not have. */
  review(): readonly { readonly epoch: number; readonly request: LoggedRequest }[] {
    const { setAside, replica } = this.#options;
    const { clients } = replica.state();
    return setAside().flatMap(({ epoch, entries }) =>
      entries.flatMap((entry) => {
        if (entry.type !== 'payload') return [];
        const { client, sequence } = entry.payload.request;
        return clients.hasApplied(client, sequence) ? [] : [{ epoch, request: entry.payload }];
      }),
    );
  }

  /** Ends the review, so that the requests set aside can be discarded. */
  reviewed(): void {
    this.#options.input({ type: 'reviewed' });
  }

  #others(): readonly NodeId[] {
    return this.#options.connected().filter((node) => this.#options.membership.isMember(node));
  }

  #scheduleGossip(): void {
    this.#stopGossip = this.#options.clock.setTimer(gossipMs, () => {
      void this.#gossip().then(() => this.#scheduleGossip());
    });
  }

  /** Sends the known orders to the other machines, and saves how long each has been known. */
  async #gossip(): Promise<void> {
    const { orders } = this.#options;
    const known = orders.list();
    if (known.length === 0) return;
    await orders.save();
    for (const order of known) {
      const verdicts = await Promise.all(this.#others().map((node) => this.#request('consider', node, order)));
      orders.setOthersWait(order.order.admin, longestWait(verdicts));
    }
  }

  /**
   * Sends a request about an order to a machine, possibly this one. Returns how much longer it waits, or why it
   * refuses.
   */
  async #request(ask: OrderStep, node: NodeId, { record }: SignedOrder): Promise<Result<number | null>> {
    const request = { ask, record };
    const verdict = decodeOrderVerdict(
      await (
        node === this.#self ? this.#answer(request, node) : this.#options.rpc.ask(requests.recoveryOrder, node, request)
      ).catch((error: unknown) => ({ message: error instanceof Error ? error.message : String(error) })),
    );
    if (verdict.ok) return verdict;
    const { message, hint } = verdict.failure;
    const { name } = nodeRef(this.#options.membership, node);
    return fail('precondition-failed', phrase`${name} ${refusals[ask]}: ${message}`, hint);
  }

  async #answer({ ask, record }: RequestOf<typeof requests.recoveryOrder>, from: NodeId): Promise<OrderVerdict> {
    if (ask === 'consider') return encodeOrderVerdict(await this.#acceptor.consider(record));
    if (ask === 'open') return encodeOrderVerdict(await this.#openFor(from, record));
    const promised = await this.#acceptor.promise(record);
    return { ...encodeOrderVerdict(promised), promised: promised.ok };
  }
}

/** The longest of the waits. Null (no delay is enough) is the longest of all, and refusals are ignored. */
function longestWait(verdicts: readonly Result<number | null>[]): number | null {
  const waits = verdicts.flatMap((verdict) => (verdict.ok ? [verdict.value] : []));
  return waits.reduce((one, other) => (one === null || other === null ? null : Math.max(one, other)), 0);
}

const isSame = (one: readonly NodeId[], other: readonly NodeId[]): boolean =>
  one.length === other.length && one.every((node) => other.includes(node));
