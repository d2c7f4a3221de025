import { expectsEveryChange } from '../../../shared/domain/file-modes.ts';
import type { JobDetail } from '../../../shared/contract/job-views.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { describeLeftOut, describeSoleFailing, successfulWorkers } from '../../core/tasks/describe-blame.ts';
import type { Clock } from '../../ports/clock.ts';
import { showsItemsHere, whyUnreadable } from '../common/job-read-access.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { lineOf } from '../common/placeholders.ts';
import { taskItemAt } from '../files/manifests/long-list.ts';
import { readErrorLine } from './output/last-errors.ts';
import { resolveSelector, type TasksDependencies } from './tasks-dependencies.ts';
import { fetchedFilesOf } from './views/fetched-files.ts';
import {
  checkpointNotices,
  localeNotices,
  memoryNotices,
  messageNotices,
  missingInputNotices,
  repeatNotices,
  sandboxNotices,
  unreturnedNotices,
} from './views/job-notices.ts';
import { jobDetail, type TaskPage } from './views/jobs-view.ts';
import { visibleVariables } from '../../../shared/domain/job-variables.ts';

/** A hint is not worth waiting longer for a worker. */
const errorLineMsMax = 2_000;

export interface ShowInput {
  readonly brief?: boolean | undefined;
  readonly selector: string;
  readonly offset: number;
  readonly limit: number;
  readonly state?: TaskPage['state'] | undefined;
  readonly failedFirst?: boolean | undefined;
  readonly activeNext?: boolean | undefined;
}

/**
 * The details of a job with a page of its tasks and all notices, for `tasks.show` and `tasks.watchOne`. Only with `asksPeers`
 * are other machines asked for checkpoints.
 */
export async function showJob(
  peer: TasksDependencies,
  input: ShowInput,
  { asksPeers, clock }: { readonly asksPeers: boolean; readonly clock: Clock },
): Promise<Unrendered<JobDetail>> {
  const { job, index } = resolveSelector(peer, input.selector);
  const { offset, limit, state = null, failedFirst = false, activeNext = false } = input;
  const isBrief = input.brief === true && job.endedAt === null;
  const page: TaskPage = { offset, limit, state, failedFirst, activeNext, index, isBrief };
  const unreadable = whyUnreadable(job, peer);
  const takesPart = showsItemsHere(job, peer);
  const manifest = takesPart ? await peer.manifests.read(job.manifest) : null;
  const ownValues = job.submitter === peer.self && manifest ? peer.jobVariables.read(peer.self, manifest) : null;
  const variables = visibleVariables({ ...job.spec.env, ...ownValues?.env });
  const { notices: withheldNotices = [], ...files } =
    job.submitter === peer.self && !isBrief ? await fetchedFilesOf(peer, job.manifest) : {};
  const own = job.submitter === peer.self && !isBrief ? await peer.submissions.read(job.manifest) : null;
  const detail = {
    ...jobDetail(peer, job, page, manifest),
    unreadable,
    hiddenVariables: undefined,
    ...variables,
    ...files,
    ...(own?.stayedVariables && { stayedVariables: own.stayedVariables }),
  };

  const checkpoints = asksPeers && takesPart ? await checkpointNotices(peer, job, detail.tasks, clock.wall()) : [];
  const record = peer.replica.state().tasks.record(job.id);
  const submitted =
    job.submitter === peer.self && (job.counts.failed + job.counts.cancelled > 0 || job.endedAt !== null)
      ? await peer.submissions.read(job.manifest)
      : null;
  // A job that is unfinished has not failed for lack of an input.
  const hasCommandFailed = job.counts.failed > 0 && submitted?.settlement?.unfinished === undefined;
  const nameOf = (node: NodeId): string => nodeRef(peer.membership, node).name;
  const itemOf = (at: number): string | undefined => {
    const item = manifest === null || job.taskCount === 1 ? undefined : taskItemAt(manifest, at);
    return item && (item.file ?? lineOf(item));
  };
  const isSilent = async (task: number): Promise<boolean> =>
    (await readErrorLine(peer, job.id, task, AbortSignal.timeout(errorLineMsMax)))?.text === '';
  const notices = [
    ...withheldNotices,
    ...(submitted && record ? sandboxNotices(record, submitted.failureRemarks.shown, hasCommandFailed) : []),
    ...(hasCommandFailed && submitted && record ? await missingInputNotices(record, submitted, isSilent) : []),
    ...peer.hooks.failuresOf(job.manifest),
    ...unreturnedNotices(job, detail.tasks, manifest !== null && expectsEveryChange(manifest)),
    ...localeNotices(record, peer.replica.state().inventory, nameOf),
    ...memoryNotices(record),
    ...messageNotices(record),
    ...(isBrief ? [] : repeatNotices(record, itemOf)),
    ...describeLeftOut(job, nameOf),
    ...describeSoleFailing(record, nameOf),
    ...checkpoints,
  ];

  const withNotices = notices.length > 0 ? { ...detail, notices } : detail;
  if (record?.counts.succeeded !== job.taskCount) return withNotices;
  return { ...withNotices, succeededOn: successfulWorkers(record).map((node) => nodeRef(peer.membership, node)) };
}
