import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError, unlessFailure } from '../../../shared/domain/failure.ts';
import type { JobId } from '../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import type { Logger } from '../../ports/logger.ts';
import { readSmallFile, writeFileAtomically } from '../../swarm/atomic-file.ts';
import { Turns } from '../common/concurrency.ts';
import { parseJson } from '../common/node-record.ts';
import { isRecord } from '../common/stream-messages.ts';
import { checkedTail, tailMessageBytesMax, type Tail } from './tail-messages.ts';

/** Of one job. The rest is read from the machines that ran it. */
const jobBytesMax = 1_024 ** 3;
/** So many neighbouring tasks share a file, */
const tasksPerFile = 128;
/** up to this size. A tail that does not fit in has a file of its own. */
const sharedBytesMax = 64 * 1_024;

type Attempt = Pick<AttemptKey, 'job' | 'index' | 'attempt'>;

export interface TailOfAttempt {
  readonly key: Attempt;
  readonly tail: Tail;
}

/** The ends of the output text of this machine's own jobs, so that they survive the machines that ran them. */
export class KeptTails {
  readonly #home: string;
  readonly #logger: Logger;
  readonly #bytesMax: number;
  /** What those of each job take that came in this run. */
  readonly #bytes = new Map<JobId, number>();
  readonly #turns = new Turns();

  constructor(home: string, logger: Logger, bytesMax = jobBytesMax) {
    this.#home = home;
    this.#logger = logger;
    this.#bytesMax = bytesMax;
  }

  async of(key: Attempt): Promise<Tail | null> {
    const readable = (path: string) => recordIn(path).catch(unlessFailure(null));
    const found = (await readable(this.#sharedPathOf(key)))?.[nameOf(key)] ?? (await readable(this.#ownPathOf(key)));
    return isRecord(found) ? checkedTail(found) : null;
  }

  /**
   * Takes what the machine that ran the attempts says, as far as there is a place for it. Throws a FailureError where a shared file
   * cannot be read just now: to write it anew would lose the tails in it.
   */
  async keep(tails: readonly TailOfAttempt[]): Promise<void> {
    for (const [path, neighbours] of Map.groupBy(tails, ({ key }) => this.#sharedPathOf(key)))
      await this.#turns.run(path, () => this.#keepTogether(path, neighbours));
  }

  async forget(job: JobId): Promise<void> {
    this.#bytes.delete(job);
    await rm(this.#folderOf(job), { recursive: true, force: true });
  }

  async #keepTogether(path: string, tails: readonly TailOfAttempt[]): Promise<void> {
    const shared = new Map(Object.entries((await recordIn(path)) ?? {}));
    let bytes = bytesOf(Object.fromEntries(shared));
    let isChanged = false;
    for (const { key, tail } of tails) {
      const name = nameOf(key);
      const before = shared.has(name) ? bytesOf({ [name]: shared.get(name) }) : 0;
      const more = bytesOf({ [name]: tail }) - before;
      if (bytes + more > sharedBytesMax) {
        await this.#keepAlone(key, tail);
      } else if (this.#takes(key.job, more)) {
        shared.set(name, tail);
        bytes += more;
        isChanged = true;
      }
    }
    if (isChanged) await this.#write(path, Object.fromEntries(shared));
  }

  async #keepAlone(key: Attempt, tail: Tail): Promise<void> {
    const path = this.#ownPathOf(key);
    const before = await stat(path).catch(() => null);
    if (this.#takes(key.job, bytesOf(tail) - (before?.size ?? 0))) await this.#write(path, tail);
  }

  #takes(job: JobId, more: number): boolean {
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

/** Null where there is none, or a damaged one. Throws what the disk answers. */
async function recordIn(path: string): Promise<Readonly<Record<string, unknown>> | null> {
  const found = await readSmallFile(path, tailMessageBytesMax);
  if (!found.ok && found.failure.code !== 'corrupt') throw new FailureError(found.failure);
  const parsed = found.ok && found.value !== null ? parseJson(found.value.toString('utf8')) : null;
  return isRecord(parsed) ? parsed : null;
}
