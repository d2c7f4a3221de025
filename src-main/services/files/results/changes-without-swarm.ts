/** `skein undo` and `skein apply` on a machine that is in no swarm. The change logs and undo copies are the user's own, and suffice. */
import type { ChangeReportView } from '../../../../shared/contract/results.ts';
import { failureError, usageError } from '../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { applyChanges } from '../changes/apply-changes.ts';
import { ChangeRun } from '../changes/change-run.ts';
import { latestChangeIn } from '../changes/latest-change.ts';
import { locateLog } from '../changes/locate-log.ts';
import { undoChanges } from '../changes/undo-changes.ts';
import { FolderHistory } from '../history/folder-history.ts';
import { undoDays, type UndoStore } from '../history/undo-store.ts';
import { realFolder } from '../paths/real-path.ts';
import { FolderWriter } from '../writer/folder-writer.ts';
import { formatReport, notOnRecord, selectedJob, type ChangeRequestInput } from './change-requests.ts';
import { type ChangeAction, outcomeOf } from './folder-changes.ts';

export class ChangesWithoutSwarm {
  readonly #undo: UndoStore;
  readonly #store: ContentStore;
  readonly #requests = new KeyedMutex();

  constructor(undo: UndoStore, store: ContentStore) {
    this.#undo = undo;
    this.#store = store;
  }

  run(action: ChangeAction, request: ChangeRequestInput): Promise<Unrendered<ChangeReportView>> {
    return this.#requests.run('', () => this.#run(action, request));
  }

  async #run(action: ChangeAction, request: ChangeRequestInput): Promise<Unrendered<ChangeReportView>> {
    const { cwd, dryRun = false, force = false } = request;
    const store = this.#store;
    // A peer does this when it starts: a crash may have left files under temporary names.
    for (const parked of await this.#undo.withParkedFiles()) await new FolderWriter(parked, store).recover([]);

    const id = await selectedJob(request, {
      latestIn: async (folder) => latestChangeIn(await realFolder(folder), this.#undo, store),
      named: (selector) => this.#named(selector),
    });
    const log = (await this.#undo.list()).find(({ job }) => job === id)?.log;
    if (log === undefined) throw notOnRecord(id);
    const history = await FolderHistory.read(log);
    if (history.isEmpty) throw notOnRecord(id);

    const located = await locateLog(log, history, store, { cwd });
    const run = new ChangeRun(located, history, { store, mutex: new KeyedMutex(), isPreview: dryRun });
    if (action === 'undo') await undoChanges(run);
    else
      await applyChanges(run, {
        isRequested: true,
        isForced: force,
        hasJobSucceeded: ({ hasSucceeded }) => Promise.resolve(hasSucceeded),
      });
    return formatReport(id, outcomeOf(run));
  }

  /** There is no list of jobs, so `last` is the job that has last changed any folder. */
  async #named(selector: string): Promise<JobId> {
    if (selector !== 'last')
      throw usageError(msg('changes.needsJobOrFolder'), msg('changes.nameTheJob', { job: 'last' }));
    const latest = (await this.#undo.list()).toSorted((one, other) => one.writtenAt - other.writtenAt).at(-1);
    if (latest !== undefined) return latest.job;
    throw failureError('not-found', msg('changes.noneOnRecord'), msg('changes.keptFor', { days: undoDays }));
  }
}
