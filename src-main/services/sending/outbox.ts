import { randomUUID } from 'node:crypto';
import { FailureError, fail, failureIn, type Failure } from '../../../shared/domain/failure.ts';
import { nodeId, type ContentHash, type NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { isOver } from '../../../shared/domain/parcel.ts';
import type { Clock } from '../../ports/clock.ts';
import { unfinishedWarning } from '../../file-writers.ts';
import type { ContentHold, ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStreams } from '../../ports/streams.ts';
import { pause } from '../common/backoff.ts';
import { letGoSoon } from '../common/keeping-times.ts';
import { memberRemoved } from '../common/removal.ts';
import { breakOnAbort, StreamReader, writeMessage } from '../common/stream-messages.ts';
import type { Selection } from '../files/file-selection.ts';
import { filesOf } from '../files/staged-entries.ts';
import { settledEntries, storeEntries } from '../files/storing.ts';
import { filesMax, readList, sizeOf, storeList, summaryOf } from './file-list.ts';
import { Pace } from './pace.ts';
import { isStale, type KeptParcel, type Parcels } from './parcels.ts';
import { readStanding, sendingService, standingBytesMax, tooOld, type Offer, type Standing } from './sending-line.ts';

const openMs = 5_000;
/** Between looks for a machine that is away. */
const againMs = 2_000;
/** Things that one machine may be sending at the same time. */
const underwayMax = 100;
/** A machine that is there but breaks off so often without a word does not know what is asked. */
const silentMax = 3;
const remarksMax = 20;

export interface OutboxOptions {
  readonly self: NodeId;
  readonly parcels: Parcels;
  readonly store: ContentStore;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly roleOf: (node: NodeId) => Role | null;
  readonly nameOf: (node: NodeId) => string;
  readonly isConnected: (node: NodeId) => boolean;
  /** The feature level of the swarm. */
  readonly level: () => number;
}

/** What is sent: a text, or files of this machine. */
export type Load =
  | { readonly type: 'text'; readonly text: string }
  | {
      readonly type: 'files';
      readonly selection: Selection;
      /** They are copies that nobody else needs; called when they were read, or never will be. */
      readonly spare?: () => Promise<void>;
    };

/** What came of an offer: the machine could not be reached, or was and broke off without a word, or answered. */
type Heard = 'away' | 'nothing' | 'something';

/** Offers files and texts to people at other machines, and keeps the files until they are there. */
export class Outbox {
  readonly #options: OutboxOptions;
  readonly #stopping = new AbortController();
  /** What goes on with each parcel at this moment; aborted when that is to end. */
  readonly #work = new Map<number, AbortController>();

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  /** Goes on with what was under way when this machine stopped. */
  start(): void {
    for (const { shown, settled, list } of this.#options.parcels.list()) {
      if (shown.incoming || settled) continue;
      if (shown.text === null && list === null) this.#fail(shown.id, interrupted);
      else void this.#deliver(shown.id);
    }
  }

  stop(): void {
    this.#stopping.abort();
    for (const work of this.#work.values()) work.abort();
  }

  /** Throws a FailureError when nothing can be sent there now. */
  check(to: NodeId, mayWait: boolean): void {
    const refusal = this.#refusal(to, mayWait);
    if (refusal !== null) throw new FailureError(refusal);
  }

  /** Answers the number of the parcel once it is on its way. */
  async send(to: NodeId, load: Load): Promise<number> {
    const { parcels, nameOf, isConnected } = this.#options;
    const isText = load.type === 'text';
    const chosen = isText ? [] : load.selection.entries;
    const files = chosen.filter((entry) => entry.type === 'file');
    const { shown } = await parcels.add(
      {
        incoming: false,
        machine: { id: to, name: nameOf(to) },
        text: isText ? load.text : null,
        ...summaryOf(chosen),
        fileCount: files.length,
        bytes: isText ? Buffer.byteLength(load.text) : files.reduce((sum, file) => sum + file.bytes, 0),
        state: isText ? (isConnected(to) ? 'asked' : 'away') : 'reading',
        seen: true,
      },
      { key: randomUUID(), list: null },
    );
    if (isText) void this.#deliver(shown.id);
    else void this.#read(shown.id, load);
    return shown.id;
  }

  /** Takes it back, over there too. */
  async cancel(id: number): Promise<void> {
    const { parcels } = this.#options;
    const parcel = parcels.get(id);
    if (parcel === null || isOver(parcel.shown.state)) return;
    await parcels.change(id, { state: 'cancelled', settled: parcel.shown.state === 'reading' });
    this.#work.get(id)?.abort();
  }

  #refusal(to: NodeId, mayWait: boolean): Failure | null {
    const { self, parcels, roleOf, nameOf, isConnected } = this.#options;
    if (to === self) return fail('bad-input', 'That is this machine.', 'Name another one.').failure;
    const role = roleOf(self);
    if (role === null || role === 'observer')
      return fail('not-authorised', 'Observers may not send.', 'Ask an admin for another role.').failure;
    if (parcels.list().filter(({ shown }) => !shown.incoming && !isOver(shown.state)).length >= underwayMax)
      return fail('limit-reached', `${underwayMax} things are on their way already.`, 'Wait, or cancel some.').failure;
    if (mayWait || isConnected(to)) return null;
    const hint = 'Wait for it to come back: --wait, or “Send when it is back”.';
    return fail('peer-unreachable', `${nameOf(to)} is away.`, hint).failure;
  }

  /** Reads the files into the store, then offers them. */
  async #read(id: number, { selection, spare }: Load & { readonly type: 'files' }): Promise<void> {
    const { parcels, store, level } = this.#options;
    const hold = store.hold();
    const reading = this.#begin(id);
    const pace = new Pace(this.#options, id);
    try {
      const options = { hold, signal: reading.signal, level: level(), filesMax, mayMove: spare !== undefined };
      const progress = (bytes: number): void => pace.add(bytes);
      const unfinished = new Set<string>();
      const restless = (path: string): void => void unfinished.add(path);
      const settled = options.mayMove
        ? selection.entries
        : await settledEntries(selection.entries, store.looks, restless);
      const entries = await storeEntries(settled, store, { ...options, progress, restless });
      const list = await storeList(entries, store, hold);
      if (parcels.get(id)?.shown.state !== 'reading') return;
      const remark = [...[...unfinished].map(unfinishedWarning), ...selection.remarks].slice(0, remarksMax).join(' ');
      const offered = { state: 'asked' as const, note: remark, arrived: 0 };
      await parcels.change(id, { ...sizeOf(entries), ...offered, remark, list: list.hash });
      await spare?.();
      await this.#deliver(id, hold);
    } catch (error) {
      if (!reading.signal.aborted) this.#fail(id, failureIn(error));
    } finally {
      hold.release();
      await spare?.();
    }
  }

  /** Until the other machine knows how it ended. Whatever was read stays in the store for as long. */
  async #deliver(id: number, hold = this.#options.store.hold()): Promise<void> {
    const { parcels, store, logger } = this.#options;
    try {
      const contents = await this.#holdContents(parcels.get(id)?.list ?? null, hold);
      await this.#untilSettled(id);
      if (!this.#stopping.signal.aborted) await letGoSoon(store, contents);
    } catch (error) {
      logger.warn('something could not be sent', { id, reason: String(error) });
      this.#fail(id, failureIn(error));
    } finally {
      this.#work.delete(id);
      hold.release();
    }
  }

  async #holdContents(list: ContentHash | null, hold: ContentHold): Promise<readonly ContentHash[]> {
    if (list === null) return [];
    hold.keep([list]);
    const contents = filesOf(await readList(this.#options.store, list)).map(({ hash }) => hash);
    hold.keep(contents);
    return [...contents, list];
  }

  /** Comes back to the other machine whenever the line broke. */
  async #untilSettled(id: number): Promise<void> {
    const { parcels, clock, roleOf } = this.#options;
    let silent = 0;
    while (!this.#stopping.signal.aborted) {
      const parcel = parcels.get(id);
      if (parcel === null || parcel.settled) return;
      const { machine } = parcel.shown;
      if (roleOf(nodeId(machine.id)) === null) return this.#fail(id, memberRemoved(machine.name));
      if (isStale(parcel, clock.wall())) return this.#fail(id, nobodyDecided);
      const talking = this.#begin(id);
      const heard = await this.#converse(parcel, talking.signal);
      silent = heard === 'nothing' ? silent + 1 : 0;
      if (silent === silentMax) return this.#fail(id, tooOld(parcel.shown.machine.name));
      if (heard === 'away' && !isOver(parcels.get(id)?.shown.state ?? 'failed'))
        await parcels.change(id, { state: 'away', bytesPerSecond: 0 });
      if (parcels.get(id)?.settled !== true) await pause(clock, againMs, talking.signal);
    }
  }

  /** Makes the offer and follows what becomes of it, for as long as the line holds. */
  async #converse(parcel: KeptParcel, signal: AbortSignal): Promise<Heard> {
    const { id, machine } = parcel.shown;
    const to = nodeId(machine.id);
    const pace = new Pace(this.#options, id);
    let heard: Heard = 'away';
    try {
      const stream = await this.#options.streams.open(to, sendingService, { signal, timeoutMs: openMs });
      heard = 'nothing';
      const letGo = breakOnAbort(stream, signal);
      try {
        await writeMessage(stream, offerOf(parcel));
        await stream.closeWrite();
        const reader = new StreamReader(stream);
        for (let said = await reader.message(standingBytesMax); said !== null;) {
          heard = 'something';
          await this.#heard(id, readStanding(said), pace);
          said = await reader.message(standingBytesMax);
        }
      } finally {
        letGo();
      }
    } catch (error) {
      this.#options.logger.debug('the line about something sent broke', { to, reason: String(error) });
    }
    if (signal.aborted) return 'something';
    return heard === 'nothing' && !this.#options.isConnected(to) ? 'away' : heard;
  }

  async #heard(id: number, { state, arrived, failure, ...said }: Standing, pace: Pace): Promise<void> {
    const { parcels } = this.#options;
    const parcel = parcels.get(id);
    if (parcel === null) return;
    if (failure !== undefined) return this.#fail(id, failure);
    const { shown, remark } = parcel;
    const note = `${remark} ${said.note}`.trim();
    // Taken back here a moment ago, which it did not know when it said this.
    if (shown.state === 'cancelled' && !isOver(state)) return;
    if (state === 'coming') pace.reach(arrived);
    if (shown.state === state && shown.note === note && !isOver(state)) return;
    await parcels.change(id, { state, note, ...(isOver(state) ? { settled: true, arrived, bytesPerSecond: 0 } : {}) });
  }

  #begin(id: number): AbortController {
    const work = new AbortController();
    if (this.#stopping.signal.aborted) work.abort();
    this.#work.set(id, work);
    return work;
  }

  #fail(id: number, { message, hint }: Failure): void {
    const { parcels } = this.#options;
    const note = [message, hint ?? ''].join(' ').trim();
    const ended = isOver(parcels.get(id)?.shown.state ?? 'failed');
    void parcels.change(id, { settled: true, bytesPerSecond: 0, ...(ended ? {} : { state: 'failed', note }) });
  }
}

function offerOf({ key, shown, list }: KeptParcel): Offer {
  if (shown.state === 'cancelled') return { key, type: 'withdrawn' };
  if (shown.text !== null) return { key, type: 'text', text: shown.text };
  if (list === null) throw new FailureError(interrupted);
  return { key, type: 'files', list };
}

const interrupted = fail('cancelled', 'Skein stopped while it read the files.', 'Send them again.').failure;
const nobodyDecided = fail('timed-out', 'Nobody there has taken it within a week.').failure;
