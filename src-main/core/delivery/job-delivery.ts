import { backoffMs } from '../../../shared/domain/backoff.ts';
import type {
  DeliveryEffect,
  DeliveryInput,
  DeliveryTimer,
  JobStatus,
  PlacementOutcome,
  ResultLocation,
} from './messages.ts';
import {
  backlogStates,
  blockedStates,
  pendingStates,
  ResultStates,
  type BlockedState,
  type ResultState,
} from './result-states.ts';

/** A job is held while more than this many bytes of its results wait in the submitter's home. */
export const backlogBytesMax = 1_024 ** 3;
/** The limit that applies instead if the home is short of space. */
export const shortBacklogBytesMax = 16 * 1_024 ** 2;
/** The home is short of space unless it has room for this many times the backlog. */
const headroomFactor = 4;
/** This many results of any size may wait without the job being held, as long as no placement has failed. */
export const burstResultsMax = 4;
/** Each result counts as at least this size, so that the limits in bytes also bound the number of results. */
const resultBytesMin = 16 * 1_024;
const placementsMax = 64;
const pollMs = 1_000;
const retryBackoff = { firstMs: 1_000, longestMs: 60_000 };

/**
 * The state machine that takes each result of one job from the end of its task into the results folder, and holds the
 * job (starts no more tasks) while results cannot be written. It does no I/O: `step` takes an input and returns
 * effects, which `services/files/results/delivery-loop.ts` carries out. `Reason` is an error for the user, which is
 * only passed on. See "Delivery" in docs/protocols/files.md.
 */
export class JobDelivery<Reason> {
  #results = new ResultStates();
  /**
   * `arrived` and `next` are two stacks that form a FIFO queue of the `queued` results. `retries` has the blocked
   * results that the current round of retries has not reached yet.
   */
  readonly #order = { arrived: new Array<string>(), next: new Array<string>(), retries: new Array<string>() };
  /**
   * For each result in `placing`: its previous state, and whether another `ended` input has come since the placement
   * began.
   */
  readonly #placements = new Map<string, { readonly from: ResultState | undefined; isStale: boolean }>();
  readonly #reasons = new Map<BlockedState, Reason>();
  /** The timers and requests that have not been answered. */
  readonly #outstanding = new Set<DeliveryTimer | 'home' | 'record'>();
  /** `owned`: delivery has held the job. `taken-over`: the user has held it since, so delivery must not release it. */
  #hold: 'none' | 'owned' | 'taken-over' = 'none';
  #retries = 0;
  #isHomeShort = false;
  #isClosed = false;
  #effects: DeliveryEffect[] = [];

  get results(): Pick<ResultStates, 'is' | 'count' | 'names' | 'pendingRanges'> {
    return this.#results;
  }

  /** The number of pending results. At least 1 until the job's record has been read, since it may name more. */
  get pending(): number {
    return this.#results.count(...pendingStates) || Number(this.#outstanding.has('record'));
  }

  get ownsHold(): boolean {
    return this.#hold === 'owned';
  }

  /** The latest error of this kind. It is cleared once no result is blocked by it or being retried after it. */
  reasonFor(state: BlockedState): Reason | undefined {
    return this.#reasons.get(state);
  }

