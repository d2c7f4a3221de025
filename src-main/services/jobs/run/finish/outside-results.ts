/**
 * A result at an absolute path outside the task's folder does not travel. The submitter has it all the same if both machines see
 * that path on one disk, such as a shared drive. So the worker asks the submitter before it lets the task succeed.
 */
import { opendir } from 'node:fs/promises';
import { isAbsolute, posix } from 'node:path';
import { fallbackOnFailure } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { changeTimeOf } from '../../../../../shared/domain/file-stamp.ts';
import { jobId, type NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobManifest, TaskItem } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { RequestOf, ResponseOf } from '../../../../formats/request-type.ts';
import { requests } from '../../../../formats/requests.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { ProcessExit } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { normalizePath } from '../../../common/command-words/shell-state.ts';
import type { PeerRpc } from '../../../common/peer-rpc.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import type { ManifestStore } from '../../../files/manifests/manifest-store.ts';
import type { Replica } from '../../../replica/replica.ts';
import { namedResultsOf } from '../attempt/named-results.ts';
import { isSharedTemporaryFolder } from '../attempt/stray-files.ts';
import { quotedCommand } from '../attempt/task-command.ts';
import type { VerifiedExit } from '../execute/verified-run.ts';
import { findOutsideFiles, statOrNull } from './outside-files.ts';

type Question = RequestOf<typeof requests.outsideResults>;

interface OutsideResultsOptions {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state'>;
  readonly manifests: Pick<ManifestStore, 'read'>;
  readonly rpc: PeerRpc;
  readonly connected: () => readonly NodeId[];
}

interface EndedTask {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
  readonly exit: ProcessExit;
}

/** Some file systems and network protocols round times to two seconds. */
const timeToleranceMs = 2_000;

export class OutsideResults {
  readonly #options: OutsideResultsOptions;

  constructor(options: OutsideResultsOptions) {
    this.#options = options;
    options.rpc.serve(requests.outsideResults, (question) => this.#answer(question));
  }

  /**
   * Returns what to add to the exit of a task. If the submitter does not answer, the task succeeds with a remark, and its files count
   * as strays, which hold its deletions back.
   */
  async check(
    { key, spec, submitter }: AttemptWork,
    { manifest: { roots }, item, exit }: EndedTask,
    signal: AbortSignal,
  ): Promise<Pick<VerifiedExit, 'lostResult' | 'leftInTemporary' | 'remarks'>> {
    const { rpc, connected } = this.#options;
    const { homeUse, leftInTemporary = [] } = exit;
    const hasSucceeded = exit.type === 'exited' && exit.exitCode === 0;
    // The user's own tasks and jobs about the machine have no `homeUse`, and jobs of release 0.8 no `roots`.
    if (!hasSucceeded || homeUse === undefined || homeUse.isConfined || roots === undefined) return {};
    const found = await findOutsideFiles(quotedCommand(spec.argv, item, 'never'), roots, homeUse.startedAt);
    if (found.length === 0) return {};

    const files = await Promise.all(found.map(async (file) => ({ ...file, folder: await folderIdOf(file.path) })));
    const question = { job: key.job, task: key.index, files };
    const ask = () => rpc.ask(requests.outsideResults, submitter, question, signal).catch(fallbackOnFailure(null));
    const answer = connected().includes(submitter) ? await rpc.retry(requests.outsideResults, signal, ask) : null;
    const left = found.filter((_, at) => answer?.seen[at] !== true).map(({ path }) => path);
    const [first] = left;
    if (first === undefined) return {};
    const strays = left.map((path) => ({ place: posix.dirname(path), path: posix.basename(path) }));
    const allStrays = [...strays, ...leftInTemporary];
    if (answer !== null) return { leftInTemporary: allStrays, lostResult: first };
    return { leftInTemporary: allStrays, remarks: [msg('results.outsideUnchecked', { path: readableName(first) })] };
  }

  /** A worker learns nothing about paths that the task's command does not name. */
  async #answer({ job: id, task, files }: Question): Promise<ResponseOf<typeof requests.outsideResults> | null> {
    const { self, replica, manifests } = this.#options;
    const job = replica.state().tasks.job(jobId(id));
    const manifest = job?.submitter === self ? await manifests.read(job.manifest) : null;
    const item = manifest === null ? undefined : taskItemAt(manifest, task);
    if (job === null || item === undefined) return null;
    const isResult = namedResultsOf(quotedCommand(job.spec.argv, item, 'never'));
    if (!files.every(({ path }) => path === normalizePath(path) && isResult(path))) return null;
    return { seen: await Promise.all(files.map(isSeenHere)) };
  }
}

/** Another task may have changed the file since, or removed it. */
async function isSeenHere({ path, changedAt, folder }: Question['files'][number]): Promise<boolean> {
  // A path with a drive letter, in a command from a system that has none, is meant for the worker.
  if (!isAbsolute(path)) return true;
  if (folder !== null && folder === (await folderIdOf(path))) return true;
  // Opening the folder makes the client of a network drive check what it has cached.
  await succeeds(opendir(toFsPath(posix.dirname(path))).then((opened) => opened.close()));
  const stats = await statOrNull(path);
  return stats !== null && changeTimeOf(stats) >= changedAt - timeToleranceMs;
}

/** Identifies the folder that holds a file. Temporary folders have no ID: it would be equal on machines installed from one image. */
async function folderIdOf(file: string): Promise<string | null> {
  const folder = posix.dirname(file);
  const stats = isSharedTemporaryFolder(folder) ? null : await statOrNull(folder);
  return stats === null ? null : `${stats.ino}:${Math.round(stats.birthtimeMs)}`;
}
