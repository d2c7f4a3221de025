/** Plans the copies of what a background job's command names and its tasks' folders lack: files elsewhere, and folders. */
import { join, resolve } from 'node:path';
import { jobId } from '../../../../../shared/domain/ids.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { forEachConcurrently } from '../../../common/concurrency.ts';
import { statIfPresent } from '../../../files/paths/existence.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { RememberedAnswers } from '../../../files/projects/remembered-answers.ts';
import { JobConsent } from '../../../files/view/job-consent.ts';
import { jobScopeOf, machineFoldersOf } from '../../../files/view/job-scope.ts';
import { copiedBytesOf, selectCopies } from '../../../files/view/select-copies.ts';
import { lineageOf, toViewPath } from '../../../files/view/view-paths.ts';
import { filesOfPlan } from './planned-files.ts';
import type { SubmissionPlan, ViewPlan } from './submission-plan.ts';

export interface CopyPlanDependencies {
  readonly runTool: RunTool;
  readonly nodeHome: string;
  readonly answers: Pick<RememberedAnswers, 'pathsOf'>;
  readonly store: ContentStore;
}

/** The copies are made before the job starts, and a task may need only a part of them. */
const bytesMax = 16 * 1_024 ** 3;
const concurrentChecks = 16;

/** Throws a FailureError. */
export async function withCopies(peer: CopyPlanDependencies, plan: SubmissionPlan): Promise<SubmissionPlan> {
  const { view, job } = plan;
  const { isFollowed, isAwaited, noCopy } = job.submission;
  // A job that is followed ends with its command, so it never runs without this machine.
  if (view === undefined || isFollowed === true) return plan;

  const root = await realFolder(job.folder.root);
  const inView = (path: string): string => toViewPath(join(root, path));
  const files = new Set(filesOfPlan(plan).map(({ path }) => inView(path)));
  const folders = new Set(files.values().flatMap((path) => lineageOf(path).slice(1)));
  const isSentFolder = (path: string): boolean => folders.has(toViewPath(path)) && !holdsFolder(path, root);
  const written = [...job.template.outputs, ...plan.destinations.folders.map(({ path }) => path)];
  const outputs = new Set(written.map((path) => resolve(root, path)));
  const isNeeded = (path: string): boolean =>
    !files.has(toViewPath(path)) && !outputs.has(path) && !(job.mode.sendsFolder && folders.has(toViewPath(path)));
  const typed = await existingAmong(view.scope.typed.filter(isNeeded));
  if (typed.length === 0) return plan;

  const selected = await selectCopies(typed, {
    bytesMax,
    consent: await consentOf(peer, view),
    userFiles: peer.store.userFiles,
    isSent: (path) => files.has(path),
  });
  const isCopied = isAwaited !== true && noCopy !== true && view.scope.isCurrent !== true;
  const copies = isCopied ? selected.copies : [];
  const withContent = isCopied ? [] : selected.copies.filter(({ hasContent }) => hasContent === true);
  const uncopied = [
    ...selected.uncopied.filter((path) => !isSentFolder(path)),
    ...withContent.map(({ found }) => found.local),
  ];
  return { ...plan, inputBytes: plan.inputBytes + copiedBytesOf(copies), view: { ...view, copies, uncopied } };
}

const holdsFolder = (path: string, folder: string): boolean => lineageOf(toViewPath(folder)).includes(toViewPath(path));

async function existingAmong(paths: readonly string[]): Promise<readonly string[]> {
  const missing = new Set<string>();
  await forEachConcurrently(paths, concurrentChecks, async (path) => {
    if ((await statIfPresent(path).catch(() => undefined)) === null) missing.add(path);
  });
  return paths.filter((path) => !missing.has(path));
}

/** What a task gets without a question while nobody is there. */
async function consentOf(peer: CopyPlanDependencies, { scope }: ViewPlan): Promise<JobConsent> {
  // The job has no number yet, and neither that nor its size decides what it may read.
  const jobScope = await jobScopeOf({ id: jobId(0), taskCount: 1 }, scope, peer);
  return JobConsent.of(jobScope, machineFoldersOf(peer.nodeHome), {
    remembered: await peer.answers.pathsOf(scope.root),
    remember: async () => undefined,
    isSomebodyThere: () => false,
    ask: async () => 'no',
  });
}
