import { checkFencedWrites, checkTenures } from '../../test/checkers/fencing.ts';
import type { Operation } from '../../test/checkers/history.ts';
import { checkWindows } from '../../test/checkers/windowed-linearizability.ts';
import { checkWitness } from '../../test/checkers/log-order-witness.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';

/** Checks everything that the clients recorded, and records each problem as a violation. */
export function checkRecordedHistories(recorder: ChaosRecorder): void {
  const { tenures, effects } = recorder;
  const operations = recorder.operations.filter(({ key }) => !recorder.keysWithAnnouncedLoss.has(key));
  for (const part of partitionByOrder(operations))
    for (const problem of checkWitness(part)) recorder.violation(`witness: ${problem}`);
  const windows = checkWindows(operations);
  if (windows.verdict !== 'ok') recorder.violation(`linearizability is ${windows.verdict}: ${windows.detail}`);
  // If a holder's machine was suspended or killed, its tenure is recorded with zero length, because others may
  // legitimately overlap it.
  for (const problem of checkTenures(tenures, { exclusive: true })) recorder.violation(`holders: ${problem}`);
  for (const problem of checkFencedWrites(effects)) recorder.violation(`fencing: ${problem}`);
  const refused = effects.filter(({ accepted }) => !accepted).length;
  recorder.logAndPrint(
    `judged ${operations.length} operations (${windows.windows} windows, ${windows.configurations} configurations), ` +
      `${tenures.length} tenures, ${effects.length} writes under a lock, ${refused} of them stale and refused`,
  );
}

/**
 * Splits operations into groups that each have one total order. A lock's token may be the slot of a request made before
 * its user arrived, so tokens are compared only within one lock.
 */
const partitionByOrder = (operations: readonly Operation[]): Iterable<readonly Operation[]> =>
  Map.groupBy(operations, ({ kind, key }) => (kind === 'acquire' || kind === 'release' ? key : null)).values();
