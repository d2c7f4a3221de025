/**
 * The last step of a submission. The caller may delete its files once `submit` returns, so this waits until they have
 * been cut or copied. The job's first tasks are already running meanwhile.
 */
import { namingJob } from '../../../../../shared/contract/submit-job.ts';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { FailureError, toFailure } from '../../../../../shared/domain/failure.ts';
import type { ContentHash, JobId } from '../../../../../shared/domain/ids.ts';
import { english, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../../core/machine/limits.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { planWarnings } from '../plan/plan-warnings.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { usesHandedFiles } from '../select/handed-files.ts';
import type { StartedJob } from './propose-job.ts';
import { releasePieces } from './release-pieces.ts';
import type { StoredJob } from './store-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';
import { clearUnannounced } from './unannounced-jobs.ts';

/** Returns the warnings about the job's plan and inputs. A failure cancels the job. */
export async function secureInputs(
  peer: SubmitDependencies,
  request: SubmitRequest,
  job: StoredJob,
  started: StartedJob,
): Promise<readonly Text[]> {
  try {
    const { plan } = job;
    for (const cut of job.open) await releasePieces(peer, request, started, cut);
    const copyWarnings = await copyInputs(peer, request, job, started);
    if (job.isUnannounced) await clearUnannounced(peer, job.manifest);
    const isWorthAdvertising =
      plan.spec.private !== true && plan.inputBytes > pieceBytes && !usesHandedFiles(request.reusable);
    if (isWorthAdvertising) void advertiseInputs(peer, job.manifest);
    return [...copyWarnings, ...planWarnings({ ...plan, remarks: [...plan.remarks, ...job.remarks] })];
  } catch (error) {
    throw await cancelUncopied(peer, started, error);
  }
}

/** Returns a warning if the inputs have to stay where they are. */
async function copyInputs(
  peer: SubmitDependencies,
  { original, signal, onStored }: SubmitRequest,
  { plan, storage, reading }: StoredJob,
  started: StartedJob,
): Promise<readonly Text[]> {
  if (storage.taskFiles === 'in-place')
    return [
      original.noCopy === true
        ? msg('submit.notCopied')
        : msg('files.readInPlace', { size: byteAmount(plan.inputBytes) }),
    ];
  if (storage.taskFiles !== 'copy-meanwhile') return [];
  return peer.inputReader.copyAll(started, reading).then(
    () => [],
    (error: unknown) => {
      // The job goes on with the original files if an interrupted caller will find it again, or if the copy has failed
      // and the caller allows reading in place.
      const mayContinue = signal.aborted ? onStored !== undefined : original.mayReadInPlace === true;
      if (!mayContinue) throw error;
      return [msg('submit.notCopied')];
    },
  );
}

/** Advertises the job's large blobs, because the submitter may be offline when workers need them. */
async function advertiseInputs({ manifests, exchange }: SubmitDependencies, manifest: ContentHash): Promise<void> {
  const contents = await manifests.read(manifest).catch(() => null);
  const files = filesOf([...(contents?.shared ?? []), ...(contents?.items ?? []).flatMap(({ inputs }) => inputs)]);
  for (const { hash, bytes } of files) if (bytes > pieceBytes) exchange.holders.announce(hash);
}

/** A submission that fails must leave no job running. Returns the error to report. */
async function cancelUncopied(
  peer: ResultLookupDependencies,
  { id: job, manifest }: { readonly id: JobId; readonly manifest: ContentHash },
  cause: unknown,
): Promise<FailureError> {
  const cancelled = await peer.replica.propose({
    type: 'tasks-cancelled',
    job,
    indices: null,
    by: 'Skein',
    reason: english(msg('submit.notReadToEnd')),
  });
  // The user may retry the cancelled job, and a restart must not cancel it again.
  if (cancelled.ok) await succeeds(clearUnannounced(peer, manifest));
  return new FailureError(
    cancelled.ok
      ? { ...toFailure(cause), hint: msg('submit.startedJobCancelled', { job }) }
      : namingJob(toFailure(cause), job),
    { cause },
  );
}
