import type { MachineLinks } from '../../shared/contract/peers.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import type { RemovalAttempt, RemovalVerdict } from '../core/membership/removal-rule.ts';
import type { Departure } from '../core/membership/voter-selection-input.ts';
import type { BulkConnections } from '../ports/bulk-connections.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { ContentStore } from '../ports/content-store.ts';
import type { RunTool } from '../ports/local-tool.ts';
import type { MembershipSet } from '../swarm/membership-set.ts';
import type { Signer } from '../swarm/signature.ts';
import type { ServiceRegistrar } from './calls/service-registrar.ts';
import type { ServiceRouter } from './calls/service-router.ts';
import type { PeerNetwork } from './common/peer-network.ts';
import type { PeerRpc } from './common/peer-rpc.ts';
import type { CoordinationHistory } from './consensus/coordination-history.ts';
import type { OwnDhtRecords } from './dht/own-dht-records.ts';
import type { DiskMonitor } from './disk/disk-monitor.ts';
import type { DiskTiming } from './disk/sync-latency.ts';
import type { CloneDetector } from './doctor/clone-detector.ts';
import type { ReachabilityProbe } from './doctor/reachability-probe.ts';
import type { Drills } from './drills/drills.ts';
import type { ProgramDownloads } from './environments/download-program.ts';
import type { EnvironmentParts } from './environments/environment-parts.ts';
import type { Replicator } from './files/copies/replicator.ts';
import type { CopyDelays } from './jobs/inputs/copy-delays.ts';
import type { TaskFiles } from './files/copies/task-files.ts';
import type { BrowserUploads } from './files/inputs/browser-uploads.ts';
import type { JobUploads } from './files/inputs/job-uploads.ts';
import type { Ledger } from './files/ledger/ledger.ts';
import type { ManifestStore } from './files/manifests/manifest-store.ts';
import type { Pieces } from './files/pieces/pieces.ts';
import type { JobInfo } from './files/results/records/job-info.ts';
import type { RemoteResults } from './files/results/transport/remote-results.ts';
import type { TailSender } from './files/results/transport/tail-sender.ts';
import type { ResultDelivery } from './files/results/result-delivery.ts';
import type { ResultForwarder } from './files/copies/result-forwarder.ts';
import type { SubmissionRecords } from './files/results/records/submission-records.ts';
import type { BlobExchange } from './files/transfer/blob-exchange.ts';
import type { TransferProgressTracker } from './files/transfer/transfer-progress.ts';
import type { AttachedTasks } from './jobs/attach/attached-tasks.ts';
import type { JobHooks } from './jobs/hooks/job-hooks.ts';
import type { JobManager } from './jobs/assign/job-manager.ts';
import type { OutputHandover } from './jobs/output/output-handover.ts';
import type { OutputReader } from './jobs/output/output-reader.ts';
import type { TaskActivities } from './jobs/output/task-activities.ts';
import type { TaskProgress } from './jobs/output/task-progress.ts';
import type { ResultQueuePublisher } from './jobs/hooks/result-queue-publisher.ts';
import type { LocalFaultBreaker } from './jobs/run/supervise/fault-breaker.ts';
import type { TaskExecutor } from './jobs/run/task-executor.ts';
import type { StdinStreams } from './jobs/inputs/stdin-streams.ts';
import type { JobRecorder } from './jobs/submit/record/job-recorder.ts';
import type { AbsentInputs } from './jobs/inputs/absent-inputs.ts';
import type { InputReader } from './jobs/submit/store/input-reader.ts';
import type { EtaEstimator } from './jobs/views/eta-estimator.ts';
import type { LinkRates } from './load/link-rates.ts';
import type { LoadQueries } from './load/load-queries.ts';
import type { ExclusiveLocks } from './locks/exclusive-locks.ts';
import type { LockDelayReleaser } from './locks/lock-delay-releaser.ts';
import type { Mail } from './mail/mail.ts';
import type { Plans } from './plans/plans.ts';
import type { LargeMessageBodies } from './queues/large-bodies.ts';
import type { QuorumRecovery } from './recovery/quorum-recovery.ts';
import type { AttributePublisher } from './replica/attribute-publisher.ts';
import type { Replica } from './replica/replica.ts';
import type { SessionManager } from './replica/session-manager.ts';
import type { Sending } from './sending/sending.ts';
import type { ActivityFeed } from './swarm/activity-feed.ts';
import type { HintExchange } from './swarm/peer-hints.ts';
import type { Waker } from './swarm/waker.ts';
import type { Topics } from './topics/topics.ts';
import type { ProjectIndexes } from './files/projects/project-indexes.ts';
import type { RememberedAnswers } from './files/projects/remembered-answers.ts';
import type { TaskQuestions } from './files/view/task-questions.ts';
import type { ProjectLogs } from './files/projects/project-logs.ts';
import type { JobSecrets } from './jobs/variables/job-secrets.ts';
import type { JobVariables } from './jobs/variables/job-variables.ts';

