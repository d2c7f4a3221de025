/** What a plan remembers of its results folder, so that its jobs wait for a missing one and do not create it anew. */
import { dirname } from 'node:path';
import { toFailure } from '../../../shared/domain/failure.ts';
import type { Text } from '../../../shared/language/message.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { Clock } from '../../ports/clock.ts';
import { pause } from '../common/backoff.ts';
import { succeeds } from '../common/succeeds.ts';
import type { Ledger } from '../files/ledger/ledger.ts';
import { existingPartOf, hasEntries } from '../files/paths/existence.ts';
import { isMountPoint, mountPointOf } from '../files/paths/mount-points.ts';
import { resultsFolderOf, whyAbsent, type Destination } from '../files/results/placing/destination.ts';
import { createFolder } from '../files/writer/create-folder.ts';
import { missingDiskOf, unpluggedInputDiskMessage } from '../jobs/submit/check/missing-disks.ts';
import type { PlanStore } from './plan-store.ts';

/** After a failed read, a plan keeps what it remembers and creates nothing. Its next run asks again. */
const surely = (answer: Promise<boolean>): Promise<boolean> => answer.catch(() => false);

/** A disk that is unplugged is remembered. If the folder has files even so, they have moved to another disk. */
export async function destinationOf({
  submission,
  mount,
  existing,
  shown,
}: Pick<StoredPlan, 'submission'> & Partial<Pick<StoredPlan, 'shown'>> & Destination): Promise<Destination> {
  const folder = resultsFolderOf(submission);
  const isAway = mount !== undefined && !(await surely(isMountPoint(mount))) && !(await surely(hasEntries(folder)));
  // A plan of 0.4 shows only by its runs that the folder has existed.
  const before =
    existing ??
    (shown?.runs.some(({ state }) => ['going', 'succeeded', 'left-out'].includes(state)) ? folder : undefined);
  // Between the runs of a schedule, people move the last results away with their folder. An empty parent may be a mount point.
  const parent = dirname(folder);
  const mayCreate =
    shown?.when.type === 'every' && before === folder && (parent === mount || (await surely(hasEntries(parent))));
  const known = mayCreate ? parent : before;
  return { mount: isAway ? mount : await mountPointOf(folder), existing: await existingPartOf(folder, known) };
}

interface DiskOptions {
  readonly peer: () => { readonly ledger: Ledger };
  readonly store: PlanStore;
  readonly clock: Clock;
}

const recheckMs = 5_000;

/** Why a run cannot be planned now; null if it can. Without their folder, `--new-only` would replace all results, and a step would give up. */
export async function whyFilesAway({ peer }: DiskOptions, plan: StoredPlan | null): Promise<Text | null> {
  if (plan === null) return null;
  const { ledger } = peer();
  const { submission, shown } = plan;
  const inputs = await unpluggedInputDiskMessage(ledger, submission);
  if (inputs !== null || (submission.newOnly !== true && shown.step === undefined)) return inputs;
  const mount = await missingDiskOf(ledger, resultsFolderOf(submission));
  return (await whyAbsent(mount === undefined ? await destinationOf(plan) : { mount }))?.reason ?? null;
}

/** Waits until `whyFilesAway` finds no reason, and reports the first. A ledger that cannot be read is one too. */
export async function waitForFiles(
  options: DiskOptions,
  id: number,
  signal: AbortSignal,
  report: (reason: Text) => Promise<void>,
): Promise<void> {
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    const absence = await whyFilesAway(options, options.store.get(id)).catch(
      (error: unknown) => toFailure(error).message,
    );
    if (absence === null) return;
    if (isFirst) await report(absence);
    await pause(options.clock, recheckMs, signal);
  }
}

/** Brings plans up to date, among them those of 0.4, which recorded nothing. If a write fails, the next run repeats it. */
export async function recordDestinations(store: PlanStore): Promise<void> {
  const writes = [];
  for (const plan of store.list()) {
    if (plan.shown.state === 'over' || plan.existing === resultsFolderOf(plan.submission)) continue;
    const found = await destinationOf(plan);
    if (found.existing !== plan.existing) writes.push(succeeds(store.change(plan.shown.id, found)));
  }
  await Promise.all(writes);
}

/** Creates a deleted folder again, for a user who repeats the command that made the plan. */
export async function restoreFolder({ submission, mount, existing }: StoredPlan): Promise<void> {
  if (existing !== undefined && (mount === undefined || (await surely(isMountPoint(mount)))))
    await succeeds(createFolder(existing, submission.umask));
}
