/** Printed output stays on its worker. Before that leaves the swarm, it has each submitter fetch what the tails do not cover. */
import { mkdir, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { findAttemptByKey, isDeleted, isOpen } from '../../../core/tasks/job.ts';
import { outputsPerRequestMax, rangeBytesMax } from '../../../formats/job-requests.ts';
import { requests } from '../../../formats/requests.ts';
import { moveTree, removeTree } from '../../../os/own-folders.ts';
import { syncFolder } from '../../../os/single-files.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { TailStore } from '../../files/results/transport/tail-store.ts';
import { folderAt, recordDroppedOutput, type AttemptFolder } from '../../files/task-folders/attempt-folder.ts';
import {
  attemptOf,
  listStoredOutput,
  markPassedOn,
  type StoredOutput,
} from '../../files/task-folders/stored-output.ts';
import type { Replica } from '../../replica/replica.ts';
import { pathOf, type OutputFile, type OutputReader } from './output-reader.ts';

/** Far more reads than a stored stream takes, so that a faulty worker cannot send without end. */
const piecesMax = 1_024;

export interface OutputHandoverOptions {
  readonly self: NodeId;
  readonly attemptsHome: string;
  readonly replica: Replica;
  readonly rpc: PeerRpc;
  readonly tails: TailStore;
  readonly outputReader: OutputReader;
  readonly connected: () => readonly NodeId[];
  readonly isMember: (node: NodeId) => boolean;
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
  readonly logger: Logger;
}

interface OwedOutput extends StoredOutput {
  readonly key: AttemptKey;
  readonly submitter: NodeId;
}

export class OutputHandover {
  readonly #options: OutputHandoverOptions;
  readonly #fetching = new KeyedMutex();

  constructor(options: OutputHandoverOptions) {
    this.#options = options;
    options.rpc.serve(requests.takeOutput, async ({ keys }, { peer }, signal) => {
      const taken: boolean[] = [];
      for (const key of keys) taken.push(await this.#take(key, peer, signal));
      return { taken };
    });
  }

  /** On a worker, passes on the output of ended attempts. Returns the jobs whose submitter may still lack some, with that submitter. */
  async passOn(signal: AbortSignal): Promise<ReadonlyMap<JobId, NodeId>> {
    const stranded = new Map<JobId, NodeId>();
    for (const [submitter, outputs] of Map.groupBy(await this.#owed(), (output) => output.submitter))
      for (let from = 0; from < outputs.length; from += outputsPerRequestMax) {
        const batch = outputs.slice(from, from + outputsPerRequestMax);
        const taken = await this.#offer(submitter, batch, signal);
        for (const [at, { key, folder, isPassedOn }] of batch.entries())
          if (!(taken?.[at] ?? isPassedOn)) stranded.set(key.job, submitter);
          else if (!isPassedOn) await markPassedOn(folder);
      }
    return stranded;
  }

  /** Whether this machine, as the submitter, has all that the attempt has printed. */
  hasWhole(key: Omit<AttemptKey, 'token'>): Promise<boolean> {
    return this.#options.tails.hasWhole(key);
  }

  async #owed(): Promise<OwedOutput[]> {
    const { self, attemptsHome, replica, isMember } = this.#options;
    const stored = await listStoredOutput(attemptsHome);
    const { tasks } = replica.state();
    return stored.flatMap((output) => {
      const job = tasks.job(output.key.job);
      const attempt = attemptOf(tasks, output, self);
      if (job === null || isDeleted(job) || attempt === undefined || isOpen(attempt)) return [];
      const { submitter } = job;
      const key = { ...output.key, token: attempt.token };
      return submitter !== self && isMember(submitter) ? { ...output, key, submitter } : [];
    });
  }

  /** Returns for each output whether the submitter now has it. Null if the submitter does not answer. */
  async #offer(submitter: NodeId, batch: readonly OwedOutput[], signal: AbortSignal): Promise<boolean[] | null> {
    const { rpc, connected } = this.#options;
    if (!connected().includes(submitter)) return null;
    const keys = batch.map(({ key }) => key);
    const answer = await rpc.ask(requests.takeOutput, submitter, { keys }, signal).catch(fallbackOnFailure(null));
    return answer?.taken ?? null;
  }

  /** On the submitter. Returns whether all of the output is now on this machine's disk. */
  async #take(key: AttemptKey, worker: NodeId, signal: AbortSignal): Promise<boolean> {
    const { self, replica, tails, logger } = this.#options;
    const { tasks } = replica.state();
    const attempt = findAttemptByKey(tasks.task(key.job, key.index), key);
    if (attempt?.node !== worker || tasks.job(key.job)?.submitter !== self) return false;
    const stored = { ...key, attempt: attempt.number };
    const { root } = tails.wholeOutputOf(stored);
    const draft = folderAt(`${root}.part`);
    return this.#fetching.run(root, async () => {
      if (await tails.hasWhole(stored)) return true;
      try {
        await removeTree(draft.root);
        await mkdir(draft.root, { recursive: true, mode: 0o700 });
        const fetch = (file: OutputFile): Promise<number> => this.#fetch(key, worker, file, draft, signal);
        await recordDroppedOutput(draft, { stdout: await fetch('stdout'), stderr: await fetch('stderr') }, logger);
        await fetch('order');
        await syncFolder(draft.root);
        await moveTree(draft.root, root);
        await syncFolder(dirname(root));
        return true;
      } catch (error) {
        logger.warn('could not fetch the output of a task', { job: key.job, reason: String(error) });
        await removeTree(draft.root);
        return false;
      }
    });
  }

  /** Copies one file of the output, with the gaps that it has on the worker. Returns the bytes that were dropped at its end. */
  async #fetch(key: AttemptKey, worker: NodeId, stream: OutputFile, to: AttemptFolder, signal: AbortSignal) {
    const { outputReader, hasSpaceFor } = this.#options;
    let path = pathOf(to, stream);
    let offset = 0;
    for (let count = 0; count < piecesMax; count++) {
      const request = { stream, offset, bytesMax: rangeBytesMax, waitMs: 0, hold: false };
      const piece = await outputReader.readPiece(key, worker, request, signal);
      if (piece.bytes.length > 0) {
        if (!(await hasSpaceFor(piece.bytes.length))) throw new Error('the disk is full');
        if (piece.offset !== offset) path = `${pathOf(to, stream)}.${piece.offset}`;
        await using file = await open(path, 'a', 0o600);
        await file.appendFile(piece.bytes);
        await file.datasync();
        offset = piece.offset + piece.bytes.length;
      }
      if (piece.ended) return piece.droppedBytes;
    }
    throw new Error('the output does not end');
  }
}
