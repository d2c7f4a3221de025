import { join } from 'node:path';
import type { Ledger } from '../../../files/ledger/ledger.ts';

/**
 * For each path in the folder at the real path `root`, whether a task has created the file. It stays delivered when the user edits
 * it. A file of the user's that a task has only edited is not.
 */
export async function isDelivered(
  { ledger }: { readonly ledger: Pick<Ledger, 'files'> },
  root: string,
  paths: readonly string[],
): Promise<readonly boolean[]> {
  const absolutes = paths.map((path) => join(root, path));
  const results = await ledger.files.resultsAt(absolutes);
  return absolutes.map((path) => results.get(path)?.some(({ wasInput }) => !wasInput) === true);
}
