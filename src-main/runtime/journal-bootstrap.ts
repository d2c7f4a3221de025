import { ok, type Result } from '../../shared/domain/failure.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import type { RecoveredNodeData } from '../core/node/messages.ts';
import { foundingSnapshot } from '../core/node/founding-snapshot.ts';
import type { Journal, OpenedJournal } from '../ports/journal.ts';
import { decodeJournal, encodeSnapshot } from '../wire/journal-records.ts';

/**
 * Decodes the state saved in a journal. After `corrupt` or `unsupported-version`, the node must not vote from this
 * journal.
 */
export const recoverFromJournal = (opened: OpenedJournal): Result<RecoveredNodeData> => decodeJournal(opened.records);

/** Writes the first snapshot of a new swarm, whose only voter is its founder. Resolves once it is on disk. */
export function writeFoundingSnapshot(
  journal: Journal,
  founder: { readonly self: { readonly node: NodeId; readonly incarnation: string }; readonly rank: number },
): Promise<Result<RecoveredNodeData>> {
  const snapshot = foundingSnapshot(founder.self, founder.rank);
  return new Promise((resolve) => {
    journal.replaceHead(encodeSnapshot(snapshot), (failure) => {
      resolve(failure === undefined ? ok({ snapshot, facts: [] }) : { ok: false, failure });
    });
  });
}
