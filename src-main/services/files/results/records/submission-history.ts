/** What is known about one of this machine's submissions: its record, and what has happened to its results since. */
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import { AttemptNumberMap } from '../../../../core/delivery/attempt-map.ts';
import type { Settlement } from '../../../../formats/change-log.ts';
import type { SubmissionRecord, RefreshedInputs } from '../../../../formats/job-records.ts';
import type { AbsentInput } from '../../inputs/source-files.ts';
import { AppendOffsets } from '../placing/appended-results.ts';
import { ResultNotices } from './result-notices.ts';

/** A submission record with the events appended since. Updated live as further events are recorded. */
export interface SubmissionHistory extends SubmissionRecord {
  /** Attempts whose outputs have arrived. */
  readonly received: Pick<AttemptNumberMap, 'has' | 'names' | 'ofTask' | 'size'>;
  /** Attempts whose outputs have been written to their folder. */
  readonly delivered: Pick<AttemptNumberMap, 'has' | 'names' | 'ofTask' | 'size'>;
  /** Attempts that are received and not delivered. */
  readonly waiting: Pick<AttemptNumberMap, 'has' | 'names' | 'size'>;
  /**
   * Delivered attempts with results that have not been written yet, because they wait for `skein apply` or are renamed
   * inputs. When the job has ended, the inputs are moved, and the results are written only if that fails.
   */
  readonly postponed: ReadonlySet<string>;
  /** Attempts that get no folder of their own despite `perTask`, because they only appended to the outputs that tasks share. */
  readonly inJobFolder: ReadonlySet<string>;
  /** The result lists that are stored as blobs. */
  readonly listBlobs: readonly ContentHash[];
  /** Attempts for which a message was sent to the `resultsTo` queue. */
  readonly published: ReadonlySet<string>;
  /** The attempts whose own results were replaced when the pieces of their file were joined. */
  readonly joined: ReadonlySet<string>;
  /** The attempts whose results wait to be joined in the results folder instead of the store. */
  readonly spilled: ReadonlySet<string>;
  /** By attempt. Any other attempt had the inputs of the submission. */
  readonly refreshed: ReadonlyMap<string, RefreshedInputs>;
  readonly appendOffsets: Pick<AppendOffsets, 'of' | 'isCertain' | 'textsOf' | 'wholeAttemptOf'>;
  /** Whether the job's change log has anything that its summary may have to mention. */
  readonly hasChanges?: boolean;
  /** In a job with `resultsTo` or a lock: the tasks with changes that wait for the settlement, which may fail them. */
  readonly unsettledTasks: ReadonlySet<number>;
  readonly settlement?: Settlement | undefined;
  /** Whether Skein holds the job because its results cannot be placed. */
  readonly ownsHold?: boolean;
  /** The missing input for which Skein holds the job. */
  readonly absent?: AbsentInput | undefined;
  /** Sentences for the user about where outputs were placed. */
  readonly notices: Pick<ResultNotices, 'shown' | 'isBeside'>;
  /** What workers have said about why their tasks may have failed. */
  readonly failureRemarks: Pick<ResultNotices, 'shown'>;
  /** The first folders that have got results, without those inside one another. Empty unless the job uses a view. */
  readonly places: readonly string[];
  /** Whether the job had ended when the log was last checked. Failed tasks may still be rerun. */
  readonly ended: boolean;
  /** The job's progress when it was last copied into the ledger. */
  readonly inLedger?: string;
  /** The latest job that was submitted for this job's failed tasks. */
  readonly rerunAs?: number;
}

/** The same, as `SubmissionRecords` holds it. Only that class and `submission-events.ts` change it. */
export interface LiveHistory extends SubmissionRecord {
  /** For each attempt, the file offset of the line with its result list. */
  readonly received: AttemptNumberMap;
  readonly delivered: AttemptNumberMap;
  readonly waiting: AttemptNumberMap;
  readonly postponed: Set<string>;
  readonly inJobFolder: Set<string>;
  readonly listBlobs: ContentHash[];
  readonly published: Set<string>;
  readonly joined: Set<string>;
  readonly spilled: Set<string>;
  readonly refreshed: Map<string, RefreshedInputs>;
  /** For each attempt, the file offset of the line with those changes. */
  readonly accepted: AttemptNumberMap;
  readonly appendOffsets: AppendOffsets;
  absent?: AbsentInput | undefined;
  readonly notices: ResultNotices;
  readonly failureRemarks: ResultNotices;
  readonly places: string[];
  splits?: SubmissionRecord['splits'];
  existing?: string | undefined;
  /** `existing` as it was at submission. */
  readonly existingAtFirst: string | undefined;
  hasChanges?: boolean;
  readonly unsettledTasks: Set<number>;
  settlement?: Settlement | undefined;
  ownsHold?: boolean;
  ended: boolean;
  inLedger?: string;
  rerunAs?: number;
}

export const newHistory = (record: SubmissionRecord): LiveHistory => ({
  ...record,
  received: new AttemptNumberMap(),
  delivered: new AttemptNumberMap(),
  waiting: new AttemptNumberMap(),
  postponed: new Set(),
  inJobFolder: new Set(),
  unsettledTasks: new Set(),
  listBlobs: [],
  published: new Set(),
  joined: new Set(),
  spilled: new Set(),
  refreshed: new Map(),
  accepted: new AttemptNumberMap(),
  appendOffsets: new AppendOffsets(),
  notices: new ResultNotices(),
  failureRemarks: new ResultNotices(),
  places: [],
  existingAtFirst: record.existing,
  ended: false,
});
