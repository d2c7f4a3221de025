/** The inputs and effects of the delivery state machine in `job-delivery.ts`. */
import type { BlockedState } from './result-states.ts';

/** The job's state in the log at the time of an input. */
export interface JobStatus {
  readonly isHeld: boolean;
  readonly hasWaitingTasks: boolean;
  readonly hasEnded: boolean;
}

/** Where an attempt's results are. `home` is the submitter's blob store, and `folder` the results folder. */
export type ResultLocation =
  | { readonly at: 'home'; readonly bytes: number }
  /** `nowhere`: the attempt has no results. */
  | { readonly at: 'folder' | 'worker' | 'worker-until-fetched' | 'nowhere' };

export type PlacementOutcome<Reason> =
  /** `joining`: other pieces of the file are missing. `obsolete`: the result is no longer wanted. */
  | { readonly type: 'placed' | 'joining' | 'obsolete' }
  | { readonly type: BlockedState; readonly reason: Reason; readonly bytes: number };

export type DeliveryTimer = 'retry' | 'poll' | 'hold';

/** `name` is an `attemptName`. */
export type DeliveryInput<Reason> =
  /** The job's record is being read. Until `opened`, there may be results that no input has named yet. */
  | { readonly type: 'opening' }
  /** The job's record has been read. It says whether delivery held the job before a restart. */
  | { readonly type: 'opened'; readonly ownsHold: boolean }
  /** The attempt has ended, and its result counts for its task. Sent again when its files arrive or are joined. */
  | { readonly type: 'ended'; readonly name: string }
  | { readonly type: 'located'; readonly name: string; readonly location: ResultLocation }
  /** The worker has agreed to send a deferred result. */
  | { readonly type: 'requested'; readonly name: string }
  /** The result can no longer arrive, and its task must not run again. */
  | { readonly type: 'lost'; readonly name: string }
  /** The task runs again. */
  | { readonly type: 'reopened'; readonly name: string }
  | { readonly type: 'placement-ended'; readonly name: string; readonly outcome: PlacementOutcome<Reason> }
  | { readonly type: 'folder-checked'; readonly hasRecovered: boolean }
  | { readonly type: 'home-checked'; readonly isShort: boolean }
  /** Answers `hold`, `release` and `disown-hold`. */
  | { readonly type: 'hold-changed'; readonly ok: boolean; readonly ownsHold: boolean }
  | { readonly type: 'timer'; readonly timer: DeliveryTimer }
  | { readonly type: 'job-changed' | 'held-by-user' | 'job-deleted' | 'job-evicted' };

export type DeliveryEffect =
  /** `place` writes the files and then records that. Repeating it after a crash changes nothing. */
  | { readonly type: 'locate' | 'place'; readonly name: string }
  /** Asks whether the folder is back, or has more space than when a placement last failed. */
  | { readonly type: 'check-folder' }
  /** Asks whether the home has space for `bytes` more. */
  | { readonly type: 'check-home'; readonly bytes: number }
  /** Ownership is recorded before a hold and cleared after a release, so that no crash leaves the job held for good. */
  | { readonly type: 'hold' | 'release' | 'disown-hold' }
  | { readonly type: 'report-dropped'; readonly results: number }
  | { readonly type: 'set-timer'; readonly timer: DeliveryTimer; readonly afterMs: number };
