import type { MachineLoad } from '../../../shared/contract/machine-load.ts';
import { setNewest } from '../../../shared/domain/collections.ts';
import { toResult } from '../../../shared/domain/failure.ts';
import { wallTime, type NodeId } from '../../../shared/domain/ids.ts';
import type { ResponseOf } from '../../formats/request-type.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { LoadHistory } from './load-history.ts';

const concurrentQueriesMax = 16;
/** How many responses are cached, to show for machines that are offline at the next query. */
const cachedResponsesMax = 512;

export interface LoadQuerySpan {
  readonly minutes: number;
  readonly step: number;
}

export interface LoadQueriesOptions {
  readonly self: NodeId;
  readonly rpc: PeerRpc;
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
    options.rpc.serve(requests.loadHistory, ({ minutes, step }) => options.history.steps(minutes, step));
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
    const { self, rpc, history, connected } = this.#options;
    if (node === self) return { state: 'here', told: this.#inLocalTime(history.steps(minutes, step)) };
    const key = `${node} ${minutes}/${step}`;
    const before = this.#cache.get(key) ?? null;
    if (!connected().includes(node)) return { state: 'away', told: before };
    const answer = await toResult(() => rpc.ask(requests.loadHistory, node, { minutes, step }));
    const told = answer.ok ? this.#inLocalTime(answer.value) : null;
    if (told !== null) {
      setNewest(this.#cache, key, told, cachedResponsesMax);
      return { state: 'here', told };
    }
    return { state: connected().includes(node) ? 'silent' : 'away', told: before };
  }

  #inLocalTime({ lastAgoMs, ...steps }: ResponseOf<typeof requests.loadHistory>): ReportedLoad {
    return { ...steps, lastAt: wallTime(this.#options.clock.wall() - lastAgoMs) };
  }
}
