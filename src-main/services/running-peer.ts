import type { NodeId } from '../../shared/domain/ids.ts';
import type { ContentStore } from '../ports/content-store.ts';
import type { Departure } from '../core/membership/choice.ts';
import type { MembershipSet } from '../swarm/membership-set.ts';
import type { Signer } from '../swarm/signature.ts';
import type { KeptResults } from './files/kept-results.ts';
import type { Jobs } from './jobs/jobs.ts';
import type { LocalFaults } from './jobs/run/local-faults.ts';
import type { Activity } from './swarm/activity.ts';
import type { ContentExchange } from './files/content-exchange.ts';
import type { CoordinationRecord } from './consensus/coordination-record.ts';
import type { Delivery } from './files/delivery.ts';
import type { DiskTiming } from './disk/disk-timing.ts';
import type { Offers } from './calls/offers.ts';
import type { Switchboard } from './calls/switchboard.ts';
import type { Executor } from './jobs/run/executor.ts';
import type { Hints } from './swarm/hints.ts';
import type { Waker } from './swarm/waker.ts';
import type { Inputs } from './jobs/inputs.ts';
import type { ReachQuestions } from './doctor/reach-questions.ts';
import type { ProgramQuestions } from './jobs/program-questions.ts';
import type { TaskProgress } from './jobs/output/task-progress.ts';
import type { TimesLeft } from './jobs/views/time-left.ts';
import type { Transfers } from './files/transfers.ts';
import type { JobUploads } from './files/job-uploads.ts';
import type { Uploads } from './files/uploads.ts';
import type { Manifests } from './files/manifests.ts';
import type { Logs } from './jobs/output/logs.ts';
import type { LostLocks } from './locks/lost-locks.ts';
import type { OwnLocks } from './locks/own-locks.ts';
import type { Outages } from './outages/outages.ts';
import type { Plans } from './plans/plans.ts';
import type { LoadQuestions } from './load/load-questions.ts';
import type { Mail } from './mail/mail.ts';
import type { Sending } from './sending/sending.ts';
import type { LargeBodies } from './queues/large-bodies.ts';
import type { OwnRecords } from './table/own-records.ts';
import type { ResultMessages } from './jobs/result-messages.ts';
import type { Topics } from './topics/topics.ts';
import type { Recovery } from './recovery/recovery.ts';
import type { Replica } from './log/replica.ts';
import type { SelfDescription } from './log/self-description.ts';
import type { SessionKeeper } from './log/session-keeper.ts';
import type { SharedResults } from './files/shared-results.ts';
import type { SubmissionRecords } from './files/submission-records.ts';
import type { PeerNetwork } from './common/peer-network.ts';

/** Everything that lives while this machine belongs to a swarm. */
export interface RunningPeer {
  readonly self: NodeId;
  readonly signer: Signer;
  readonly membership: MembershipSet;
  readonly network: PeerNetwork;
  /** The consensus log, with the jobs of all job logs beside its own. */
  readonly replica: Replica;
  readonly jobs: Jobs;
  readonly faults: LocalFaults;
  readonly keptResults: KeptResults;
  readonly keeper: SessionKeeper;
  readonly description: SelfDescription;
  readonly ownLocks: OwnLocks;
  readonly lostLocks: LostLocks;
  readonly executor: Executor;
  readonly delivery: Delivery;
  readonly logs: Logs;
  readonly inputs: Inputs;
  readonly programs: ProgramQuestions;
  readonly reach: ReachQuestions;
  readonly store: ContentStore;
  readonly exchange: ContentExchange;
  readonly transfers: Transfers;
  readonly progress: TaskProgress;
  readonly timesLeft: TimesLeft;
  readonly submissions: SubmissionRecords;
  readonly sharedResults: SharedResults;
  readonly manifests: Manifests;
  readonly hints: Hints;
  readonly activity: Activity;
  /** How busy machines were. */
  readonly loads: LoadQuestions;
  /** Machines whose plug was pulled to try it out. */
  readonly outages: Outages;
  /** Wakes machines that sleep. */
  readonly waker: Waker;
  readonly offers: Offers;
  readonly switchboard: Switchboard;
  readonly sending: Sending;
  /** Files from pages that have no paths for them, and those that jobs begin with. */
  readonly uploads: Uploads;
  readonly jobUploads: JobUploads;
  readonly mail: Mail;
  readonly largeBodies: LargeBodies;
  readonly resultMessages: ResultMessages;
  readonly topics: Topics;
  /** Jobs that it submits when their time comes. */
  readonly plans: Plans;
  /** Its own records in the hash table. */
  readonly table: OwnRecords;
  /** Tells the swarm that this machine is about to go, so that its seat goes to another; null: it stays, or is back. */
  announceDeparture(departure: Departure | null): void;
  readonly coordination: CoordinationRecord;
  readonly diskTiming: DiskTiming;
  journalBytes(): number;
  /** A forced new quorum, for when a majority of the voters is gone for good. */
  readonly recovery: Recovery;
  /** Ends what it runs, closes its session, then everything else. */
  stop(): Promise<void>;
}
