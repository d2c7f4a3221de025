import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError, fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { Logger } from '../../../ports/logger.ts';
import { readSmallFile, writeFileAtomically } from '../../../swarm/atomic-file.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { parseJson } from '../../common/node-record.ts';
import { isRecord } from '../../common/stream-messages.ts';
import { parseTail, tailMessageBytesMax, type Tail } from './tail-messages.ts';

/** Limit on the tails stored for one job. Further ones are read from the workers that ran the tasks. */
const jobBytesMax = 1_024 ** 3;
/** How many consecutive tasks share one file of tails. */
const tasksPerFile = 128;
/** Size limit of a shared file. A tail that does not fit gets a file of its own. */
const sharedBytesMax = 64 * 1_024;

type Attempt = Pick<AttemptKey, 'job' | 'index' | 'attempt'>;

export interface TailOfAttempt {
  readonly key: Attempt;
  readonly tail: Tail;
}

/** Stores the stdout and stderr tails of this machine's own jobs, so that they outlive the workers that ran them. */
export class TailStore {
  readonly #home: string;
  readonly #logger: Logger;
  readonly #bytesMax: number;
  /** Bytes stored for each job since this process started. */
  readonly #bytes = new Map<JobId, number>();
  readonly #locks = new KeyedMutex();

  constructor(home: string, logger: Logger, bytesMax = jobBytesMax) {
    this.#home = home;
    this.#logger = logger;
    this.#bytesMax = bytesMax;
  }

  async get(key: Attempt): Promise<Tail | null> {
    const readable = (path: string) => readJsonRecord(path).catch(fallbackOnFailure(null));
    const found = (await readable(this.#sharedPathOf(key)))?.[nameOf(key)] ?? (await readable(this.#ownPathOf(key)));
    return isRecord(found) ? parseTail(found) : null;
  }

  /**
   * Stores tails received from a worker, up to the job's limit. Throws a FailureError if a shared file cannot be read
   * right now, because rewriting it would lose the tails in it.
   */
  async store(tails: readonly TailOfAttempt[]): Promise<void> {
    for (const [path, neighbours] of Map.groupBy(tails, ({ key }) => this.#sharedPathOf(key)))
      await this.#locks.run(path, () => this.#storeShared(path, neighbours));
  }

  async forget(job: JobId): Promise<void> {
    this.#bytes.delete(job);
    await rm(this.#folderOf(job), { recursive: true, force: true });
  }

  async #storeShared(path: string, tails: readonly TailOfAttempt[]): Promise<void> {
    const shared = new Map(Object.entries((await readJsonRecord(path)) ?? {}));
    let bytes = bytesOf(Object.fromEntries(shared));
    let isChanged = false;
    for (const { key, tail } of tails) {
      const name = nameOf(key);
      const before = shared.has(name) ? bytesOf({ [name]: shared.get(name) }) : 0;
      const more = bytesOf({ [name]: tail }) - before;
      if (bytes + more > sharedBytesMax) {
        await this.#storeAlone(key, tail);
      } else if (this.#tryReserve(key.job, more)) {
        shared.set(name, tail);
        bytes += more;
        isChanged = true;
      }
    }
    if (isChanged) await this.#write(path, Object.fromEntries(shared));
  }

  async #storeAlone(key: Attempt, tail: Tail): Promise<void> {
    const path = this.#ownPathOf(key);
    const before = await stat(path).catch(() => null);
    if (this.#tryReserve(key.job, bytesOf(tail) - (before?.size ?? 0))) await this.#write(path, tail);
  }

  #tryReserve(job: JobId, more: number): boolean {
    const bytes = (this.#bytes.get(job) ?? 0) + more;
    if (bytes <= this.#bytesMax) this.#bytes.set(job, bytes);
    return bytes <= this.#bytesMax;
  }

  async #write(path: string, document: object): Promise<void> {
    const written = await writeFileAtomically(path, JSON.stringify(document));
    if (!written.ok) this.#logger.warn('a tail could not be kept', { path, reason: written.failure.message });
  }

  #folderOf(job: JobId): string {
    return join(this.#home, String(job));
  }

  #sharedPathOf({ job, index }: Attempt): string {
    return join(this.#folderOf(job), `from-${index - (index % tasksPerFile)}.json`);
  }

  #ownPathOf(key: Attempt): string {
    return join(this.#folderOf(key.job), `${nameOf(key)}.json`);
  }
}

const nameOf = ({ index, attempt }: Attempt): string => `${index}.${attempt}`;

const bytesOf = (document: object): number => Buffer.byteLength(JSON.stringify(document));

/** Returns null if the file is missing or damaged. Throws on disk errors. */
async function readJsonRecord(path: string): Promise<Readonly<Record<string, unknown>> | null> {
  const found = await readSmallFile(path, tailMessageBytesMax);
  if (!found.ok && found.failure.code !== 'corrupt') throw new FailureError(found.failure);
  const parsed = found.ok && found.value !== null ? parseJson(found.value.toString('utf8')) : null;
  return isRecord(parsed) ? parsed : null;
}
