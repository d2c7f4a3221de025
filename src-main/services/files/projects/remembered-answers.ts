import type { Answer, FolderAnswers } from '../../../../shared/contract/questions.ts';
import { sendsWholeFolder, subjectKey } from '../../../../shared/contract/subjects.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { records } from '../../../formats/records.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import { StoredRecord } from '../../../store/record.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { realFolder } from '../paths/real-path.ts';
import { isWideFolder } from '../paths/wide-folders.ts';

/** What the user has answered about the files that travel from each folder, by its real path. Methods throw a FailureError. */
export class RememberedAnswers {
  readonly #record: StoredRecord<readonly FolderAnswers[]>;
  readonly #clock: Pick<Clock, 'wall'>;
  readonly #mutex = new KeyedMutex();

  constructor(home: string, logger: Pick<Logger, 'warn'>, clock: Pick<Clock, 'wall'>) {
    this.#clock = clock;
    this.#record = new StoredRecord(records.answers, home, { logger });
  }

  async all(): Promise<readonly FolderAnswers[]> {
    const entries = await Promise.all((await this.#stored()).map(withoutWideFolder));
    return entries.filter(({ answers }) => answers.length > 0);
  }

  async of(folder: string): Promise<readonly Answer[]> {
    const real = await realFolder(folder);
    const entry = (await this.#stored()).find((each) => each.folder === real);
    return entry === undefined ? [] : (await withoutWideFolder(entry)).answers;
  }

  /** Replaces earlier answers about the same subjects. */
  async add(folder: string, answers: readonly Answer[]): Promise<void> {
    if (answers.some(sendsWholeFolder) && (await isWideFolder(folder)))
      throw failureError(
        'precondition-failed',
        msg('question.folderIsWide', { folder: readableName(folder) }),
        msg('question.sendWideFolder'),
      );
    const dated = answers.map((answer) => ({ ...answer, at: this.#clock.wall() }));
    return this.#update(folder, (earlier) => withAdded(earlier, dated));
  }

  forget(folder: string): Promise<void> {
    return this.#update(folder, () => []);
  }

  async #stored(): Promise<readonly FolderAnswers[]> {
    return (await this.#record.read()) ?? [];
  }

  #update(folder: string, change: (earlier: readonly Answer[]) => Answer[]): Promise<void> {
    return this.#mutex.run('', async () => {
      const real = await realFolder(folder);
      const answers = change(await this.of(real));
      const others = (await this.#stored()).filter((entry) => entry.folder !== real);
      await this.#record.write(answers.length === 0 ? others : [...others, { folder: real, answers }]);
    });
  }
}

/** Release 0.9 has remembered that a wide folder travels, and a folder may also have become wide since. */
async function withoutWideFolder({ folder, answers }: FolderAnswers): Promise<FolderAnswers> {
  const isVoid = answers.some(sendsWholeFolder) && (await isWideFolder(folder));
  return { folder, answers: isVoid ? answers.filter((answer) => !sendsWholeFolder(answer)) : answers };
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
