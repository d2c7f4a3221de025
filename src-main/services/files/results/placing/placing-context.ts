import type { Clock } from '../../../../ports/clock.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { KeyedMutex } from '../../../common/concurrency.ts';
import type { UndoStore } from '../../history/undo-store.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type { ManifestStore } from '../../manifests/manifest-store.ts';
import type { ProjectLogs } from '../../projects/project-logs.ts';
import type { SubmissionRecords } from '../records/submission-records.ts';
import type { InterruptedAppends } from './interrupted-appends.ts';
import type { JobCaches } from './job-caches.ts';
import type { Producers } from './producers.ts';

export interface ResultPlacerOptions {
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly manifests: ManifestStore;
  readonly ledger: Ledger;
  readonly projectLogs: Pick<ProjectLogs, 'recordArriving'>;
  readonly undo: UndoStore;
  readonly runTool: RunTool;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The services that the steps of `ResultPlacer` use. */
export interface PlacingContext extends ResultPlacerOptions {
  readonly locks: KeyedMutex;
  readonly interruptedAppends: InterruptedAppends;
  readonly producers: Producers;
  readonly caches: JobCaches;
}
