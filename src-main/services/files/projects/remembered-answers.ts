import { resolve } from 'node:path';
import type { Answer, FolderAnswers, PathAnswer, Subject } from '../../../../shared/contract/questions.ts';
import { sendsWholeFolder, subjectKey } from '../../../../shared/contract/subjects.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { records } from '../../../formats/records.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import { StoredRecord } from '../../../store/record.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { realFolder } from '../paths/real-path.ts';
import { isWideFolder } from '../paths/wide-folders.ts';

const pathAnswersMax = 10_000;

type Change = (earlier: FolderAnswers) => Omit<FolderAnswers, 'folder'>;

/** What the user has answered about the files that travel from each folder, by its real path. Methods throw a FailureError. */
export class RememberedAnswers {
  readonly #record: StoredRecord<readonly FolderAnswers[]>;
  /** The answers about the profile are kept under the node's home. */
  readonly #home: string;
  readonly #clock: Pick<Clock, 'wall'>;
  readonly #mutex = new KeyedMutex();

  constructor(home: string, logger: Pick<Logger, 'warn'>, clock: Pick<Clock, 'wall'>) {
    this.#clock = clock;
    this.#home = home;
    this.#record = new StoredRecord(records.answers, home, { logger });
  }

  async all(): Promise<readonly FolderAnswers[]> {
    // An answer to a task's question may still be on its way to the disk.
    const stored = await this.#mutex.run('', () => this.#stored());
    const entries = await Promise.all(stored.map(withoutWideFolder));
    return entries.filter(hasAnswers);
  }

  async of(folder: string): Promise<readonly Answer[]> {
    return (await this.#entryOf(folder)).answers;
  }

  async pathsOf(folder: string): Promise<readonly PathAnswer[]> {
    return (await this.#entryOf(folder)).paths ?? [];
  }

  /** By name, whether a variable of the login environment travels. */
  async aboutProfile(): Promise<ReadonlyMap<string, boolean>> {
    const answers = await this.of(this.#home);
    return new Map(
      answers.flatMap(({ subject, travels }) => (subject.type === 'profile' ? [[subject.name, travels]] : [])),
    );
  }

  /** Replaces earlier answers about the same subjects. */
  async add(folder: string, answers: readonly Answer[]): Promise<void> {
    const { profile, others } = Object.groupBy(answers, ({ subject }) =>
      subject.type === 'profile' ? 'profile' : 'others',
    );
    if (others !== undefined) await this.#add(folder, others);
    if (profile !== undefined) await this.#add(this.#home, profile);
  }

  async #add(folder: string, answers: readonly Answer[]): Promise<void> {
    if (answers.some(sendsWholeFolder) && (await isWideFolder(folder)))
      throw failureError(
        'precondition-failed',
        msg('question.folderIsWide', { folder: readableName(folder) }),
        msg('question.sendWideFolder'),
      );
    const dated = answers.map((answer) => ({ ...answer, at: this.#clock.wall() }));
    return this.#update(folder, ({ folder: real, answers: earlier, paths = [] }) => {
      const secrets = answers.flatMap(({ subject }) => (subject.type === 'secret' ? resolve(real, subject.path) : []));
      return { answers: withAdded(earlier, dated), paths: paths.filter(({ path }) => !secrets.includes(path)) };
    });
  }

  /** Replaces an earlier answer about the same path. Keeping a folder also withdraws the answers about what it holds. */
  addPath(folder: string, added: PathAnswer): Promise<void> {
    const keepsFolder = added.type === 'folder' && !added.travels;
    const isReplaced = ({ path }: PathAnswer): boolean =>
      path === added.path || (keepsFolder && pathWithin(added.path, path) !== null);
    return this.#update(folder, ({ answers, paths = [] }) => ({
      answers,
      paths: [...paths.filter((answer) => !isReplaced(answer)), added].slice(-pathAnswersMax),
    }));
  }

  forget(folder: string): Promise<void> {
    return this.#remove(folder, () => ({ answers: [] }));
  }

  forgetPath(folder: string, path: string): Promise<void> {
    return this.#remove(folder, ({ answers, paths = [] }) => ({
      answers,
      paths: paths.filter((answer) => answer.path !== path),
    }));
  }

  forgetSubject(folder: string, forgotten: Subject): Promise<void> {
    const key = subjectKey(forgotten);
    return this.#remove(forgotten.type === 'profile' ? this.#home : folder, ({ answers, paths }) => ({
      answers: answers.filter(({ subject }) => subjectKey(subject) !== key),
      paths,
    }));
  }

  async #entryOf(folder: string): Promise<FolderAnswers> {
    const real = await realFolder(folder);
    const entry = (await this.#stored()).find((each) => each.folder === real);
    return entry === undefined ? { folder: real, answers: [] } : withoutWideFolder(entry);
  }

  async #stored(): Promise<readonly FolderAnswers[]> {
    return (await this.#record.read()) ?? [];
  }

  #update(folder: string, change: Change): Promise<void> {
    return this.#mutex.run('', async () => this.#write(await this.#entryOf(folder), change));
  }

  /** A folder may have been replaced by a link since, so the path under which it is listed comes before the real one. */
  #remove(folder: string, change: Change): Promise<void> {
    return this.#mutex.run('', async () => {
      const listed = (await this.#stored()).find((entry) => entry.folder === folder);
      await this.#write(listed ?? (await this.#entryOf(folder)), change);
    });
  }

  async #write(earlier: FolderAnswers, change: Change): Promise<void> {
    const { answers, paths = [] } = change(earlier);
    const entry = { folder: earlier.folder, answers, ...(paths.length === 0 ? {} : { paths }) };
    const others = (await this.#stored()).filter((other) => other.folder !== entry.folder);
    await this.#record.write(hasAnswers(entry) ? [...others, entry] : others);
  }
}

const hasAnswers = ({ answers, paths = [] }: FolderAnswers): boolean => answers.length + paths.length > 0;

/** Release 0.9 has remembered that a wide folder travels, and a folder may also have become wide since. */
async function withoutWideFolder(entry: FolderAnswers): Promise<FolderAnswers> {
  const { folder, answers } = entry;
  const isVoid = answers.some(sendsWholeFolder) && (await isWideFolder(folder));
  return { ...entry, answers: isVoid ? answers.filter((answer) => !sendsWholeFolder(answer)) : answers };
}

/** "The whole folder" holds for every program, whichever one raised the question, so it replaces the answers for single ones. */
function withAdded(earlier: readonly Answer[], added: readonly Answer[]): Answer[] {
  const bySubject = new Map(earlier.map((answer) => [subjectKey(answer.subject), answer]));
  for (const answer of added) {
    const isForAll = sendsWholeFolder(answer);
    if (isForAll) for (const [key, { subject }] of bySubject) if (subject.type === 'folder') bySubject.delete(key);
    const subject = isForAll ? ({ type: 'folder' } as const) : answer.subject;
    bySubject.set(subjectKey(subject), { ...answer, subject });
  }
  return [...bySubject.values()];
}
