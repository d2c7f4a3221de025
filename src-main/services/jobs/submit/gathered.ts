import { FailureError, fail, valueOf } from '../../../../shared/domain/failure.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import { readSelector } from '../../common/names.ts';
import type { RunningPeer } from '../../common/running-peer.ts';
import { selectFiles } from '../../files/file-selection.ts';
import type { SelectedEntry } from '../../files/folder-walk.ts';
import { JobResults } from '../../files/results.ts';

/**
 * What jobs of this machine brought back, as inputs of another: under the names that it has in their folders. Throws
 * `precondition-failed` before all of it is there.
 */
export async function gatheredResults(
  peer: RunningPeer,
  selectors: readonly string[],
): Promise<readonly SelectedEntry[]> {
  const entries: SelectedEntry[] = [];
  for (const selector of selectors) entries.push(...(await resultsOf(peer, selector)));
  return entries;
}

async function resultsOf(peer: RunningPeer, selector: string): Promise<readonly SelectedEntry[]> {
  const state = peer.replica.state();
  const { job: id, index } = readSelector(state, peer.self, selector);
  const job = state.tasks.job(id);
  if (index !== null) refuse(`${selector} is a task.`, 'Gather the results of whole jobs.');
  if (job === null || job.submitter !== peer.self)
    refuse(`The results of job ${id} are not on this machine.`, 'Gather them on the machine that submitted the job.');
  if (job.endedAt === null || (peer.delivery.stateOf(id)?.pending ?? 0) > 0)
    refuse(`The results of job ${id} are not there yet.`, `Wait for them: skein wait ${id}`);
  if (job.state !== 'succeeded')
    refuse(`Job ${id} has not succeeded: ${job.state}.`, `Run what failed again: skein retry ${id}`);
  const results = await JobResults.of(peer, job);
  const places: string[] = [];
  for (let from: number | null = 0; results !== null && from !== null;) {
    const page = await results.page(from);
    for (const { task, name, place, state: now } of page.files) {
      if (state.tasks.task(id, task)?.state !== 'succeeded') continue;
      if (now === 'gone') refuse(`${name} of job ${id} is gone.`, `Have it made again: skein again ${id}`);
      places.push(place);
    }
    from = page.next;
  }
  if (results === null || places.length === 0)
    refuse(`Job ${id} has brought nothing back.`, 'Name what it makes with --output.');
  const selecting = { looks: peer.store.looks, cwd: results.folder, foldersWhole: false, filesMax: tasksPerJobMax };
  return valueOf(await selectFiles(places, selecting)).entries;
}

function refuse(message: string, hint: string): never {
  throw new FailureError(fail('precondition-failed', message, hint).failure);
}
