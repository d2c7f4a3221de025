import { isCommandLauncher } from '../../../shared/domain/command-launchers.ts';
import { specOn } from '../../../shared/domain/environment.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import type { ConsentRequest, Policy } from '../../../shared/contract/peers.ts';
import {
  consentsMax,
  findConsent,
  parseLocalExecutable,
  awaitsConsent,
  whyDeclined,
  type AcceptLimits,
  type ConsentSubject,
  type OwnerConsent,
} from '../../../shared/domain/accept-limits.ts';
import { unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import { isCommandHidden } from '../../../shared/domain/hidden-command.ts';
import { jobId, type WallTime, type NodeId } from '../../../shared/domain/ids.ts';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import { msg } from '../../../shared/language/msg.ts';
import { describeUnmetDependencies } from '../../core/tasks/job-dependencies.ts';
import { narrowJobToTask, executableNameOf, whyHeldBack, type Job } from '../../core/tasks/job.ts';
import { whyIneligible } from '../../core/tasks/placement.ts';
import type { OwnerPolicy } from '../../formats/owner-policy.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { JobManager } from '../jobs/assign/job-manager.ts';
import type { JobSecrets } from '../jobs/variables/job-secrets.ts';
import { workersFor } from '../jobs/views/jobs-view.ts';
import type { Replica } from '../replica/replica.ts';

/** The owner is not asked about a job that other machines pick up within this time. */
const askDelayMs = 2_000;
/** How much of a command is shown to the owner. */
const commandCharsMax = 1_000;

type Owner = Pick<OwnerPolicy, 'accepts' | 'limits'>;

export interface QuestionDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: JobManager;
  readonly jobSecrets: Pick<JobSecrets, 'specOrFetch'>;
}

/** An owner who is asked sees the command, although the job has not run on this machine. */
const withCommand = ({ jobSecrets }: QuestionDependencies, job: Job): Job => ({
  ...job,
  spec: jobSecrets.specOrFetch(job),
});

/** Lists the jobs that wait for the owner's approval, as one question per submitter and executable. */
export function pendingApprovals(peer: QuestionDependencies, owner: Owner, now: WallTime): ConsentRequest[] {
  if (!owner.limits.asks) return [];
  const questions = new Map<string, ConsentRequest>();
  // Oldest first, so that a new question does not take the place of the one that the owner is about to answer.
  for (const listed of peer.replica
    .state()
    .tasks.jobs()
    .toSorted((one, other) => one.submittedAt - other.submittedAt)) {
    if (listed.counts.waiting === 0 || now - listed.submittedAt < askDelayMs) continue;
    const job = withCommand(peer, listed);
    if (isCommandHidden(job.spec) || !awaitsApproval(peer, owner, job)) continue;
    const program = executableNameOf(job.spec);
    const commands = commandsOf(specOn(job.spec, peer.self));
    // A shell's name says nothing, so approving one of its lines must not approve others unseen.
    const key = `${job.submitter} ${isCommandLauncher(program) ? commands : program}`;
    const known = questions.get(key);
    const waiting = job.spec.eachMachine === true ? 1 : job.counts.waiting;
    if (known === undefined)
      questions.set(key, {
        id: job.id,
        jobs: [job.id],
        name: job.spec.name,
        program,
        tasks: waiting,
        since: job.submittedAt,
        machine: nodeRef(peer.membership, job.submitter),
        command: commands.slice(0, commandCharsMax),
      });
    else {
      known.jobs.push(job.id);
      known.tasks += waiting;
    }
  }
  return [...questions.values()];
}

/** Lists the unfinished jobs that the owner has declined, so that they can take that back. */
export function declinedJobs(peer: QuestionDependencies, limits: AcceptLimits): NonNullable<Policy['declined']> {
  return peer.replica
    .state()
    .tasks.jobs()
    .filter((job) => job.endedAt === null && whyDeclined(limits, job) !== null)
    .map((job) => withCommand(peer, job))
    .map(({ id, submitter, spec }) => ({
      id,
      machine: nodeRef(peer.membership, submitter),
      command: commandsOf(specOn(spec, peer.self)).slice(0, commandCharsMax),
    }));
}

