import type { Answer, FolderAnswers } from '../../../../shared/contract/questions.ts';
import { subjectKey } from '../../../../shared/contract/subjects.ts';
import { records } from '../../../formats/records.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import { StoredRecord } from '../../../store/record.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { realFolder } from '../paths/real-path.ts';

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
    return (await this.#record.read()) ?? [];
  }

  async of(folder: string): Promise<readonly Answer[]> {
    const real = await realFolder(folder);
    return (await this.all()).find((entry) => entry.folder === real)?.answers ?? [];
  }

  /** Replaces earlier answers about the same subjects. */
  add(folder: string, answers: readonly Answer[]): Promise<void> {
    const dated = answers.map((answer) => ({ ...answer, at: this.#clock.wall() }));
    return this.#update(folder, (earlier) => [
      ...new Map([...earlier, ...dated].map((answer) => [subjectKey(answer.subject), answer])).values(),
    ]);
  }

  forget(folder: string): Promise<void> {
    return this.#update(folder, () => []);
  }

  #update(folder: string, change: (earlier: readonly Answer[]) => Answer[]): Promise<void> {
    return this.#mutex.run('', async () => {
      const real = await realFolder(folder);
      const answers = change(await this.of(real));
      const others = (await this.all()).filter((entry) => entry.folder !== real);
      await this.#record.write(answers.length === 0 ? others : [...others, { folder: real, answers }]);
    });
  }
}
