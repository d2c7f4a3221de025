import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { failureError } from '../../../shared/domain/failure.ts';
import { checkDeparture, deleteState } from '../../compose/stopped-home.ts';
import { removeTree } from '../../os/own-folders.ts';
import { isHome, runtimeFiles } from '../../os/own-layout.ts';
import { removeEmptyFolder, removeFile } from '../../os/single-files.ts';
import { workspaceCacheOf } from '../../os/workspace-cache.ts';
import { homeFiles } from '../home-folder.ts';
import { takenRuntimeNames } from '../taken-names.ts';
import { isNodeAnswering } from './control-socket.ts';
import { claimHome } from './home-claim.ts';

/** Throws a FailureError if the swarm would lose something together with this home. */
export async function refuseIfNeeded(home: string): Promise<void> {
  if ((await checkDeparture(home)).keepsCopies)
    throw failureError(
      'precondition-failed',
      'This machine keeps results, checkpoints or messages for the swarm, perhaps their only copy.',
      'A running node passes them on when it leaves.',
    );
}

/** A user may have chosen a home that has other files too, so only Skein's are deleted. Fails if a node runs on it. */
export async function deleteData(home: string): Promise<void> {
  if (!isHome(home)) throw failureError('not-found', `${home} has no data of Skein, so nothing was deleted`);
  const claim = await claimHome(home, () => isNodeAnswering(home));
  const kept = [homeFiles.lock, ...takenRuntimeNames(home)];
  const cache = workspaceCacheOf(await realpath(home));
  await removeTree(cache);
  await deleteState(home);
  for (const name of runtimeFiles.keys()) if (!kept.includes(name)) await removeFile(join(home, name));
  await claim.release();
  // A home that is a mount point or a link stays, empty.
  await removeEmptyFolder(home).catch(() => undefined);
}
