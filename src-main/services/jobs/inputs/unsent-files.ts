/**
 * Lets a worker ask the submitter whether it has one of the files that a task has missed. The answer is only yes or no, and every
 * member can read why a task failed. So the files are named in a notice, which stays on the submitter.
 */
import { stat } from 'node:fs/promises';
import { dirname, isAbsolute, join, posix } from 'node:path';
import * as z from 'zod/mini';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { JobManifest } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { findAttemptByKey, isOpen } from '../../../core/tasks/job.ts';
import type { RequestOf, ResponseOf } from '../../../formats/request-type.ts';
import { requests } from '../../../formats/requests.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import { succeeds } from '../../common/succeeds.ts';
import { Exclusions } from '../../files/inputs/exclusions.ts';
import type { ManifestStore } from '../../files/manifests/manifest-store.ts';
import { containsHome } from '../../files/paths/contains-home.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';
import type { SubmissionRecords } from '../../files/results/records/submission-records.ts';
import type { Replica } from '../../replica/replica.ts';

type Question = RequestOf<typeof requests.checkUnsent>;
type Answer = ResponseOf<typeof requests.checkUnsent>;

/** `unknown`: the submitter could not be asked. */
export type UnsentVerdict = 'some' | 'none' | 'unknown';

export interface UnsentFilesOptions {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state' | 'hasReached'>;
  readonly records: Pick<SubmissionRecords, 'read' | 'readRequest' | 'recordRemarks'>;
  readonly manifests: Pick<ManifestStore, 'read'>;
  readonly rpc: PeerRpc;
  /** Whether the job continues without its submitter. */
  readonly isAway: (job: JobId) => boolean;
}

/** Whether files have stayed on the submitter without the user being asked. */
export const mayLackFiles = ({ partialFolders, mayRunUnwatched }: JobManifest): boolean =>
  partialFolders !== undefined && mayRunUnwatched !== true;

export class UnsentFiles {
  readonly #options: UnsentFilesOptions;

  constructor(options: UnsentFilesOptions) {
    this.#options = options;
    options.rpc.serve(requests.checkUnsent, (question, { peer }) => this.#answer(question, peer));
  }

  /** Asks about paths that an attempt on this machine did not have in its folder. */
  async check({ key, submitter }: AttemptWork, paths: readonly string[], signal: AbortSignal): Promise<UnsentVerdict> {
    const { self, rpc, isAway } = this.#options;
    const question = { key, paths: [...paths] };
    const verdict = await rpc.retry(requests.checkUnsent, signal, async (): Promise<UnsentVerdict | null> => {
      const asking =
        submitter === self ? this.#answer(question, self) : rpc.ask(requests.checkUnsent, submitter, question, signal);
      const answer = await asking.catch(fallbackOnFailure(null));
      if (answer !== null) return answer.hasSome ? 'some' : 'none';
      return isAway(key.job) ? 'unknown' : null;
    });
    return verdict ?? 'unknown';
  }

  /** Only the machine on which the attempt runs gets an answer. It is often slightly ahead in the log, and then asks again. */
  async #answer({ key, paths }: Question, worker: NodeId): Promise<Answer | null> {
    const { self, replica, records } = this.#options;
    if (!replica.hasReached(key)) return null;
    const job = replica.state().tasks.job(key.job);
    const task = replica.state().tasks.task(key.job, key.index);
    const attempt = task === null ? undefined : findAttemptByKey(task, key);
    if (job?.submitter !== self || attempt?.node !== worker || !isOpen(attempt)) return null;

    const unsent = await this.#filesAmong(paths, job.manifest);
    const notices = unsent.map((path) => msg('results.unsentFile', { path }));
    await succeeds(records.recordRemarks(job.manifest, notices));
    return { hasSome: unsent.length > 0 };
  }

  /** Those of the paths that are files in the job's folder or beside it. What the user has excluded is meant to stay. */
  async #filesAmong(paths: readonly string[], hash: ContentHash): Promise<readonly string[]> {
    const { records, manifests } = this.#options;
    const manifest = await manifests.read(hash);
    const root = (await records.read(hash))?.sentFrom?.folder;
    if (manifest === null || !mayLackFiles(manifest) || root === undefined) return [];

    // Documents often have their pictures in `../images`. A worker must not learn what else a home folder holds.
    const top = (await containsHome(dirname(root))) ? root : dirname(root);
    const isInReach = (path: string): boolean =>
      !isAbsolute(path) && posix.normalize(path) === path && pathWithin(top, join(root, path)) !== null;
    const files: string[] = [];
    for (const path of paths) if (isInReach(path) && (await isFile(join(root, path)))) files.push(path);
    if (files.length === 0) return [];
    const request = await records.readRequest(hash);
    const exclusions = new Exclusions(root, { exclude: z.array(z.string()).safeParse(request?.['exclude']).data });
    return files.filter((path) => exclusions.excludedBy(join(root, path), false) === null);
  }
}

const isFile = async (path: string): Promise<boolean> =>
  (await stat(toFsPath(path)).catch(() => null))?.isFile() === true;
