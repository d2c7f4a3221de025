import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore, Passed } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { removeWork, type AttemptFolder } from './attempt-folder.ts';

/** The next task comes as soon as the log has heard of an end, and its files are here. */
const vacantMs = 1_000;

interface Vacant {
  readonly folder: AttemptFolder;
  readonly submitter: NodeId;
  readonly forget: () => void;
  readonly left: (passed: Passed) => void;
}

export interface VacantFoldersOptions {
  readonly store: Pick<ContentStore, 'passOn'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Folders of ended tasks, for the next ones of their submitter: to empty and rename one costs a tenth of removing it and making another. */
export class VacantFolders {
  readonly #options: VacantFoldersOptions;
  readonly #all = new Set<Vacant>();

  constructor(options: VacantFoldersOptions) {
    this.#options = options;
  }

  /** Resolves once the files of the task are gone, with what another one has taken. */
  offer(folder: AttemptFolder, submitter: NodeId): Promise<Passed> {
    return new Promise((left) => {
      const forget = this.#options.clock.setTimer(vacantMs, () => void this.#leave(vacant, null));
      const vacant: Vacant = { folder, submitter, forget, left };
      this.#all.add(vacant);
    });
  }

  /** Whether `folder` is there now, and empty. */
  async take(folder: AttemptFolder, submitter: NodeId): Promise<boolean> {
    const vacant = [...this.#all].find((other) => other.submitter === submitter);
    return vacant !== undefined && (await this.#leave(vacant, folder)) !== 'nothing';
  }

  async removeAll(): Promise<void> {
    await Promise.all([...this.#all].map((vacant) => this.#leave(vacant, null)));
  }

  async #leave(vacant: Vacant, to: AttemptFolder | null): Promise<Passed> {
    const { store, logger } = this.#options;
    this.#all.delete(vacant);
    vacant.forget();
    const passed = to === null ? 'nothing' : await store.passOn({ from: vacant.folder, to });
    if (passed === 'nothing') await removeWork(vacant.folder, logger);
    vacant.left(passed);
    return passed;
  }
}
