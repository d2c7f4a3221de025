import { DoneTasks } from './done-tasks.ts';
import { KnownDisks } from './known-disks.ts';
import { LedgerTables, type LedgerOptions } from './ledger-tables.ts';
import { PlacedFiles } from './placed-files.ts';

/**
 * The lasting record of which tasks this machine's jobs have completed and which files they have delivered. It is independent of the job
 * log, the blob store and the swarm. A later run replaces the entries of an earlier one, so the ledger grows with the user's files and
 * not with the number of runs.
 */
export interface Ledger {
  readonly files: PlacedFiles;
  readonly tasks: DoneTasks;
  readonly disks: KnownDisks;
  close(): Promise<void>;
}

export function openLedger(options: LedgerOptions): Ledger {
  const tables = new LedgerTables(options);
  return {
    files: new PlacedFiles(tables, options.store),
    tasks: new DoneTasks(tables, options.clock),
    disks: new KnownDisks(tables),
    close: () => tables.close(),
  };
}
