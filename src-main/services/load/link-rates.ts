import type * as z from 'zod/mini';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { LinkRate } from '../../core/tasks/measurements.ts';
import { linkRatesMax, type linkRatesField } from '../../formats/fields.ts';
import { records } from '../../formats/records.ts';
import { decodeMessage } from '../../formats/request-type.ts';
import { messages } from '../../formats/requests.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import { StoredRecord } from '../../store/record.ts';
import { EarliestTimer } from '../common/earliest-timer.ts';

const topic = 'skein/links/1';
/** The key of the rate to all machines together. */
const wholeLink = '';
/** An estimate is published when it changes by this share, and repeated this often while transfers confirm it. */
const significantChange = 0.1;
const confirmMs = 30_000;
const publishMs = 50;
/** A machine that has just connected needs a moment before it receives gossip. */
const greetMs = 2_000;
const saveMs = 10_000;

type Rows = z.infer<typeof linkRatesField>;
type Rates = Map<string, { readonly bytesPerMs: number; readonly at: number }>;

interface LinkRatesOptions {
  readonly self: NodeId;
  readonly home: string;
  readonly clock: Clock;
  readonly broadcast: Broadcast;
}

/** The measured rates of all members' links. Each machine remembers those at which it has sent, and tells the others. */
export class LinkRates {
  readonly #options: LinkRatesOptions;
  readonly #own: Rates = new Map();
  readonly #bySender = new Map<NodeId, Rates>();
  readonly #publishing: EarliestTimer;
  readonly #saving: EarliestTimer;
  readonly #file: StoredRecord<Rows>;
  #isSaved = true;

  constructor(options: LinkRatesOptions) {
    const { self, clock, broadcast } = options;
    this.#options = options;
    this.#bySender.set(self, this.#own);
    this.#file = new StoredRecord(records.linkRates, options.home);
    this.#publishing = new EarliestTimer(clock, () =>
      broadcast.publish(topic, Buffer.from(JSON.stringify(this.#rows((at) => clock.wall() - at)))),
    );
    this.#saving = new EarliestTimer(clock, () => void this.#save());
    broadcast.subscribe(topic, (from, bytes) => {
      const rows = decodeMessage(messages.linkRates, bytes) ?? [];
      if (from !== self)
        this.#bySender.set(
          from,
          toRates(rows, (ageMs) => clock.wall() - ageMs),
        );
    });
  }

  async load(): Promise<void> {
    for (const [to, rate] of toRates((await this.#file.read()) ?? [], (at) => at)) this.#own.set(to, rate);
  }

  async stop(): Promise<void> {
    this.#publishing.stop();
    this.#saving.stop();
    await this.#save();
  }

  rateOf(from: NodeId, to?: NodeId): LinkRate | null {
    const rates = this.#bySender.get(from);
    const rate = rates?.get(to ?? wholeLink);
    if (rates === undefined || rate === undefined) return null;
    // While only a slow machine receives, the whole link looks as slow. It carries at least what any one has lately taken.
    const recent = to === undefined ? [...rates.values()].filter(({ at }) => rate.at - at <= confirmMs) : [rate];
    const bytesPerMs = Math.max(...recent.map((each) => each.bytesPerMs));
    return { bytesPerMs, ageMs: Math.abs(this.#options.clock.wall() - rate.at) };
  }

  record(to: NodeId | null, bytesPerMs: number): void {
    const key = to ?? wholeLink;
    const at = this.#options.clock.wall();
    const known = this.#own.get(key);
    const isSame = known !== undefined && Math.abs(bytesPerMs / known.bytesPerMs - 1) < significantChange;
    if (isSame && Math.abs(at - known.at) < confirmMs) return;
    this.#own.delete(key);
    this.#own.set(key, { bytesPerMs: Math.ceil(bytesPerMs), at });
    this.#isSaved = false;
    this.#publishing.within(publishMs);
    this.#saving.within(saveMs);
  }

  onPeerConnected(): void {
    if (this.#own.size > 0) this.#publishing.within(greetMs);
  }

  #rows(timeOf: (at: number) => number): Rows {
    return [...this.#own].slice(-linkRatesMax).map(([to, { bytesPerMs, at }]) => [to, bytesPerMs, timeOf(at)]);
  }

  async #save(): Promise<void> {
    if (this.#isSaved) return;
    this.#isSaved = true;
    await this.#file.write(this.#rows((at) => at));
  }
}

const toRates = (rows: Rows, wallTimeOf: (time: number) => number): Rates =>
  new Map(rows.map(([to, bytesPerMs, time]) => [to, { bytesPerMs, at: wallTimeOf(time) }]));
