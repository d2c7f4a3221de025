/** The caller may delete its files once `submit` returns, so it waits for the cut or the copy while the first tasks run. */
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
import type { ResultsPeer } from '../record/recorded-results.ts';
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
    const uncopied = await copyInputs(peer, request, job, started);
    if (job.isUnannounced) await clearUnannounced(peer, job.manifest);
    if (plan.spec.private !== true && plan.inputBytes > pieceBytes && !usesHandedFiles(request.stored))
      void advertiseInputs(peer, job.manifest);
    return [...uncopied, ...planWarnings({ ...plan, remarks: [...plan.remarks, ...job.remarks] })];
  } catch (error) {
    throw await cancelUncopied(peer, started, error);
  }
}

/** Returns a warning if the inputs have to stay where they are. */
async function copyInputs(
  peer: SubmitDependencies,
  { asked, signal, recorded }: SubmitRequest,
  { plan, storage, reading }: StoredJob,
  started: StartedJob,
): Promise<readonly Text[]> {
  if (storage.own === 'in-place')
    return [
      asked.noCopy === true ? msg('submit.notCopied') : msg('files.readInPlace', { size: byteAmount(plan.inputBytes) }),
    ];
  if (storage.own !== 'copy-meanwhile') return [];
  return peer.inputReader.copyAll(started, reading).then(
    () => [],
    (error: unknown) => {
      if (signal.aborted ? recorded === undefined : asked.mayReadInPlace !== true) throw error;
      return [msg('submit.notCopied')];
    },
  );
}

/** Advertises the job's large blobs, because the submitter may be offline when workers need them. */
async function advertiseInputs({ manifests, exchange }: SubmitDependencies, manifest: ContentHash): Promise<void> {
  const list = await manifests.read(manifest).catch(() => null);
  const files = filesOf([...(list?.shared ?? []), ...(list?.items ?? []).flatMap(({ inputs }) => inputs)]);
  for (const { hash, bytes } of files) if (bytes > pieceBytes) exchange.holders.announce(hash);
}

/** A submission that fails must leave no job running. Returns the error to report. */
async function cancelUncopied(
  peer: ResultsPeer,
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
  // The user may retry the job.
  if (cancelled.ok) await succeeds(clearUnannounced(peer, manifest));
  return new FailureError(
    cancelled.ok
      ? { ...toFailure(cause), hint: msg('submit.startedJobCancelled', { job }) }
      : namingJob(toFailure(cause), job),
    { cause },
  );
}
