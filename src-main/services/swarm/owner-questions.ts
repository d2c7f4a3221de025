import type { OwnerQuestion } from '../../../shared/contract/peers.ts';
import {
  answersMax,
  answerTo,
  ownProgram,
  waitsForOwner,
  type AcceptLimits,
  type AnswerSubject,
  type OwnerAnswer,
} from '../../../shared/domain/accept-limits.ts';
import { fail, FailureError, valueOf } from '../../../shared/domain/failure.ts';
import { jobId, type WallTime, type NodeId } from '../../../shared/domain/ids.ts';
import { shellWords } from '../../../shared/domain/shell-words.ts';
import { awaitedEnd } from '../../core/tasks/following.ts';
import { forTask, programOf, whyHeldBack, type Job } from '../../core/tasks/job.ts';
import { whyNot } from '../../core/tasks/placement.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/names.ts';
import type { Jobs } from '../jobs/jobs.ts';
import { workersFor } from '../jobs/views/jobs-view.ts';
import type { Replica } from '../log/replica.ts';
import type { OwnerPolicy } from './policy.ts';

/** What other machines take at once is no question. */
const patienceMs = 2_000;
/** What people read of a command. */
const commandCharsMax = 1_000;

type Owner = Pick<OwnerPolicy, 'accepts' | 'limits'>;

export interface QuestionDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: Jobs;
}

/** What waits until the owner of this machine says yes: one question for all that a machine submits to one program. */
export function questionsOf(peer: QuestionDependencies, owner: Owner, now: WallTime): OwnerQuestion[] {
  if (!owner.limits.asks) return [];
  const questions = new Map<string, OwnerQuestion>();
  for (const job of peer.replica.state().tasks.jobs()) {
    if (now - job.submittedAt < patienceMs || !isAsked(peer, owner, job)) continue;
    const program = programOf(job.spec);
    const key = `${job.submitter} ${program}`;
    const known = questions.get(key);
    const waiting = job.spec.eachMachine === true ? 1 : job.counts.waiting;
    if (known === undefined)
      questions.set(key, {
        ...{ id: job.id, jobs: [job.id], name: job.spec.name, program, tasks: waiting, since: job.submittedAt },
        machine: nodeRef(peer.membership, job.submitter),
        command: shellWords(job.spec.argv).slice(0, commandCharsMax),
      });
    else {
      known.jobs.push(job.id);
      known.tasks += waiting;
    }
  }
  return [...questions.values()];
}

/** Whether nothing but the word of the owner is missing for this machine to run what waits of a job. */
function isAsked(peer: QuestionDependencies, { accepts, limits }: Owner, job: Job): boolean {
  const { tasks } = peer.replica.state();
  const here = workersFor(peer, job).find(({ node }) => node === peer.self);
  if (job.counts.waiting === 0 || here === undefined) return false;
  const own = job.spec.eachMachine === true ? (job.spec.among?.indexOf(peer.self) ?? -1) : null;
  if (own !== null && tasks.task(job.id, own)?.state !== 'waiting') return false;
  if (whyHeldBack(job) !== null || awaitedEnd(tasks, job.spec) !== null) return false;
  // By what the owner says now, and also while the machine rests: who is there can answer.
  return whyNot(own === null ? job : forTask(job, own), { ...here, accepts, limits }) === waitsForOwner;
}

export interface Word {
  /** One of the jobs of a question. */
  readonly job: number;
  readonly yes: boolean;
  /** For good: about whatever that machine submits, or about its program, whoever asks. */
  readonly always?: Exclude<AnswerSubject, 'job'> | undefined;
}

/** The limits of an owner who has said this. Throws `not-found` for what waits for no word. */
export function withAnswer(peer: QuestionDependencies, owner: Owner, word: Word, now: WallTime): AcceptLimits {
  const { tasks } = peer.replica.state();
  const job = tasks.job(jobId(word.job));
  const question = questionsOf(peer, owner, now).find(({ jobs }) => jobs.includes(word.job));
  const isKnown = question !== undefined || (job !== null && answerTo(owner.limits, job) !== null);
  if (job === null || job.endedAt !== null || !owner.limits.asks || !isKnown)
    throw new FailureError(
      fail('not-found', `Job ${word.job} does not wait for your word.`, 'See what does: skein accept').failure,
    );
  const said = saidOf(word, job, question?.jobs.flatMap((id) => tasks.job(jobId(id)) ?? []) ?? [job]);
  const open = new Set<string>(tasks.jobs().flatMap(({ endedAt, manifest }) => (endedAt === null ? [manifest] : [])));
  const isOpen = ({ about, value }: OwnerAnswer): boolean => about !== 'job' || open.has(value);
  const isOther = (old: OwnerAnswer): boolean =>
    !said.some(({ about, value }) => about === old.about && value === old.value);
  const answers = [...owner.limits.answers.filter((old) => isOpen(old) && isOther(old)), ...said];
  if (answers.length <= answersMax) return { ...owner.limits, answers };
  throw new FailureError(
    fail(
      'limit-reached',
      `Up to ${answersMax} answers are kept.`,
      'Answer for good, with --always, or forget old answers: skein accept commands --ask-again',
    ).failure,
  );
}

function saidOf({ yes, always }: Word, job: Job, asked: readonly Job[]): readonly OwnerAnswer[] {
  if (always === undefined) return asked.map(({ manifest }) => ({ about: 'job', value: manifest, yes }));
  const value = always === 'machine' ? job.submitter : valueOf(ownProgram(job.spec.argv[0] ?? ''));
  return [{ about: always, value, yes }];
}