/** All components that exist while this machine is a member of a swarm. `compose/peer.ts` builds them area by area. */
export interface RunningPeer
  extends
    ConsensusParts,
    SchedulingParts,
    LockParts,
    FileParts,
    ExecutionParts,
    MachineParts,
    ResilienceParts,
    MessagingParts,
    AutomationParts,
    ProgramDownloads,
    Omit<EnvironmentParts, 'rpc'> {
  /** Stops running tasks, closes the session, then stops all other components. */
  stop(): Promise<void>;
}

/** The membership, the network and the replicated log. */
export interface ConsensusParts {
  readonly self: NodeId;
  /** The folder in which this node keeps its state. */
  readonly nodeHome: string;
  readonly signer: Signer;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly membership: MembershipSet;
  readonly network: PeerNetwork;
  readonly rpc: PeerRpc;
  /** The replica of the consensus log. Its state also includes the jobs of all job logs. */
  readonly replica: Replica;
  readonly activity: ActivityFeed;
  /**
   * Announces that this machine is about to leave, so that its voter seat moves to another. Null announces that it
   * stays or is back.
   */
  announceDeparture(departure: Departure | null): void;
  /** Announces that this machine is about to remove `node`, or itself. The announcement expires unless it is repeated. */
  announceRemoval(node: NodeId): void;
  judgeRemoval(attempt: RemovalAttempt): RemovalVerdict;
  readonly coordinationHistory: CoordinationHistory;
  readonly diskTiming: DiskTiming;
  journalBytes(): number;
}

/** What this machine offers to run, and the jobs that it knows. */
export interface SchedulingParts {
  readonly sessionManager: SessionManager;
  readonly faultBreaker: LocalFaultBreaker;
  readonly jobs: JobManager;
  readonly jobSecrets: JobSecrets;
}

/** The locks that this machine holds, or has lost. */
export interface LockParts {
  readonly exclusiveLocks: ExclusiveLocks;
  readonly lockDelayReleaser: LockDelayReleaser;
}

/** A job's inputs, progress, output and results. */
export interface FileParts {
  readonly store: ContentStore;
  readonly disk: Pick<DiskMonitor, 'waitReason'>;
  readonly exchange: BlobExchange;
  readonly linkRates: LinkRates;
  readonly transferProgress: TransferProgressTracker;
  readonly manifests: ManifestStore;
  readonly jobVariables: JobVariables;
  readonly pieces: Pieces;
  readonly inputReader: InputReader;
  readonly absentInputs: AbsentInputs;
  readonly stdinStreams: StdinStreams;
  readonly replicator: Replicator;
  readonly copyDelays: CopyDelays;
  readonly taskFiles: TaskFiles;
  readonly progress: TaskProgress;
  readonly taskActivities: TaskActivities;
  readonly etaEstimator: EtaEstimator;
  /** When this machine last left this swarm; null if it never has. */
  readonly departedAt: number | null;
  readonly outputHandover: OutputHandover;
  readonly outputReader: OutputReader;
  readonly submissions: SubmissionRecords;
  readonly delivery: ResultDelivery;
  readonly resultForwarder: ResultForwarder;
  readonly tailSender: TailSender;
  readonly remoteResults: RemoteResults;
  readonly ledger: Ledger;
  readonly projectLogs: ProjectLogs;
  readonly projectIndexes: ProjectIndexes;
  readonly answers: RememberedAnswers;
  readonly taskQuestions: TaskQuestions;
  readonly recorder: JobRecorder;
  readonly jobInfo: JobInfo;
}

/** The tasks that run on this machine. */
export interface ExecutionParts {
  readonly executor: TaskExecutor;
  readonly attachedTasks: AttachedTasks;
  readonly bulk: BulkConnections;
  readonly runTool: RunTool;
}

/** What the machines know about each other. */
export interface MachineParts {
  readonly attributePublisher: AttributePublisher;
  readonly hints: HintExchange;
  readonly loadQueries: LoadQueries;
  readonly reachabilityProbe: ReachabilityProbe;
  readonly cloneDetector: CloneDetector;
  readonly queryLinks: () => Promise<MachineLinks[]>;
  readonly isOnWifi: () => boolean;
  readonly waker: Waker;
}

/** Practising for the loss of machines, and recovering from it. */
export interface ResilienceParts {
  readonly drills: Drills;
  /** Forces a new quorum when a majority of the voters is permanently lost. */
  readonly recovery: QuorumRecovery;
}

/** Calls, mail, files for people, queues, topics and the DHT. */
export interface MessagingParts {
  readonly serviceRegistrar: ServiceRegistrar;
  readonly serviceRouter: ServiceRouter;
  readonly mail: Mail;
  readonly sending: Sending;
  readonly largeBodies: LargeMessageBodies;
  readonly resultQueuePublisher: ResultQueuePublisher;
  readonly topics: Topics;
  readonly dhtRecords: OwnDhtRecords;
}

/** Jobs that no command line waits for, and what follows a job. */
export interface AutomationParts {
  /** This machine's schedules and workflows. */
  readonly plans: Plans;
  readonly hooks: JobHooks;
  /** Files uploaded by a browser UI, which cannot supply paths; `jobUploads` holds those used as job inputs. */
  readonly browserUploads: BrowserUploads;
  readonly jobUploads: JobUploads;
}
