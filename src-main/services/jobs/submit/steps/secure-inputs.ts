/** The caller may delete its files once `submit` returns, so it waits for the scan or the copy while the first tasks run. */
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import { distinctTexts, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../../core/machine/limits.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { planWarnings } from '../plan/plan-warnings.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { usesHandedFiles } from '../select/handed-files.ts';
import { clearUnannounced } from './unannounced-jobs.ts';
import { cancelUncopied, withdrawMispredicted } from './withdraw-job.ts';
import type { StartedJob } from './propose-job.ts';
import type { StoredJob } from './store-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

/** Returns the warnings about the job's plan and inputs, or null if its pieces were predicted wrongly. A failure cancels the job. */
export async function secureInputs(
  peer: SubmitDependencies,
  request: SubmitRequest,
  job: StoredJob,
  started: StartedJob,
): Promise<readonly Text[] | null> {
  try {
    const plan = await adoptScan(peer, request, job, started);
    if (plan === null) return null;
    const uncopied = await copyInputs(peer, request, job, started);
    if (plan.spec.private !== true && plan.inputBytes > pieceBytes && !usesHandedFiles(request.stored))
      void advertiseInputs(peer, job.manifest);
    return [...uncopied, ...planWarnings(plan)];
  } catch (error) {
    throw await cancelUncopied(peer, started, error);
  }
}

async function adoptScan(
  peer: SubmitDependencies,
  { stored, hold }: SubmitRequest,
  { plan, manifest, confirm }: StoredJob,
  started: StartedJob,
): Promise<SubmissionPlan | null> {
  if (confirm === undefined) return plan;
  const scanned = await confirm();
  if (scanned === null) return withdrawMispredicted(peer, started.id);
  await peer.hooks.add(manifest, stored);
  await peer.inputReader.adoptScan(started, scanned.items, hold);
  return { ...plan, remarks: distinctTexts([...scanned.remarks, ...plan.remarks]) };
}

/** Returns a warning if the inputs have to stay where they are. */
async function copyInputs(
  peer: SubmitDependencies,
  { asked, signal, recorded }: SubmitRequest,
  { plan, storage, manifest, confirm, reading, isUnannounced }: StoredJob,
  started: StartedJob,
): Promise<readonly Text[]> {
  if (storage.own === 'in-place')
    return [
      asked.noCopy === true ? msg('submit.notCopied') : msg('files.readInPlace', { size: byteAmount(plan.inputBytes) }),
    ];
  if (confirm !== undefined || storage.own !== 'copy-meanwhile') return [];
  const warnings = await peer.inputReader.copyAll(started, reading).then(
    () => [],
    (error: unknown) => {
      if (signal.aborted ? recorded === undefined : asked.mayReadInPlace !== true) throw error;
      return [msg('submit.notCopied')];
    },
  );
  if (isUnannounced) await clearUnannounced(peer, manifest);
  return warnings;
}

/** Advertises the job's large blobs, because the submitter may be offline when workers need them. */
async function advertiseInputs({ manifests, exchange }: SubmitDependencies, manifest: ContentHash): Promise<void> {
  const list = await manifests.read(manifest).catch(() => null);
  const files = filesOf([...(list?.shared ?? []), ...(list?.items ?? []).flatMap(({ inputs }) => inputs)]);
  for (const { hash, bytes } of files) if (bytes > pieceBytes) exchange.holders.announce(hash);
}
