import type { UserTransfer } from '../../../shared/contract/sending.ts';
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import { isTransferFinished, needsUserAttention } from '../../../shared/domain/user-transfer.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import type { StoredTransfer } from '../../formats/job-records.ts';
import { records } from '../../formats/records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord, type ValueOfRecord } from '../../store/record.ts';
import { departedSince, type Departures } from '../../swarm/departures.ts';
import { isReceivedText } from './received-texts.ts';

/** The sender gives up after this long, and the recipient recognises a repeated request for as long. */
export const transferMsMax = 7 * 24 * 3_600_000;
/** How many ended transfers are remembered; the oldest are dropped first. Unread texts stay, and the inbox limits them. */
const endedMax = 200;

type Change = Partial<Omit<Unrendered<UserTransfer>, 'id'>> & Partial<Omit<StoredTransfer, 'shown' | 'key'>>;

export interface TransferStoreOptions {
  /** The folder that holds `parcels.json`. */
  readonly home: string;
  /** That folder of the previous membership, whose received texts are taken over. */
  readonly previousHome?: string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly changed: () => void;
}

/** Persists this machine's incoming and outgoing transfers, so that both resume after a restart. */
export class TransferStore {
  readonly #options: TransferStoreOptions;
  readonly #transfers = new Map<number, StoredTransfer>();
  readonly #trustedSenders = new Set<NodeId>();
  readonly #file: StoredRecord<ValueOfRecord<typeof records.transfers>>;
  readonly #listeners = new Set<(id: number) => void>();
  #nextId = 1;
  #departures: Departures = {};

  private constructor(options: TransferStoreOptions) {
    this.#options = options;
    this.#file = new StoredRecord(records.transfers, options.home, options);
  }

  /** Throws a FailureError on disk errors. */
  static async open(options: TransferStoreOptions): Promise<TransferStore> {
    const store = new TransferStore(options);
    const stored = await store.#file.read();
    const { next = 1, always = [], departures = {} } = stored ?? {};
    const parcels = stored?.parcels ?? (await readPreviousTexts(options));
    store.#departures = departures;
    for (const machine of always) store.#trustedSenders.add(machine);
    for (const transfer of parcels) store.#transfers.set(transfer.shown.id, transfer);
    store.#nextId = Math.max(next, 1, ...parcels.map(({ shown }) => shown.id + 1));
    if (stored === null && parcels.length > 0) await store.#persist(0);
    return store;
  }

  /** Returns all transfers, newest first. */
  list(): readonly StoredTransfer[] {
    return [...this.#transfers.values()].toReversed();
  }

  get(id: number): StoredTransfer | null {
    return this.#transfers.get(id) ?? null;
  }

  /** Finds an incoming transfer by its sender and key. */
  from(machine: NodeId, key: string): StoredTransfer | null {
    return this.list().find((one) => one.shown.incoming && one.shown.machine.id === machine && one.key === key) ?? null;
  }

  /** Machines whose files are accepted without asking. */
  get always(): ReadonlySet<NodeId> {
    return this.#trustedSenders;
  }

  async trust(machine: NodeId, always: boolean): Promise<void> {
    if (always) this.#trustedSenders.add(machine);
    else this.#trustedSenders.delete(machine);
    await this.#persist(0);
  }

  /** Stops trusting the machines that have departed since the last call, at once. */
  async endRights(departures: Departures): Promise<void> {
    const departed = departedSince(this.#departures, departures);
    this.#departures = departures;
    const trusted = departed.filter((machine) => this.#trustedSenders.has(machine));
    for (const machine of trusted) this.#trustedSenders.delete(machine);
    if (trusted.length > 0) await this.#persist(0);
  }

  /** The transfer is on disk when this resolves. */
  async add(
    shown: Omit<Unrendered<UserTransfer>, 'id' | 'at' | 'arrived' | 'bytesPerSecond' | 'note' | 'paths'>,
    kept: Pick<StoredTransfer, 'key' | 'list'>,
  ): Promise<StoredTransfer> {
    const fresh = { id: this.#nextId++, at: this.#options.clock.wall(), arrived: 0, bytesPerSecond: 0, note: '' };
    const transfer = {
      ...kept,
      shown: { ...shown, ...fresh, paths: [] },
      remark: '',
      settled: false,
      forgotten: false,
    };
    this.#transfers.set(fresh.id, transfer);
    this.#prune();
    await this.#persist(fresh.id);
    return transfer;
  }

  /** The change is on disk when this resolves, unless it only updates progress. Does nothing for an unknown id. */
  async change(id: number, change: Change): Promise<void> {
    const before = this.#transfers.get(id);
    if (before === undefined) return;
    const { list = before.list, sources = before.sources, remark = before.remark, ...others } = change;
    const { settled = before.settled, forgotten = before.forgotten, ...shown } = others;
    this.#transfers.set(id, {
      key: before.key,
      list,
      sources,
      remark,
      settled,
      forgotten,
      shown: { ...before.shown, ...shown },
    });
    const isProgress = Object.keys(change).every((name) => name === 'arrived' || name === 'bytesPerSecond');
    if (isProgress) this.#notify(id);
    else await this.#persist(id);
  }

  onChange(listener: (id: number) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when the changes so far have been written, or could not be. */
  saved(): Promise<void> {
    return this.#file.settled();
  }

  async #persist(id: number): Promise<void> {
    this.#notify(id);
    await this.#file
      .write({
        next: this.#nextId,
        always: [...this.#trustedSenders],
        departures: this.#departures,
        parcels: [...this.#transfers.values()],
      })
      .catch((error: unknown) =>
        this.#options.logger.warn('could not save the list of transfers', { reason: String(error) }),
      );
  }

  #notify(id: number): void {
    for (const listener of [...this.#listeners]) listener(id);
    this.#options.changed();
  }

  #prune(): void {
    const oldest = this.#options.clock.wall() - transferMsMax;
    const ended = this.list().filter(({ shown }) => isTransferFinished(shown.state) && !needsUserAttention(shown));
    for (const [position, { shown }] of ended.entries())
      if (position >= endedMax || shown.at < oldest) this.#transfers.delete(shown.id);
  }
}

async function readPreviousTexts({ previousHome, logger }: TransferStoreOptions): Promise<readonly StoredTransfer[]> {
  if (previousHome === undefined) return [];
  const previous = await new StoredRecord(records.transfers, previousHome, { logger }).read();
  return previous?.parcels.filter(isReceivedText) ?? [];
}

export const isTransferExpired = ({ shown }: StoredTransfer, now: WallTime): boolean => now - shown.at > transferMsMax;
