/** Finds the hidden entries of the user's home for which a worker must not show what an earlier task has left there. */
import { join } from 'node:path';
import { fallbackOnFailure } from '../../../../../shared/domain/failure.ts';
import { dataFolder } from '../../../../../shared/domain/view.ts';
import { hashedNamesMax } from '../../../../formats/view-requests.ts';
import { isDataName } from '../../../common/tool-folders.ts';
import type { JobConsent } from '../../../files/view/job-consent.ts';
import { childOf, lineageOf, nameOf, parentOf } from '../../../files/view/view-paths.ts';
import { isToolPathInHome } from '../../run/attempt/tool-paths.ts';

/** Tasks install into these, but they are not merely caches, so `isToolPathInHome` lacks them. */
const installations = ['.local/bin', '.nvm', '.config/nvm', '.pyenv', '.rbenv', '.asdf', '.sdkman', '.volta'];

/** `path` is relative to the home. */
const isCache = (path: string): boolean =>
  isToolPathInHome(path) ||
  installations.includes(path) ||
  (parentOf(path) === dataFolder && !isDataName(nameOf(path)));

/** A set-up may install into any hidden folder, and its tasks need that one. */
export async function hiddenEntriesOf(consent: JobConsent, hasSetup: boolean): Promise<string[]> {
  const { places, disk } = consent;
  const folders = new Set(places.foldersWithHiddenEntries());
  const found: string[] = [];
  for (const folder of folders) {
    const local = lineageOf(folder).includes(places.home) ? disk.localPathOf(folder) : null;
    if (local === null) continue;
    const names = await disk.namesOf({ path: folder, local }, hashedNamesMax).catch(fallbackOnFailure(null));
    for (const [name, { onDisk, isFolder }] of names === null || names === 'gone' ? [] : names) {
      const path = childOf(folder, name);
      const inHome = path.slice(places.home.length).replace(/^\//, '');
      if (!inHome.startsWith('.') || folders.has(path) || (isFolder && hasSetup)) continue;
      if (lineageOf(inHome).some(isCache)) continue;
      const worker = { isSubmitter: false, sharesDependencies: true };
      const { isKey, isExcluded, isNodeState } = consent.factsOf(
        { path, local: join(local, onDisk) },
        isFolder,
        worker,
      );
      if (!isKey && !isExcluded && !isNodeState) found.push(path);
    }
  }
  return found;
}