  step(input: DeliveryInput<Reason>, job: JobStatus): readonly DeliveryEffect[] {
    if (this.#isClosed) return [];
    this.#effects = [];
    const bytesBefore = this.#results.bytes;
    this.#apply(input);
    this.#startPlacements();
    this.#watchBlocked();
    const { bytes } = this.#results;
    if (bytes > bytesBefore && this.#hasBacklogOver(shortBacklogBytesMax))
      this.#request('home', { type: 'check-home', bytes: headroomFactor * Math.min(bytes, backlogBytesMax) });
    this.#adjustHold(job);
    return this.#effects;
  }

  #apply(input: DeliveryInput<Reason>): void {
    const results = this.#results;
    switch (input.type) {
      case 'opening':
        this.#outstanding.add('record');
        return;
      case 'opened':
        this.#outstanding.delete('record');
        if (input.ownsHold) this.#hold = 'owned';
        return;
      case 'ended':
        return this.#ended(input.name);
      case 'located':
        return this.#located(input.name, input.location);
      case 'requested':
        if (results.is(input.name, 'deferred')) results.set(input.name, 'awaited');
        return;
      case 'lost':
        if (results.is(input.name, 'awaited')) results.set(input.name, 'lost');
        return;
      case 'reopened':
        if (!results.is(input.name, 'placing', 'placed')) results.set(input.name, undefined);
        return;
      case 'placement-ended':
        return this.#placementEnded(input.name, input.outcome);
      case 'folder-checked':
        this.#outstanding.delete('poll');
        if (input.hasRecovered) this.#retryBlocked();
        return;
      case 'home-checked':
        this.#outstanding.delete('home');
        this.#isHomeShort = input.isShort;
        return;
      case 'hold-changed':
        if (!input.ownsHold) this.#hold = 'none';
        if (input.ok) this.#outstanding.delete('hold');
        else this.#effects.push({ type: 'set-timer', timer: 'hold', afterMs: pollMs });
        return;
      case 'timer':
        return this.#timerFired(input.timer);
      case 'held-by-user':
        if (this.#hold === 'owned') this.#hold = 'taken-over';
        return;
      case 'job-deleted':
      case 'job-evicted':
        return this.#close(input.type === 'job-evicted');
      case 'job-changed':
        return;
    }
  }

  #ended(name: string): void {
    const placement = this.#placements.get(name);
    if (placement !== undefined) placement.isStale = true;
    if (this.#results.is(name, undefined, 'joining')) this.#results.set(name, 'locating');
    if (this.#isUnlocated(name)) this.#effects.push({ type: 'locate', name });
  }

  #isUnlocated(name: string): boolean {
    return this.#results.is(name, undefined, 'locating', 'deferred', 'awaited', 'lost');
  }

  #located(name: string, location: ResultLocation): void {
    if (!this.#isUnlocated(name)) return;
    if (location.at === 'home') this.#enqueue(name, location.bytes);
    else if (location.at === 'folder') this.#results.set(name, 'placed');
    else if (location.at === 'nowhere') this.#results.set(name, undefined);
    else if (!this.#results.is(name, 'awaited', 'lost'))
      this.#results.set(name, location.at === 'worker' ? 'awaited' : 'deferred');
  }

  #enqueue(name: string, bytes: number): void {
    this.#results.set(name, 'queued', Math.max(bytes, resultBytesMin));
    this.#order.arrived.push(name);
  }

  #startPlacements(): void {
    const order = this.#order;
    while (this.#placements.size < placementsMax) {
      if (order.next.length === 0) order.next = order.arrived.splice(0).reverse();
      const name = order.next.pop() ?? order.retries.pop();
      if (name === undefined) return;
      if (!this.#results.is(name, 'queued', ...blockedStates)) continue;
      this.#placements.set(name, { from: this.#results.get(name), isStale: false });
      this.#results.set(name, 'placing', this.#results.bytesOf(name));
      this.#effects.push({ type: 'place', name });
    }
  }

  #placementEnded(name: string, outcome: PlacementOutcome<Reason>): void {
    const isStale = this.#placements.get(name)?.isStale === true;
    this.#placements.delete(name);
    if ('reason' in outcome) {
      this.#results.set(name, outcome.type, Math.max(outcome.bytes, resultBytesMin));
      this.#reasons.set(outcome.type, outcome.reason);
    } else if (isStale && outcome.type !== 'placed') this.#enqueue(name, this.#results.bytesOf(name));
    else this.#results.set(name, outcome.type === 'obsolete' ? undefined : outcome.type);
  }

  /** Clears the errors that no longer block any result, and sets the timers for those that do. */
  #watchBlocked(): void {
    for (const state of this.#reasons.keys()) {
      if (this.#results.count(state) > 0) continue;
      const isBeingRetried = [...this.#placements.values()].some(({ from }) => from === state);
      if (!isBeingRetried) this.#reasons.delete(state);
    }
    if (this.#reasons.size === 0) this.#retries = 0;
    if (this.#results.count(...blockedStates) > 0)
      this.#request('retry', {
        type: 'set-timer',
        timer: 'retry',
        afterMs: backoffMs(retryBackoff, this.#retries + 1),
      });
    if (this.#results.count('no-folder', 'no-space') > 0)
      this.#request('poll', { type: 'set-timer', timer: 'poll', afterMs: pollMs });
  }

  #timerFired(timer: DeliveryTimer): void {
    // A poll stays outstanding until `folder-checked` answers it.
    if (timer === 'poll') this.#effects.push({ type: 'check-folder' });
    else this.#outstanding.delete(timer);
    if (timer !== 'retry') return;
    this.#retries += 1;
    this.#retryBlocked();
  }

  #retryBlocked(): void {
    if (this.#order.retries.length === 0) this.#order.retries = [...this.#results.names(...blockedStates)].reverse();
  }

  #hasBacklogOver(bytes: number): boolean {
    const isBacklog = this.#reasons.size > 0 || this.#results.count(...backlogStates) > burstResultsMax;
    return isBacklog && this.#results.bytes > bytes;
  }

  /** Holds the job while its results cannot be placed or pile up, and releases it afterwards. */
  #adjustHold({ isHeld, hasWaitingTasks, hasEnded }: JobStatus): void {
    if (this.#outstanding.has('hold')) return;
    if (this.#hold === 'taken-over') return this.#request('hold', { type: 'disown-hold' });
    const isFolderUnusable = this.#reasons.has('no-folder') || this.#reasons.has('no-space');
    if (isFolderUnusable || this.#hasBacklogOver(this.#isHomeShort ? shortBacklogBytesMax : backlogBytesMax)) {
      if (isHeld || !hasWaitingTasks) return;
      this.#hold = 'owned';
      return this.#request('hold', { type: 'hold' });
    }
    // After a restart, it is not known whether results are blocked until each has been tried.
    const isSettled = this.#results.count('locating', 'queued', 'placing') === 0 && !this.#outstanding.has('home');
    // The log refuses to release a job that has ended, so the release waits until its tasks are retried.
    if (this.#hold === 'owned' && isSettled && !hasEnded) this.#request('hold', { type: 'release' });
  }

  /** Emits the effect unless the same request is still unanswered. */
  #request(key: DeliveryTimer | 'home', effect: DeliveryEffect): void {
    if (!this.#outstanding.has(key)) this.#effects.push(effect);
    this.#outstanding.add(key);
  }

  #close(isEvicted: boolean): void {
    const results = this.pending + this.#results.count('deferred');
    if (isEvicted && results > 0) this.#effects.push({ type: 'report-dropped', results });
    this.#results = new ResultStates();
    this.#placements.clear();
    this.#outstanding.clear();
    this.#isClosed = true;
  }
}
