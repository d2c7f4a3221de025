/** One job's results on their way to a folder that fills up, vanishes and returns, on a submitter that crashes. */
import assert from 'node:assert/strict';
import { attemptName } from '../../src-main/core/delivery/attempt-map.ts';
import {
  backlogBytesMax,
  burstResultsMax,
  JobDelivery,
  shortBacklogBytesMax,
} from '../../src-main/core/delivery/job-delivery.ts';
import type {
  DeliveryEffect,
  DeliveryInput,
  PlacementOutcome,
  ResultLocation,
} from '../../src-main/core/delivery/messages.ts';
import { seededRandom, type Random } from '../../src-main/core/machine/random.ts';
import { chance, pick } from './random-streams.ts';

const tickMs = 100;
const faultTicks = 3_000;
const lastTick = 30_000;
/** Long enough for a hold to take effect although its first proposal fails. No task is shorter. */
const reactionTicks = 25;
/** The first tasks are the pieces of one file. */
const pieces = 3;

const folderStates = ['fine', 'slow', 'bad-subfolder', 'no-folder', 'no-space', 'unwritable'] as const;
type FolderState = (typeof folderStates)[number];

interface Result {
  readonly index: number;
  readonly name: string;
  readonly bytes: number;
  at: 'home' | 'worker' | 'worker-until-fetched';
  /** Results that a worker has kept are limited by the downloader's reservations, not by the hold. */
  readonly isLate: boolean;
  isLost?: boolean;
  isWritten?: boolean;
  isRecorded?: boolean;
}

class World {
  readonly #random: Random;
  readonly #slots: number;
  readonly #isHomeShort: boolean;
  readonly #limit: number;
  readonly #resultBytesMax: number;
  readonly #due = new Map<number, (() => void)[]>();
  #now = 0;
  // The log and the disks survive a crash.
  readonly #waiting: number[];
  readonly #results = new Map<string, Result>();
  #attempts = 0;
  #running = 0;
  #heldBy: 'Skein' | 'user' | null = null;
  #ownsHold = false;
  #isJoined = false;
  #folder: FolderState = 'fine';
  #didProposalFail = false;
  #reportedDropped = 0;
  // The process does not.
  #machine = new JobDelivery<string>();
  readonly #writing = new Set<string>();
  #unusableSince = Infinity;
  #holdChanges = 0;

  constructor(seed: number) {
    const random = (this.#random = seededRandom(seed));
    this.#slots = 1 + random.below(4);
    this.#isHomeShort = chance(random, 0.5);
    this.#limit = this.#isHomeShort ? shortBacklogBytesMax : backlogBytesMax;
    this.#resultBytesMax = this.#limit * pick(random, [1 / 1_024, 1 / 4, 2]);
    this.#waiting = Array.from({ length: pick(random, [pieces, 20, 150]) }, (_, index) => index);
  }

  get #hasEnded(): boolean {
    return this.#waiting.length + this.#running === 0;
  }

  get #unwritten(): Result[] {
    return [...this.#results.values()].filter(({ isWritten }) => isWritten !== true);
  }

