/** The last step of placing: the sentences that tell the user about results that are not where, or what, one would expect. */
import { dirname, join } from 'node:path';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { isSameVersion } from '../../history/versions.ts';
import { formatProducer } from '../../ledger/runs.ts';
import { realPath } from '../../paths/real-path.ts';
import { splitFileOf } from '../../pieces/file-format.ts';
import { leadsOutside } from './accepted-changes.ts';
import type { TaskDelivery } from './task-delivery.ts';

export async function placementRemarks(delivery: TaskDelivery): Promise<readonly Text[]> {
  return [
    ...partialOutput(delivery),
    ...delivery.folder.remarks,
    ...(await editsElsewhere(delivery)),
    ...largerThanInput(delivery),
  ];
}

/** A failed task's results are in a subfolder. */
function partialOutput({ job, task, policy, subfolder, entries }: TaskDelivery): readonly Text[] {
  if (!task.failed || policy.placesFailedResults || entries.length === 0) return [];
  const producer = formatProducer({ job: job.id, taskCount: job.taskCount }, task.index);
  const id = task.isCancelled === true ? 'results.cancelledOutput' : 'results.partialOutput';
  return [msg(id, { task: producer, folder: subfolder ?? '' })];
}

/** An edited input has arrived at another path than it was read from, so that the original stays unchanged. */
async function editsElsewhere(delivery: TaskDelivery): Promise<readonly Text[]> {
  const { task, policy, run, subfolder, given, entries, namedOutputs, changes, difference, folder } = delivery;
  if (task.failed || policy.isApartFromInputs) return [];
  const remarks: Text[] = [];
  for (const file of filesOf(entries)) {
    const reachesOriginal = policy.changesOriginals && subfolder === null && !namedOutputs.has(file.path);
    if (folder.appended.has(file) || reachesOriginal) continue;
    const input = difference.givenVersion(file.path);
    const source = given.sourceOf(file.path);
    const path = join(run.folder, leadsOutside(file.path) ? '' : (subfolder ?? ''), file.path);
    if (input?.type !== 'file' || source === null || source === path) continue;
    if (!isSameVersion(input, changes.versionOf(file)) && (await realPath(dirname(path))) !== dirname(source))
      remarks.push(msg('results.editedElsewhere', { path: readableName(source), folder: readableName(dirname(path)) }));
  }
  return remarks;
}

/** A job that was meant to shrink its files has not. */
function largerThanInput({ job: { record }, task, given, entries }: TaskDelivery): readonly Text[] {
  if (record.expectSmaller !== true) return [];
  const inputBytes = splitFileOf(record.splits, task.index)?.source.bytes ?? given.bytes;
  return filesOf(entries)
    .filter(({ bytes }) => bytes > inputBytes)
    .map(({ path, bytes }) =>
      msg('results.largerThanInput', {
        path: readableName(path),
        size: byteAmount(bytes),
        original: byteAmount(inputBytes),
      }),
    );
}
