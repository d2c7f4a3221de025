/** The questions that a job's tasks raise while they run, and the answers that count for the job. */
import { dirname, resolve } from 'node:path';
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
  /** What the reply `folder` would send. Null for a secret or a settings file, which only an answer about itself sends. */
  readonly folder: string | null;
}

export type Reply = 'file' | 'folder' | 'no';

/** `path` is a real one. */
export type PathAnswer =
  | { readonly type: 'path'; readonly path: string; readonly travels: boolean }
  /** The folder is sent with everything below it. */
  | { readonly type: 'folder'; readonly path: string };

/** The user of one job. */
export interface Questioner {
  /** The answers that were given for the job's folder before. */
  readonly remembered: readonly PathAnswer[];
  remember(answer: PathAnswer): Promise<void>;
  /** Whether somebody follows the job on a terminal or in the window. */
  isSomebodyThere(): boolean;
  /**
   * Waits for the reply, for as long as it takes. Throws a FailureError with `needs-answer` if there can be none, and withdraws the
   * question when `signal` aborts.
   */
  ask(question: FileQuestion, signal: AbortSignal): Promise<Reply>;
}

export class FileQuestions {
  readonly #questioner: Questioner;
  readonly #machine: MachineFolders;
  readonly #byPath = new Map<string, boolean>();
  /** `entries` reaches only what lies directly in the folder. */
  readonly #sentFolders = new Map<string, 'tree' | 'entries'>();
  readonly #oneAtATime = new ConcurrencyLimiter(1);

  constructor({ root, answers }: JobScope, machine: MachineFolders, questioner: Questioner) {
    this.#questioner = questioner;
    this.#machine = machine;
    for (const { subject, travels } of answers)
      if (subject.type === 'secret') this.#add({ type: 'path', path: resolve(root, subject.path), travels });
    for (const answer of questioner.remembered) this.#add(answer);
  }

  factsOf(path: string): Pick<ConsentFacts, 'answer' | 'isInSentFolder' | 'isSomebodyThere'> {
    const travels = this.#byPath.get(path);
    const isSent = (folder: string): boolean =>
      this.#sentFolders.has(folder) &&
      (this.#sentFolders.get(folder) === 'tree' || folder === path || folder === parentOf(path));
    return {
      answer: travels === undefined ? undefined : travels ? 'yes' : 'no',
      isInSentFolder: this.#sentFolders.size > 0 && lineageOf(path).some(isSent),
      isSomebodyThere: this.#questioner.isSomebodyThere(),
    };
  }

  /**
   * The job has one question at a time, and each is asked only if `isOpen` still holds at its turn. So equal questions of several
   * tasks are asked once, and an answer for a folder settles those that wait. Throws as `Questioner.ask` does.
   */
  settle(asked: Omit<FileQuestion, 'folder'>, isOpen: () => boolean, signal: AbortSignal): Promise<void> {
    return this.#oneAtATime.run(async () => {
      signal.throwIfAborted();
      if (!isOpen()) return;
      const { path, access, reason } = asked;
      const isAboutItself = reason === 'secret' || reason === 'setting';
      const folder = isAboutItself ? null : access === 'list' ? path : dirname(path);
      const reply = await this.#questioner.ask({ ...asked, folder }, signal);
      if (reply === 'folder' && folder !== null) await this.#sendFolder(folder);
      else await this.#remember({ type: 'path', path, travels: reply !== 'no' });
    });
  }

  /** A wide folder gains unrelated files all the time, so it is sent for this job only. */
  async #sendFolder(folder: string): Promise<void> {
    const { env, home } = this.#machine;
    if (!(await isWideFolder(folder, env, home))) return this.#remember({ type: 'folder', path: folder });
    // Whoever says "its folder" about `~/notes.txt` does not mean all their files.
    this.#sentFolders.set(toViewPath(folder), (await containsHome(folder, home)) ? 'entries' : 'tree');
  }

  async #remember(answer: PathAnswer): Promise<void> {
    this.#add(answer);
    await this.#questioner.remember(answer);
  }

  #add(answer: PathAnswer): void {
    if (answer.type === 'path') this.#byPath.set(toViewPath(answer.path), answer.travels);
    else this.#sentFolders.set(toViewPath(answer.path), 'tree');
  }
}
