/** The open questions of this machine's jobs, and who is there to answer them. */
import { dirname, resolve } from 'node:path';
import type { Answer, PathAnswer, Reply, TaskQuestion } from '../../../../shared/contract/questions.ts';
import { FailureError, type Failure } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { Unrendered } from '../../../../shared/language/message.ts';
import type { ViewScope } from '../../../formats/job-records.ts';
import { unlessAborted } from '../../common/concurrency.ts';
import { containsHome } from '../paths/contains-home.ts';
import { statIfPresent } from '../paths/existence.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { realFolder, resolveExisting } from '../paths/real-path.ts';
import { isWideFolder } from '../paths/wide-folders.ts';
import type { RememberedAnswers } from '../projects/remembered-answers.ts';
import { describeQuestion, type DescribedQuestion } from './describe-question.ts';
import type { FileQuestion, Questioner } from './file-questions.ts';

export interface TaskQuestionsDependencies {
  readonly answers: Pick<RememberedAnswers, 'pathsOf' | 'addPath' | 'forgetPath'>;
  readonly nameOf: (node: NodeId) => string;
  readonly changed: () => void;
}

/** A client that follows one job, or as the window does, all of them. */
interface Follower {
  readonly job: JobId | null;
  readonly canAnswer: boolean;
}

interface Waiting extends DescribedQuestion {
  readonly asked: FileQuestion;
  readonly cannotAsk: boolean;
  readonly reply: PromiseWithResolvers<Reply | PathAnswer>;
}

const refusalsMax = 1_000;

export class TaskQuestions {
  readonly #dependencies: TaskQuestionsDependencies;
  /** By the question's id. A job has at most one. */
  readonly #waiting = new Map<string, Waiting>();
  readonly #followers = new Set<Follower>();
  /** For each job, the last question that has failed a task, until an answer covers it. */
  readonly #refusals = new Map<JobId, Pick<Waiting, 'asked' | 'shown' | 'failure'>>();

  constructor(dependencies: TaskQuestionsDependencies) {
    this.#dependencies = dependencies;
  }

  /** Throws a FailureError. */
  async questionerFor(job: JobId, view: ViewScope): Promise<Questioner> {
    const { answers } = this.#dependencies;
    const root = await realFolder(view.root);
    const cannotAsk = view.cannotAsk === true;
    return {
      remembered: await lastingAnswers(await answers.pathsOf(root)),
      remember: (answer) => answers.addPath(root, answer),
      isSomebodyThere: () => this.#audienceOf(job, cannotAsk) === 'present',
      ask: (question, signal) => this.#ask(question, root, cannotAsk, signal),
    };
  }

  open(job: JobId | null = null): Unrendered<TaskQuestion>[] {
    return [...this.#waiting.values()].map(({ shown }) => shown).filter((shown) => job === null || shown.job === job);
  }

  /** Why a task of the job has failed for want of an answer. */
  refusalOf(job: JobId): Failure | undefined {
    return this.#refusals.get(job)?.failure;
  }

  /** Counts the client until `signal` aborts. */
  follow(follower: Follower, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#followers.add(follower);
    this.#refuseUnanswerable();
    const leave = (): void => {
      this.#followers.delete(follower);
      this.#refuseUnanswerable();
    };
    signal.addEventListener('abort', leave, { once: true });
  }

  /** False if the question is no longer open. */
  answer(id: string, reply: Reply): boolean {
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined) this.#settle(waiting, reply);
    return waiting !== undefined;
  }

  /** Remembers an answer for the jobs of `folder`, and settles their questions that it covers. Throws a FailureError. */
  async answerPath(folder: string, given: string, travels: boolean): Promise<PathAnswer> {
    const root = await realFolder(folder);
    const path = await resolveExisting(given).catch(() => given);
    // A path that does not exist may become a folder.
    const isFile = (await statIfPresent(path).catch(() => null))?.isDirectory() === false;
    const isOnce = travels && !isFile && (await isWideFolder(path));
    const answer: PathAnswer = { type: isFile ? 'path' : 'folder', path, travels, ...(isOnce ? { isOnce } : {}) };
    await this.#dependencies.answers.addPath(root, answer);
    await this.#settleCovered(root, answer);
    return answer;
  }

