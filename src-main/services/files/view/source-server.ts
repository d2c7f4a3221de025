/**
 * Answers the requests of workers' views from the sources of their attempts.
 * `remote-source.ts` sends the requests, and `jobs/inputs/job-views.ts` supplies an `AttemptSource` for each attempt.
 */
import { inBatches } from '../../../../shared/domain/collections.ts';
import { FailureError, makeFailure, toFailure } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { findAttemptByKey, isOpen, type Job } from '../../../core/tasks/job.ts';
import type { RequestType } from '../../../formats/request-type.ts';
import { messages, requests } from '../../../formats/requests.ts';
import type { ChangeReceiver } from '../../../formats/view-changes.ts';
import { encodeEntry, entriesPerMessageMax, type Unserved } from '../../../formats/view-requests.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ViewSource } from '../../../ports/view-source.ts';
import type { Exchange } from '../../common/exchange.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { Replica } from '../../replica/replica.ts';

type Source = ViewSource & ChangeReceiver;

export interface SourceServerOptions {
  readonly replica: Pick<Replica, 'self' | 'state' | 'hasReached'>;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn'>;
  /** The same source for all requests of an attempt; null if the job uses no view. Throws a FailureError. */
  readonly sourceOf: (job: Job, key: AttemptKey, worker: NodeId) => Promise<Source | null>;
}

/** A response, and what follows it on the stream. */
interface Reply<Served> {
  readonly served: Served;
  readonly sendRest?: (exchange: Exchange) => Promise<void>;
}

/**
 * A question may stay open for days, and must not hold a stream meanwhile. An `AttemptSource` heeds a call's signal only while it
 * waits for an answer, so with this one it throws in place of waiting, and the worker asks again.
 */
const withoutWaiting = AbortSignal.abort(new Error('a question is open'));

export class SourceServer {
  readonly #options: SourceServerOptions;

  constructor(options: SourceServerOptions) {
    this.#options = options;
    this.#serve(requests.viewLookUp, async (source, { path }) => {
      const entry = await source.lookUp(path, withoutWaiting);
      return { served: { entry: entry && encodeEntry(entry) } };
    });
    this.#serve(requests.viewList, async (source, { path, program }) => {
      const entries = await (program === null
        ? source.listAhead(path, withoutWaiting)
        : source.list(path, program, withoutWaiting));
      if (entries === null || entries === 'denied') return { served: { entries: null } };
      const sendRest = async (exchange: Exchange): Promise<void> => {
        const encoded = entries.values().map(({ name, entry }) => ({ name, entry: encodeEntry(entry) }));
        for (const batch of inBatches(encoded, entriesPerMessageMax))
          await exchange.send(messages.viewEntries, [...batch]);
      };
      return { served: { entries: entries.length }, sendRest };
    });
    this.#serve(requests.viewOpen, async (source, { file, program }) => ({
      served: { isGranted: (await source.open(file, program, withoutWaiting)) === 'granted' },
    }));
    this.#serve(requests.viewRead, async (source, { file, start, length }) => {
      const bytes = await source.read(file, start, length, withoutWaiting);
      return { served: {}, sendRest: (exchange) => exchange.write(bytes) };
    });
    this.#serve(requests.viewReadAhead, async (source, { files }) => {
      const contents = await source.readAhead(files, withoutWaiting);
      return {
        served: { lengths: contents.map((content) => content?.length ?? null) },
        sendRest: (exchange) => exchange.write(Buffer.concat(contents.filter((content) => content !== null))),
      };
    });
    this.#serve(requests.viewChanges, async (source, { changes }) => ({
      served: { staying: await source.report(changes, withoutWaiting) },
    }));
  }

  #serve<Request extends { readonly key: AttemptKey; readonly asked: unknown }, Served>(
    type: RequestType<Request, Unserved | { served: Served }>,
    answer: (source: Source, asked: Request['asked']) => Promise<Reply<NoInfer<Served>>>,
  ): void {
    const { rpc, clock } = this.#options;
    rpc.serve(type, async ({ key, asked }, exchange) => {
      // A disk may take minutes to wake up or to download a file. Keep-alives must end before raw bytes follow.
      const reply = await exchange.keepAliveDuring(clock, () =>
        this.#reply(key, exchange.peer, (source) => answer(source, asked)),
      );
      if (!('served' in reply)) return reply;
      await exchange.send(type.response, { served: reply.served });
      await reply.sendRest?.(exchange);
      return undefined;
    });
  }

  /** Every error becomes a response, since a worker takes an aborted stream for a lost link, and would ask for ever. */
  async #reply<Served>(
    key: AttemptKey,
    worker: NodeId,
    answer: (source: Source) => Promise<Reply<Served>>,
  ): Promise<Reply<Served> | Unserved> {
    const { replica, sourceOf, logger } = this.#options;
    if (!replica.hasReached(key)) return { waitsFor: 'log' };
    const refusal = { failure: makeFailure('not-authorised', msg('files.notRunningThere')) };
    try {
      const job = this.#jobOfLiveAttempt(key, worker);
      const source = job && (await sourceOf(job, key, worker));
      const reply = source && (await answer(source));
      // The job may have been cancelled meanwhile.
      return reply === null || this.#jobOfLiveAttempt(key, worker) === null ? refusal : reply;
    } catch (error) {
      if (error === withoutWaiting.reason) return { waitsFor: 'answer' };
      if (!(error instanceof FailureError)) logger.warn('could not serve a file', { worker, reason: String(error) });
      return { failure: toFailure(error) };
    }
  }

  /** The attempt's job, if this machine has submitted it, and the attempt runs on that worker. */
  #jobOfLiveAttempt(key: AttemptKey, worker: NodeId): Job | null {
    const { replica } = this.#options;
    const { tasks } = replica.state();
    const job = tasks.job(key.job);
    const attempt = findAttemptByKey(tasks.task(key.job, key.index), key);
    return job?.submitter === replica.self && attempt?.node === worker && isOpen(attempt) ? job : null;
  }
}
