/** The caller may delete its files once `submit` returns, so it waits for the cut or the copy while the first tasks run. */
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../../core/machine/limits.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { planWarnings } from '../plan/plan-warnings.ts';
import { usesHandedFiles } from '../select/handed-files.ts';
import type { StartedJob } from './propose-job.ts';
import { releasePieces } from './release-pieces.ts';
import type { StoredJob } from './store-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';
import { clearUnannounced } from './unannounced-jobs.ts';
import { cancelUncopied } from './withdraw-job.ts';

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
