import type { SkeinServices } from '../../../api/services.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { roughTime } from '../../../../shared/domain/rough-time.ts';
import { explainJob, explainTask } from '../../../core/tasks/explain.ts';
import { forTask, type Job, type Task } from '../../../core/tasks/job.ts';
import { whyNot, type Worker } from '../../../core/tasks/placement.ts';
import { nodeRef } from '../../common/names.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import { wordsInBraces } from '../../common/placeholders.ts';
import type { Delivery } from '../../files/delivery.ts';
import { absenceOf } from './absence.ts';
import { asFirstWaiting, placementOf, workersOf } from './jobs-view.ts';
import { outlookOf, type OutlookDependencies } from '../program-questions.ts';
import { prospectOf, sentenceOf } from './prospects.ts';
import { outcomeWords } from './task-words.ts';
import { standstillWords, whyNotNow } from './why-not-now.ts';

const historyTasksMax = 20;

type Explanation = Awaited<ReturnType<SkeinServices['tasks']['explain']>>;

export interface ExplainDependencies extends OutlookDependencies {
  readonly delivery: Delivery;
  readonly hints: PeerHints;
  readonly waker: {
    sleepers(): readonly Worker[];
    lastOf(node: NodeId): { readonly agoMs: number; readonly times: number } | null;
  };
}

/** Why a job or task stands as it stands, machine by machine, and what happened to it so far. */
export async function explain(peer: ExplainDependencies, known: Job, index: number | null): Promise<Explanation> {
  const job = await withAnswers(peer, known);
  const state = peer.replica.state();
  const view = placementOf(peer, job);
  const task = state.tasks.task(job.id, index ?? 0);
  const single = task !== null && (index !== null || job.taskCount === 1);
  const asking = single ? forTask(job, task.index) : asFirstWaiting(peer, job);
  const nameOf = (node: NodeId): string => nodeRef(peer.membership, node).name;
  const { sentence, machines } = single ? explainTask(view, job, task, nameOf) : explainJob(view, asking);
  const prospect = job.counts.waiting === 0 ? null : prospectOf(peer, job);
  const absence = absenceOf(peer, job, single ? task : null);
  const why =
    absence !== null
      ? `It waits: ${absence.reason}. ${absence.hint}`.trimEnd()
      : `${deputyWords(peer, job)}${prospect === null ? '' : `${sentenceOf(prospect.words)} `}${sentence}`;
  const restOfMachine = (node: NodeId): string | null => {
    const worker = view.workers.find((each) => each.node === node);
    return worker === undefined ? null : whyNotNow(asking, worker, peer.hints.restOf(node));
  };
  const standstill = single ? standstillWords(peer, job, task) : '';
  return {
    sentence: `${why}${standstill === '' ? '' : ` It ${standstill}.`}`,
    machines: [
      ...machines.map((machine) => ({
        node: nodeRef(peer.membership, machine.node),
        verdict: `${restOfMachine(machine.node) ?? machine.verdict}${unsignedWords(peer, job, machine.node)}`,
        eligible: machine.eligible,
        doneInMs: machine.doneInMs ?? undefined,
        distance: machine.distance ?? undefined,
      })),
      ...olderMachines(peer, job),
      ...sleepers(peer, asking),
    ],
    history: single
      ? taskHistory(peer, task)
      : state.tasks.tasksPage(job.id, 0, historyTasksMax).tasks.flatMap((each) => taskHistory(peer, each)),
  };
}

const deputyWords = (peer: ExplainDependencies, job: Job): string =>
  job.endedAt !== null || peer.jobs.view.isSubmitterPresent(job)
    ? ''
    : `${nodeRef(peer.membership, job.submitter).name} is away, and the others go on without it. `;

/** Machines that could run it once they are awake, and what was done about that. */
function sleepers(peer: ExplainDependencies, job: Job): Explanation['machines'] {
  if (job.counts.waiting === 0) return [];
  const able = peer.waker.sleepers().filter((worker) => whyNot(job, worker) === null);
  return able.map(({ node }) => ({
    node: nodeRef(peer.membership, node),
    verdict: sleepWords(peer, node),
    eligible: false,
  }));
}

function sleepWords(peer: ExplainDependencies, node: NodeId): string {
  const last = peer.waker.lastOf(node);
  if (last === null) return 'sleeps: it is woken when no other machine has room';
  const again = last.times === 1 ? '' : `, ${last.times} times so far`;
  return `woken up ${roughTime(last.agoMs)} ago${again}: not here yet`;
}

/** They work for the coordinator only, until they are updated. */
function olderMachines(peer: ExplainDependencies, { id }: Job): Explanation['machines'] {
  const log = peer.jobs.logs.all.find(({ state }) => state.tasks.job(id) !== null);
  return peer.membership
    .members()
    .filter((member) => log?.isOutdated(member.id))
    .map(({ id: node }) => ({
      node: nodeRef(peer.membership, node),
      verdict: 'waits for its update: its version of Skein takes tasks from the coordinator only',
      eligible: false,
    }));
}

/** While tasks wait, machines are asked for its program: the log knows only of those that were tried. */
async function withAnswers(peer: ExplainDependencies, job: Job): Promise<Job> {
  const isSame = wordsInBraces(job.spec.argv.slice(0, 1)).length === 0;
  if (job.counts.waiting === 0 || !isSame) return job;
  const { lacking, where } = await outlookOf(peer, job.spec, { index: 0 });
  return { ...job, lacking: new Set([...job.lacking, ...lacking]), where: new Set([...job.where, ...where]) };
}

/** For owners who named the submitter: nothing shows that the job is its own. */
function unsignedWords(peer: ExplainDependencies, job: Job, node: NodeId): string {
  const isNamed = workersOf(peer).some(
    (worker) =>
      worker.node === node && worker.accepts.from === 'listed' && worker.accepts.members.includes(job.submitter),
  );
  if (job.signature !== undefined || !isNamed || job.submitter === node) return '';
  return `; the job has no signature of ${nodeRef(peer.membership, job.submitter).name}, as it was submitted before every machine understood them`;
}

function taskHistory(peer: ExplainDependencies, task: Task): string[] {
  return task.attempts.map((attempt) => {
    const where = nodeRef(peer.membership, attempt.node).name;
    const end =
      attempt.endedAt === null
        ? attempt.state
        : `${attempt.state}${attempt.outcome === null ? '' : ` (${outcomeWords(attempt.outcome)})`}`;
    const what = `${task.job}.${task.index} attempt ${attempt.number} on ${where}, token ${attempt.token}: ${end}.`;
    return [what, ...(attempt.reason === '' ? [] : [`Chosen because: ${attempt.reason}.`])].join(' ');
  });
}
