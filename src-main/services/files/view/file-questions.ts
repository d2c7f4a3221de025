/** The questions that a job's tasks raise while they run, and the answers that count for the job. */
import { dirname, resolve } from 'node:path';
import type { AnswerName, PathAnswer, Reply } from '../../../../shared/contract/questions.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import { containsHome } from '../paths/contains-home.ts';
import { isWideFolder } from '../paths/wide-folders.ts';
import type { Access, AskReason, ConsentFacts } from './consent-rules.ts';
import type { JobScope, MachineFolders } from './job-scope.ts';
import { lineageOf, parentOf, toViewPath } from './view-paths.ts';

export interface FileQuestion {
  readonly job: JobId;
  readonly machine: NodeId;
  /** The worker has chosen this text. It is short, and has no control characters. */
  readonly program: string;
  readonly access: Access;
  readonly reason: AskReason;
  /** The real path. */
  readonly path: string;
  readonly isFolder?: boolean;
  /** What the reply `folder` would send. Null for a secret or a settings file that is no data, which only an answer about itself sends. */
  readonly folder: string | null;
  /** The task has listed the folder that holds the path, or has changed several of its entries. */
  readonly isFolderWanted?: boolean;
}

/** The user of one job. */
export interface Questioner {
  /** The answers that were given for the job's folder before. */
  readonly remembered: readonly PathAnswer[];
  remember(answer: PathAnswer): Promise<void>;
  /** Whether somebody follows the job on a terminal or in the window. */
  isSomebodyThere(): boolean;
  /**
   * Waits for the reply, for as long as it takes. Throws a FailureError with `needs-answer` if there can be none, and withdraws the
   * question when `signal` aborts. If the user has stored an answer that covers the question instead, that is returned.
   */
  ask(question: FileQuestion, signal: AbortSignal): Promise<Reply | PathAnswer>;
}

/** Real paths, which are offered instead of the path's own folder. */
interface OfferedFolders {
  readonly wideFolder?: string | undefined;
  /** A program's folder in `~/.local/share`. */
  readonly dataFolder?: string | undefined;
}

export class FileQuestions {
  readonly #questioner: Questioner;
  readonly #machine: MachineFolders;
  readonly #byPath = new Map<string, boolean>();
  /** A sent folder gives its `tree`, or only the `entries` that lie directly in it. */
  readonly #byFolder = new Map<string, 'tree' | 'entries' | 'kept'>();
  /** The answers that say no, by the path that they are about. */
  readonly #refusals = new Map<string, AnswerName>();
  readonly #root: string;
  readonly #oneAtATime = new ConcurrencyLimiter(1);

  constructor({ root, answers, isProjectAnswered }: JobScope, machine: MachineFolders, questioner: Questioner) {
    this.#questioner = questioner;
    this.#machine = machine;
    this.#root = toViewPath(root);
    if (isProjectAnswered === true) this.#byFolder.set(this.#root, 'tree');
    for (const { subject, travels } of answers)
      if (subject.type === 'secret')
        this.#add({ type: 'path', path: resolve(root, subject.path), travels }, { subject });
    for (const answer of questioner.remembered) this.#add(answer);
  }

  factsOf(path: string): Pick<ConsentFacts, 'answer' | 'isInSentFolder' | 'isSomebodyThere'> {
    const isInSentFolder = this.#byFolder.size === 0 ? undefined : this.#travelsWithFolder(path);
    const travels = this.#byPath.get(path) ?? (isInSentFolder === false ? false : undefined);
    return {
      answer: travels === undefined ? undefined : travels ? 'yes' : 'no',
      isInSentFolder: isInSentFolder === true,
      isSomebodyThere: this.#questioner.isSomebodyThere(),
    };
  }

  /** The answer that keeps a path from the job: the one about itself, or about the nearest folder that stays. */
  answerAgainst(path: string): AnswerName | undefined {
    if (this.factsOf(path).answer !== 'no') return undefined;
    const keptFolder = lineageOf(path).find((folder) => this.#byFolder.get(folder) === 'kept');
    return this.#refusals.get(path) ?? (keptFolder === undefined ? undefined : this.#refusals.get(keptFolder));
  }

  /**
   * The job has one question at a time, and each is asked only if `isOpen` still holds at its turn. So equal questions of several
   * tasks are asked once, and an answer for a folder settles those that wait.
   * Throws as `Questioner.ask` does.
   */
  settle(
    { wideFolder, dataFolder, ...asked }: Omit<FileQuestion, 'folder'> & OfferedFolders,
    isOpen: () => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    return this.#oneAtATime.run(async () => {
      signal.throwIfAborted();
      if (!isOpen()) return;
      const { path, access, reason } = asked;
      const isAboutItself = reason === 'secret' || (reason === 'setting' && dataFolder === undefined);
      const folder = isAboutItself ? null : (dataFolder ?? wideFolder ?? (access === 'list' ? path : dirname(path)));
      const reply = await this.#questioner.ask({ ...asked, folder }, signal);
      if (typeof reply === 'object') await this.#adopt(reply, path);
      else if (reply === 'folder' && folder !== null) await this.#sendFolder(folder);
      else await this.#remember({ type: 'path', path, travels: reply !== 'no' });
    });
  }

  /** The nearest folder with an answer decides. Keeping one around the job's folder leaves the job its own files. */
  #travelsWithFolder(path: string): boolean | undefined {
    let isInRoot = false;
    for (const folder of lineageOf(path)) {
      const answer = this.#byFolder.get(folder);
      if (answer === 'tree' || (answer === 'entries' && (folder === path || folder === parentOf(path)))) return true;
      if (answer === 'kept' && !isInRoot) return false;
      isInRoot ||= folder === this.#root;
    }
    return undefined;
  }

  async #adopt(answer: PathAnswer, asked: string): Promise<void> {
    this.#byPath.set(toViewPath(asked), answer.travels);
    if (answer.isOnce === true) await this.#sendForThisJob(answer.path);
    else this.#add(answer);
  }

  /** A wide folder gains unrelated files all the time, so it is sent for this job only. */
  async #sendFolder(folder: string): Promise<void> {
    const { env, home } = this.#machine;
    if (await isWideFolder(folder, env, home)) await this.#sendForThisJob(folder);
    else await this.#remember({ type: 'folder', path: folder, travels: true });
  }

  async #sendForThisJob(folder: string): Promise<void> {
    // Whoever says "its folder" about `~/notes.txt` does not mean all their files.
    this.#byFolder.set(toViewPath(folder), (await containsHome(folder, this.#machine.home)) ? 'entries' : 'tree');
  }

  async #remember(answer: PathAnswer): Promise<void> {
    this.#add(answer);
    await this.#questioner.remember(answer);
  }

  #add({ type, path, travels }: PathAnswer, name: AnswerName = { path }): void {
    if (!travels) this.#refusals.set(toViewPath(path), name);
    this.#byPath.set(toViewPath(path), travels);
    if (type === 'folder') this.#byFolder.set(toViewPath(path), travels ? 'tree' : 'kept');
  }
}
