import { records } from '../../../formats/records.ts';
import { Ordinals } from '../../../store/ordinals.ts';
import { StoredRecord } from '../../../store/record.ts';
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
  /** Gives each job and each run of a workflow its place among the others. */
  readonly ordinals: Ordinals;
  close(): Promise<void>;
}

export function openLedger(options: LedgerOptions): Ledger {
  const tables = new LedgerTables(options);
  const { home, logger, clock } = options;
  const ordinals = new Ordinals(new StoredRecord(records.jobOrder, home, { logger }), clock);
  return {
    ordinals,
    files: new PlacedFiles(tables, options.store),
    tasks: new DoneTasks(tables, ordinals),
    disks: new KnownDisks(tables),
    close: () => tables.close(),
  };
}
