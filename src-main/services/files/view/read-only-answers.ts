/** A yes about a path lets tasks read and change it. This finds the exceptions, such as settings files, whose changes are dropped. */
import type { FolderAnswers, ListedAnswers } from '../../../../shared/contract/questions.ts';
import { verdictOf } from './consent-rules.ts';
import type { MachineFolders } from './job-scope.ts';
import { Places } from './places.ts';
import { toViewPath } from './view-paths.ts';

export async function markReadOnly(entry: FolderAnswers, machine: MachineFolders): Promise<ListedAnswers> {
  const { folder, paths = [] } = entry;
  const allowed = paths.filter(({ travels }) => travels);
  if (allowed.length === 0) return entry;
  const places = await Places.of({ folder, root: folder, typed: [] }, machine);
  const readOnly = allowed
    .filter(({ type, path }) => {
      const facts = places.factsOf(toViewPath(path), type === 'folder');
      return verdictOf({ ...facts, access: 'change', answer: 'yes' }).action !== 'send';
    })
    .map(({ path }) => path);
  return readOnly.length === 0 ? entry : { ...entry, readOnly };
}
