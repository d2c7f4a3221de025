/** Describes runs and their results as the ledger records them, and computes the hashes by which it recognises a command again. */
import { hash } from 'node:crypto';
import { join, posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isAsWritten, type SizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec, StagedEntry, StagedFile } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { toCanonicalJson } from '../../../core/state-machine/canonical-json.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { SubmissionRecord } from '../../../formats/job-records.ts';
import type { Run } from '../../../formats/ledger.ts';
import { filesOf } from '../../../formats/staged-entries.ts';
import { expandPlaceholders, type PlaceholderValues } from '../../common/placeholders.ts';
import { inputPathsOf, taskItemAt, sharedByPath } from '../manifests/long-list.ts';
import { foldPath, sanitizePath } from '../manifests/portable-paths.ts';
import { realFolder } from '../paths/real-path.ts';
import { commandHashIn } from '../../../../shared/domain/job-variables.ts';
import { fileModeOf } from '../../../../shared/domain/file-modes.ts';
import { isOutsideName } from '../../../formats/view-changes.ts';

/** A file that a task returned. The entry's path is within the run's folder. */
export interface TaskResult {
  readonly run: Run;
  readonly task: number;
  readonly entry: StagedFile;
}

/** A result, with the details that are needed to distinguish it from the user's own files. */
export interface PlacedResult extends TaskResult {
  /** Whether the task also had an input file of this name. */
  readonly wasInput: boolean;
  /** That input was the file for which the task was run. Releases up to 0.9 did not record this. */
  readonly isItem?: boolean | undefined;
  /** That input may have been sent only because the command names it as its destination. The result then owes nothing to it. */
  readonly mayBeNew?: boolean | undefined;
  /** It cannot be made again: its task deleted inputs, or updated a file that was the user's own or such a result. */
  readonly isOnlyCopy?: boolean | undefined;
  /** The file's ctime just after its delivery, if it replaced an input. While that stays, the file need not be read. */
  readonly changedMs?: number | undefined;
  /** See `hashOfArgv`. Empty if the manifest had left the store. */
  readonly argv: string;
  /** Whether the task was run for a file, a line or a row. */
  readonly hasElement: boolean;
  /** The entry's hash is that of a blob shared with other files. See `own-hashes.ts`. */
  readonly isPacked?: boolean | undefined;
  /** Whether only the task's new lines were added to the file. */
  readonly isAppended?: boolean | undefined;
}

export type JobIdentity = Pick<Run, 'command' | 'name' | 'outputs'>;

export const shortHash = (text: string): string => hash('sha256', text, 'buffer').toString('base64url', 0, 12);

export const runIdOf = (manifest: ContentHash): string => manifest.slice(0, 12);

/** Higher for a later run. Releases up to 0.8 had only the time. */
export const orderOf = ({ order, submittedAt }: Run): number => order ?? submittedAt;

export const newestRunFirst = (one: { readonly run: Run }, other: { readonly run: Run }): number =>
  orderOf(other.run) - orderOf(one.run);

/** A key that is equal for paths that the file system treats as the same. */
export const pathKey = (path: string): string => foldPath(path, process.platform);

/** The absolute path that a result gets if no other file has that name. */
export const targetOf = ({ run, entry }: TaskResult): string => join(run.folder, entry.path);

/** Returns `job 81` for a single-task job, otherwise `task 81.3`. */
export const formatProducer = ({ job, taskCount }: Pick<Run, 'job' | 'taskCount'>, index: number): Text =>
  taskCount === 1 ? msg('node.job', { job }) : msg('node.task', { id: job, index });

/** Whether a file still has the size and modification time of a result. Results keep the time that they had on the worker. */
export const isUnmodifiedResult = ({ entry }: TaskResult, file: SizeAndTime): boolean => isAsWritten(file, entry);

const identities = new WeakMap<JobSpec, JobIdentity>();

/** The fields by which runs of the same work are recognised. `command` is stored in the ledger, so its hash must stay stable. */
export function identityOf(spec: JobSpec): JobIdentity {
  const { name, argv, env, outputs, environment, setup } = spec;
  // Packages that only stand in for installed programs do not change the command's identity.
  const packages = environment?.ownProgramsOn === undefined ? environment?.packages : undefined;
  const identity = identities.get(spec) ?? {
    name,
    outputs,
    command: commandHashIn(env) ?? shortHash(toCanonicalJson([argv, env, outputs, packages ?? null, setup ?? null])),
  };
  identities.set(spec, identity);
  return identity;
}

/** Whether two jobs are runs of the same work, possibly with an edited command. */
export const isSameJob = (one: JobIdentity, other: JobIdentity): boolean =>
  one.command === other.command ||
  (one.name === other.name && one.outputs.length > 0 && isDeepStrictEqual(one.outputs, other.outputs));

/** Identifies the command line of one task. */
export const hashOfArgv = ({ argv }: JobSpec, task: PlaceholderValues): string =>
  shortHash(argv.map((word) => expandPlaceholders(word, task)).join('\0'));

export async function runOf(
  { id, manifest, taskCount, spec, submittedAt }: Pick<Job, 'id' | 'manifest' | 'taskCount' | 'spec' | 'submittedAt'>,
  record: SubmissionRecord,
): Promise<Run> {
  const folder = await realFolder(record.folder);
  return {
    id: runIdOf(manifest),
    job: id,
    taskCount,
    submittedAt: record.submittedAt ?? submittedAt,
    order: record.order,
    folder,
    workflowStartedAt: record.workflowStartedAt,
    ...identityOf(spec),
  };
}

/** Describes the files that a task returned into the run's folder, or into a `subfolder` of it. */
export function placedResults(
  { run, spec, manifest }: { readonly run: Run; readonly spec: JobSpec; readonly manifest: JobManifest | null },
  task: number,
  subfolder: string | null,
  entries: readonly StagedEntry[],
): readonly PlacedResult[] {
  const item = manifest === null ? undefined : taskItemAt(manifest, task);
  const sharedInputs = sharedByPath(manifest ?? { shared: [] });
  const taskInputs = new Set(item && inputPathsOf(item));
  const argv = item === undefined ? '' : hashOfArgv(spec, item);
  const hasElement = (item?.file ?? item?.line ?? item?.named) !== undefined;
  const getsDestinations = manifest?.roots !== undefined && fileModeOf(spec).findsFilesInCommand;
  const ownFiles = [item, ...(item?.more ?? [])].map((element) => element?.file);
  return filesOf(entries).map((entry) => {
    const folder = isOutsideName(entry.path) ? '' : (subfolder ?? '');
    const path = posix.join(folder, sanitizePath(entry.path, process.platform));
    const wasInput = sharedInputs.has(path) || taskInputs.has(path);
    const isItem = ownFiles.includes(path);
    const mayBeNew = wasInput && getsDestinations && !isItem;
    const use = { wasInput, ...(isItem && { isItem }), ...(mayBeNew && { mayBeNew }) };
    return { run, task, entry: { ...entry, path }, ...use, argv, hasElement };
  });
}
