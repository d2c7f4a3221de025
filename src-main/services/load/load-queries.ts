import { loadStepsSchema, type MachineLoad } from '../../../shared/contract/machine-load.ts';
import { wallTime, type NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { queryPeer } from '../common/peer-query.ts';
import { isRecord, StreamReader, writeMessage } from '../common/stream-messages.ts';
import type { LoadHistory } from './load-history.ts';

const loadService = 'load-history';
const responseTimeoutMs = 3_000;
const requestBytesMax = 256;
/** Enough for a day in one-minute steps. */
const responseBytesMax = 64 * 1_024;
const concurrentQueriesMax = 16;
/** How many responses are cached, to show for machines that are offline at the next query. */
const cachedResponsesMax = 512;

export interface LoadQuerySpan {
  readonly minutes: number;
  readonly step: number;
}

export interface LoadQueriesOptions {
  readonly self: NodeId;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly history: Pick<LoadHistory, 'steps'>;
  readonly connected: () => readonly NodeId[];
}

type ReportedLoad = NonNullable<MachineLoad['told']>;

/** Queries machines for their own load history, and answers their queries. Nothing is sent until a user asks to see it. */
export class LoadQueries {
  readonly #options: LoadQueriesOptions;
  /** The last response for each machine and span, oldest first. */
  readonly #cache = new Map<string, ReportedLoad>();

  constructor(options: LoadQueriesOptions) {
    this.#options = options;
    options.streams.handle(loadService, (stream) => this.#serve(stream));
  }

  async ask(nodes: readonly NodeId[], span: LoadQuerySpan): Promise<readonly Pick<MachineLoad, 'state' | 'told'>[]> {
    const answers: Pick<MachineLoad, 'state' | 'told'>[] = [];
    for (let at = 0; at < nodes.length; at += concurrentQueriesMax)
      answers.push(
        ...(await Promise.all(nodes.slice(at, at + concurrentQueriesMax).map((node) => this.#queryOne(node, span)))),
      );
    return answers;
  }

  async #queryOne(node: NodeId, { minutes, step }: LoadQuerySpan): Promise<Pick<MachineLoad, 'state' | 'told'>> {
    const { self, streams, history, connected } = this.#options;
    if (node === self) return { state: 'here', told: this.#parseReport(history.steps(minutes, step)) };
    const key = `${node} ${minutes}/${step}`;
    const before = this.#cache.get(key) ?? null;
    if (!connected().includes(node)) return { state: 'away', told: before };
    const answer = await queryPeer(streams, node, {
      ...{ service: loadService, question: { minutes, step } },
      ...{ withinMs: responseTimeoutMs, bytesMax: responseBytesMax },
    });
    const told = answer.ok ? this.#parseReport(answer.value) : null;
    if (told !== null) {
      this.#remember(key, told);
      return { state: 'here', told };
    }
    if (!connected().includes(node)) return { state: 'away', told: before };
    return { state: !answer.ok && answer.failure.code === 'timed-out' ? 'silent' : 'older', told: before };
  }

  /** Machines' clocks differ, so a report carries its age, which is converted to local time here. */
  #parseReport(answer: object): ReportedLoad | null {
    const steps = loadStepsSchema.safeParse(answer);
    const lastAgoMs = 'lastAgoMs' in answer ? answer.lastAgoMs : null;
    if (!steps.success || typeof lastAgoMs !== 'number') return null;
    return { ...steps.data, lastAt: wallTime(this.#options.clock.wall() - lastAgoMs) };
  }

  #remember(key: string, told: ReportedLoad): void {
    this.#cache.delete(key);
    this.#cache.set(key, told);
    const [oldest] = this.#cache.keys();
    if (this.#cache.size > cachedResponsesMax && oldest !== undefined) this.#cache.delete(oldest);
  }

  async #serve(stream: ByteStream): Promise<void> {
    const question = await new StreamReader(stream).message(requestBytesMax);
    const { minutes, step } = isRecord(question) ? question : {};
    if (!isPositiveInteger(minutes) || !isPositiveInteger(step)) return stream.abort('no answer');
    await writeMessage(stream, this.#options.history.steps(minutes, step));
    await stream.closeWrite();
  }
}

const isPositiveInteger = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 1;
