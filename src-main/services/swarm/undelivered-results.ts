import { failureError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { listedJobs } from '../common/name-resolution.ts';
import type { ResultDelivery } from '../files/results/result-delivery.ts';
import type { Replica } from '../replica/replica.ts';

/** Throws if results have arrived that cannot be written to their folder, since leaving would discard them. */
export function refuseIfUndelivered({
  replica,
  delivery,
}: {
  readonly replica: Replica;
  readonly delivery: ResultDelivery;
}): void {
  const blocked = listedJobs(replica.state()).find(
    ({ id }) => delivery.undelivered(id) > 0 && (delivery.stateOf(id)?.error !== '' || delivery.reasonOf(id) !== null),
  );
  if (blocked === undefined) return;
  const message = msg('status.resultsUndelivered', { id: blocked.id });
  throw failureError('precondition-failed', message, msg('swarm.repairFolderOrForce'));
}