  run(): void {
    for (let tick = 0; tick < faultTicks; tick += 2 * reactionTicks + this.#random.below(400))
      this.#after(tick, () => this.#fault());
    const lasting = pick(this.#random, [
      'fine',
      this.#resultBytesMax * 100 < this.#limit ? 'bad-subfolder' : 'fine',
    ] as const);
    this.#after(faultTicks, () => this.#setFolder(lasting));
    for (; this.#now < lastTick && this.#due.size > 0; this.#now++) {
      const actions = this.#due.get(this.#now);
      if (actions === undefined) continue;
      for (const action of actions) action();
      this.#due.delete(this.#now);
      this.#startTasks();
      this.#check();
    }
    assert(this.#hasEnded, 'the job goes on once its folder works');
    const { results } = this.#machine;
    for (const result of this.#unwritten) {
      const isReported =
        result.at === 'home'
          ? this.#errorOf(result) !== null && this.#machine.reasonFor('unwritable') !== undefined
          : results.is(result.name, result.isLost === true ? 'lost' : 'deferred');
      assert(isReported, `D1: ${result.name} is neither placed nor reported`);
    }
    this.#step({ type: 'job-evicted' });
    assert(this.#reportedDropped >= this.#unwritten.length, 'D1: results are dropped silently');
  }

  #check(): void {
    const unwritten = this.#unwritten;
    if (this.#hasEnded && this.#machine.pending === 0)
      assert(
        unwritten.every(({ at }) => at === 'worker-until-fetched'),
        'D2: wait succeeds before placement',
      );
    const bytes = unwritten.reduce((sum, result) => sum + (result.isLate ? 0 : result.bytes), 0);
    const slack = (burstResultsMax + 2 * this.#slots + 1) * this.#resultBytesMax;
    assert(bytes <= this.#limit + slack, `D3: ${bytes} bytes are undelivered`);
  }

  #after(ticks: number, action: () => void): void {
    const actions = this.#due.get(this.#now + ticks) ?? [];
    actions.push(action);
    this.#due.set(this.#now + ticks, actions);
  }

  /** Like `after`, unless the process crashes first. */
  #later(action: () => void, ticks = 1 + this.#random.below(2)): void {
    const machine = this.#machine;
    this.#after(ticks, () => machine === this.#machine && action());
  }

  #startTasks(): void {
    while (this.#heldBy === null && this.#running < this.#slots) {
      const index = this.#waiting.shift();
      if (index === undefined) return;
      assert(
        this.#now - this.#unusableSince < reactionTicks,
        'D3: a task starts although the folder is full or missing',
      );
      this.#running++;
      this.#after(reactionTicks + this.#random.below(20), () => this.#finish(index));
    }
  }

  #finish(index: number): void {
    const random = this.#random;
    const isLate = index >= pieces && chance(random, 0.05);
    const result: Result = {
      index,
      isLate,
      name: attemptName(index, ++this.#attempts),
      bytes: index < pieces ? 0 : Math.floor(random.next() * this.#resultBytesMax),
      at: isLate ? pick(random, ['worker', 'worker-until-fetched'] as const) : 'home',
    };
    this.#running--;
    this.#results.set(result.name, result);
    this.#announce(result);
    if (chance(random, 0.3)) this.#later(() => this.#announce(result), random.below(10));
    if (result.at === 'worker') this.#send(result);
  }

  #announce({ name, isLost }: Result): void {
    this.#step({ type: 'ended', name });
    if (isLost === true) this.#later(() => this.#step({ type: 'lost', name }), 5);
  }

  #send(result: Result): void {
    this.#after(this.#random.below(300), () => {
      const fate = pick(this.#random, ['arrives', 'arrives', 'lost', 'rerun']);
      if (fate === 'arrives') result.at = 'home';
      result.isLost = fate === 'lost';
      if (fate !== 'rerun') return this.#announce(result);
      this.#results.delete(result.name);
      this.#waiting.push(result.index);
      this.#unusableSince = Math.max(this.#unusableSince, this.#now);
      this.#step({ type: 'reopened', name: result.name });
    });
  }

  #fault(): void {
    const fault = pick(this.#random, ['folder', 'folder', 'crash', 'fetch', 'hold']);
    if (fault === 'folder') this.#setFolder(pick(this.#random, folderStates));
    if (fault === 'crash') this.#restart();
    if (fault === 'hold' && this.#holdChanges === 0) this.#holdAsUser();
    if (fault !== 'fetch') return;
    for (const result of this.#unwritten.filter(
      ({ name, at }) => at !== 'home' && this.#machine.results.is(name, 'deferred'),
    )) {
      result.at = 'worker';
      this.#step({ type: 'requested', name: result.name });
      this.#send(result);
    }
  }

  #setFolder(folder: FolderState): void {
    this.#folder = folder;
    this.#unusableSince = Infinity;
  }

  /** The user releases the job once the faults are over. */
  #holdAsUser(): void {
    if (this.#heldBy !== 'Skein') return;
    this.#heldBy = 'user';
    this.#step({ type: 'held-by-user' });
    this.#after(2 * faultTicks - this.#now, () => {
      assert(this.#heldBy === 'user', 'a user’s hold is released');
      this.#heldBy = null;
      this.#step({ type: 'job-changed' });
    });
  }

  #restart(): void {
    this.#machine = new JobDelivery();
    this.#writing.clear();
    this.#holdChanges = 0;
    this.#unusableSince = this.#heldBy === null ? Infinity : this.#unusableSince;
    const scan = (): void => this.#results.forEach((result) => this.#announce(result));
    const isLong = chance(this.#random, 0.5);
    if (isLong) this.#step({ type: 'opening' });
    else scan();
    this.#later(() => {
      if (isLong) scan();
      this.#step({ type: 'opened', ownsHold: this.#ownsHold });
    });
  }

  #step(input: DeliveryInput<string>): void {
    const job = { isHeld: this.#heldBy !== null, hasWaitingTasks: this.#waiting.length > 0, hasEnded: this.#hasEnded };
    for (const effect of this.#machine.step(input, job)) this.#perform(effect);
  }

  #perform(effect: DeliveryEffect): void {
    switch (effect.type) {
      case 'locate':
        return this.#later(() =>
          this.#step({ type: 'located', name: effect.name, location: this.#locate(effect.name) }),
        );
      case 'place':
        return this.#place(effect.name);
      case 'check-folder':
        return this.#later(() => this.#step({ type: 'folder-checked', hasRecovered: this.#folder === 'fine' }));
      case 'check-home':
        return this.#later(() => this.#step({ type: 'home-checked', isShort: this.#isHomeShort }));
      case 'hold':
      case 'release':
      case 'disown-hold':
        return this.#changeHold(effect.type);
      case 'report-dropped':
        this.#reportedDropped = effect.results;
        return;
      case 'set-timer':
        return this.#later(() => this.#step({ type: 'timer', timer: effect.timer }), effect.afterMs / tickMs);
    }
  }

  #locate(name: string): ResultLocation {
    const result = this.#results.get(name);
    if (result === undefined) return { at: 'nowhere' };
    return result.isRecorded === true ? { at: 'folder' } : result;
  }

  #errorOf({ index }: Result) {
    if (this.#folder === 'bad-subfolder') return index % 7 === pieces ? 'unwritable' : null;
    return this.#folder === 'fine' || this.#folder === 'slow' ? null : this.#folder;
  }

  #place(name: string): void {
    const result = this.#results.get(name);
    assert(result?.at === 'home', `D1: ${name} is placed without its files`);
    assert(result.isRecorded !== true && !this.#writing.has(name), `D1: ${name} is placed twice`);
    this.#writing.add(name);
    const write = (): void => {
      const outcome = this.#write(result);
      this.#later(
        () => {
          result.isRecorded = outcome.type === 'placed';
          this.#writing.delete(name);
          this.#step({ type: 'placement-ended', name, outcome });
        },
        1 + this.#random.below(outcome.type === 'joining' ? 30 : 2),
      );
    };
    this.#later(write, 1 + this.#random.below(this.#folder === 'slow' ? 600 : 3));
  }

  #write(result: Result): PlacementOutcome<string> {
    const error = this.#errorOf(result);
    if (error === 'no-folder' || error === 'no-space') this.#unusableSince = Math.min(this.#unusableSince, this.#now);
    if (error !== null) return { type: error, reason: error, bytes: result.bytes };
    if (result.index < pieces && !this.#isJoined) {
      const arrived = this.#unwritten.filter(({ index }) => index < pieces);
      if (arrived.length < pieces) return { type: 'joining' };
      this.#isJoined = true;
      for (const piece of arrived) this.#announce(piece);
    }
    result.isWritten = true;
    return { type: 'placed' };
  }

  #changeHold(change: 'hold' | 'release' | 'disown-hold'): void {
    this.#holdChanges++;
    this.#ownsHold ||= change === 'hold';
    this.#didProposalFail = !this.#didProposalFail && chance(this.#random, 0.2);
    const ok = !this.#didProposalFail;
    this.#later(() => {
      // A proposal that times out may still have been applied.
      if (change !== 'disown-hold' && (ok || chance(this.#random, 0.5))) {
        this.#heldBy = change === 'hold' ? 'Skein' : null;
        this.#step({ type: 'job-changed' });
      }
      this.#later(() => {
        this.#holdChanges--;
        if (ok) this.#ownsHold = change === 'hold';
        this.#step({ type: 'hold-changed', ok, ownsHold: this.#ownsHold });
      });
    });
  }
}

export function runDelivery(firstSeed: number, seeds: number): boolean {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++)
    try {
      new World(seed).run();
    } catch (error) {
      console.log(`seed ${seed} FAILED: ${(error as Error).message}`);
      return false;
    }
  console.log(`${seeds} seeds, 0 failed`);
  return true;
}