/** Whether the owner's approval is all that keeps this machine from running the job's waiting tasks. */
function awaitsApproval(peer: QuestionDependencies, { accepts, limits }: Owner, job: Job): boolean {
  const { tasks } = peer.replica.state();
  const localWorker = workersFor(peer, job).find(({ node }) => node === peer.self);
  if (localWorker === undefined) return false;
  const own = job.spec.eachMachine === true ? (job.spec.among?.indexOf(peer.self) ?? -1) : null;
  if (own !== null && tasks.task(job.id, own)?.state !== 'waiting') return false;
  if (whyHeldBack(job) !== null || describeUnmetDependencies(tasks, job.spec) !== null) return false;
  // Use the owner's current policy, even while the machine is unavailable: an owner who is at the machine can answer.
  return awaitsConsent(
    whyIneligible(own === null ? job : narrowJobToTask(job, own), { ...localWorker, accepts, limits }),
  );
}

export interface OwnerDecision {
  /** The id of any job in the question. */
  readonly job: number;
  readonly yes: boolean;
  /** Makes the answer permanent: for everything from the same submitter, or for this executable whoever submits it. */
  readonly always?: Exclude<ConsentSubject, 'job'> | undefined;
}

/** Returns the accept limits with the owner's decision added. Throws `not-found` if the job is not waiting for approval. */
export function applyOwnerDecision(
  peer: QuestionDependencies,
  owner: Owner,
  decision: OwnerDecision,
  now: WallTime,
): AcceptLimits {
  const { tasks } = peer.replica.state();
  const job = tasks.job(jobId(decision.job));
  const question = pendingApprovals(peer, owner, now).find(({ jobs }) => jobs.includes(decision.job));
  if (job === null || job.endedAt !== null || !mayAnswer(peer, owner, job))
    throw failureError('not-found', msg('swarm.noApprovalPending', { job: decision.job }), msg('swarm.listApprovals'));
  const newAnswers = toAnswers(decision, job, question?.jobs.flatMap((id) => tasks.job(jobId(id)) ?? []) ?? [job]);
  return withAnswers(peer, owner.limits, newAnswers);
}

/** Returns the accept limits with a no to this job, about which the owner need not have been asked. */
export const withDeclinedJob = (peer: QuestionDependencies, limits: AcceptLimits, { manifest }: Job): AcceptLimits =>
  withAnswers(peer, limits, [{ about: 'job', value: manifest, yes: false }]);

/** Also drops the answers about jobs that have ended. Throws `limit-reached`. */
function withAnswers(
  { replica }: QuestionDependencies,
  limits: AcceptLimits,
  newAnswers: readonly OwnerConsent[],
): AcceptLimits {
  const { tasks } = replica.state();
  const open = new Set<string>(tasks.jobs().flatMap(({ endedAt, manifest }) => (endedAt === null ? [manifest] : [])));
  const isOpen = ({ about, value }: OwnerConsent): boolean => about !== 'job' || open.has(value);
  const isOther = (old: OwnerConsent): boolean =>
    !newAnswers.some(({ about, value }) => about === old.about && value === old.value);
  const answers = [...limits.answers.filter((old) => isOpen(old) && isOther(old)), ...newAnswers];
  if (answers.length <= consentsMax) return { ...limits, answers };
  throw failureError(
    'limit-reached',
    msg('swarm.tooManyAnswers', { max: consentsMax }),
    msg('swarm.answerPermanently'),
  );
}

/** A no outlasts the asking, so it can be taken back even if the owner is no longer asked. */
function mayAnswer(peer: QuestionDependencies, owner: Owner, job: Job): boolean {
  if (whyDeclined(owner.limits, job) !== null) return true;
  return owner.limits.asks && (awaitsApproval(peer, owner, job) || findConsent(owner.limits, job) !== null);
}

function toAnswers({ yes, always }: OwnerDecision, job: Job, asked: readonly Job[]): readonly OwnerConsent[] {
  if (always === undefined) return asked.map(({ manifest }) => ({ about: 'job', value: manifest, yes }));
  const value = always === 'machine' ? job.submitter : unwrapResult(parseLocalExecutable(job.spec.argv[0] ?? ''));
  return [{ about: always, value, yes }];
}

/** Everything that a job would run on this machine. */
const commandsOf = ({ environment, setup, argv }: JobSpec): string =>
  [
    environment ? quoteShellCommand(['micromamba', 'install', ...environment.packages]) : [],
    setup ?? [],
    quoteShellCommand(argv),
  ]
    .flat()
    .join(' && ');