  /** Settles the questions about secrets for which answers have been stored as for a submission. */
  async settleBySecrets(folder: string, answers: readonly Answer[]): Promise<void> {
    const root = await realFolder(folder);
    for (const { subject, travels } of answers)
      if (subject.type === 'secret')
        await this.#settleCovered(root, { type: 'path', path: resolve(root, subject.path), travels });
  }

  async #ask(asked: FileQuestion, root: string, cannotAsk: boolean, signal: AbortSignal): Promise<Reply | PathAnswer> {
    const { answers, nameOf, changed } = this.#dependencies;
    const { shown, failure } = await describeQuestion(asked, root, nameOf(asked.machine));
    // The user may have answered since the job began, for example for another job of the folder.
    const stored = await answers.pathsOf(root);
    for (const answer of stored.toSorted((one, other) => other.path.length - one.path.length))
      if ((await covers(answer, asked)) && !(await hasBecomeWide(answer))) return this.#use(root, answer);

    signal.throwIfAborted();
    const waiting: Waiting = { asked, shown, failure, cannotAsk, reply: Promise.withResolvers() };
    this.#waiting.set(shown.id, waiting);
    this.#refuseUnanswerable();
    changed();
    try {
      return await unlessAborted(waiting.reply.promise, signal);
    } finally {
      this.#waiting.delete(shown.id);
      changed();
    }
  }

  async #use(root: string, answer: PathAnswer): Promise<PathAnswer> {
    if (answer.isOnce === true) await this.#dependencies.answers.forgetPath(root, answer.path);
    return answer;
  }

  async #settleCovered(root: string, answer: PathAnswer): Promise<void> {
    for (const [job, { asked, shown }] of this.#refusals)
      if (shown.root === root && (await covers(answer, asked))) this.#refusals.delete(job);
    for (const waiting of this.#waiting.values())
      if (waiting.shown.root === root && (await covers(answer, waiting.asked)))
        this.#settle(waiting, await this.#use(root, answer));
  }

  #settle({ shown, reply }: Waiting, answer: Reply | PathAnswer): void {
    this.#waiting.delete(shown.id);
    reply.resolve(answer);
  }

  /** A script must not hang because a window is open somewhere, so only a terminal that follows the same job outweighs it. */
  #audienceOf(job: JobId, cannotAsk: boolean): 'present' | 'away' | 'script' {
    const followers = [...this.#followers];
    const ofJob = followers.filter((follower) => follower.job === job);
    if (cannotAsk) return 'script';
    if (ofJob.length > 0) return ofJob.some(({ canAnswer }) => canAnswer) ? 'present' : 'script';
    return followers.some((follower) => follower.job === null && follower.canAnswer) ? 'present' : 'away';
  }

  /** A task does without reading a settings file, so that question waits for nobody. */
  #refuseUnanswerable(): void {
    for (const { asked, shown, failure, cannotAsk, reply } of this.#waiting.values()) {
      const audience = this.#audienceOf(asked.job, cannotAsk);
      const isSetting = asked.reason === 'setting' && asked.access !== 'change';
      if (audience === 'present' || (audience === 'away' && !isSetting)) continue;
      if (!isSetting) this.#refusals.set(asked.job, { asked, shown, failure });
      for (const oldest of this.#refusals.keys()) if (this.#refusals.size > refusalsMax) this.#refusals.delete(oldest);
      this.#waiting.delete(shown.id);
      reply.reject(new FailureError(failure));
    }
  }
}

/** A sent folder holds back its secrets and settings files, and the home its subfolders. */
async function covers({ type, path, travels, isOnce }: PathAnswer, asked: FileQuestion): Promise<boolean> {
  if (path === asked.path) return true;
  if (type !== 'folder' || pathWithin(path, asked.path) === null) return false;
  if (!travels) return true;
  if (asked.folder === null) return false;
  return isOnce !== true || dirname(asked.path) === path || !(await containsHome(path));
}

/** For example because a disk has been mounted there. */
const hasBecomeWide = async ({ type, path, travels, isOnce }: PathAnswer): Promise<boolean> =>
  type === 'folder' && travels && isOnce !== true && (await isWideFolder(path));

/** An answer for one job is left to the first that needs it. */
async function lastingAnswers(answers: readonly PathAnswer[]): Promise<PathAnswer[]> {
  const lasting: PathAnswer[] = [];
  for (const answer of answers) if (answer.isOnce !== true && !(await hasBecomeWide(answer))) lasting.push(answer);
  return lasting;
}
