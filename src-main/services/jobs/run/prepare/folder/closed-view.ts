import type { ViewDetails } from '../../../../../../shared/domain/view.ts';
import type { ChangeReceiver } from '../../../../../formats/view-changes.ts';
import type { ViewJournal } from '../../../../../ports/view-journal.ts';

/** What a task has done in its view. Its folder then has the changes in the job's folder, as far as they have content. */
export interface ClosedView {
  readonly details: ViewDetails;
  /** Without the changes in the worker's own places: system folders, caches and the private part of `/tmp`. */
  readonly journal: ViewJournal;
  /** The files that it has changed in hidden entries of the home which the submitter has too. These changes are dropped. */
  readonly unreturned: readonly string[];
  /** The files that a successful task has left in the private part of `/tmp`, and that are not returned. */
  readonly droppedTemporary: readonly string[];
  /** What the task's absolute paths into the view began with. Empty if the view was its root. */
  readonly prefix: string;
  /** The submitter, which judges the changes. */
  readonly receiver: ChangeReceiver;
  /** Where an entry that the task has created or edited is on this machine, until the attempt ends. */
  localPathOf(path: string): string;
}
