import { setTimeout as sleep } from 'node:timers/promises';
import type { JobId, NodeId } from '../../shared/domain/ids.ts';
import { msg } from '../../shared/language/msg.ts';
import { readOutput, readTail } from '../adapters/disk/output-reader.ts';
import { runTool } from '../adapters/process/local-tool.ts';
import { loadMeter } from '../adapters/system/load-meter.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { whyIneligible } from '../core/tasks/placement.ts';
import { records } from '../formats/records.ts';
import { classifyRetainedBlobs, findRetentionReasons } from '../services/disk/retained-blobs.ts';
import {
  downloadProgram,
  type ProgramDownload,
  type ProgramDownloads,
} from '../services/environments/download-program.ts';
import type { EnvironmentParts } from '../services/environments/environment-parts.ts';
import { withDownloadedTools } from '../services/environments/own-tools.ts';
import { Replicator } from '../services/files/copies/replicator.ts';
import { ResultForwarder } from '../services/files/copies/result-forwarder.ts';
import { TaskFiles } from '../services/files/copies/task-files.ts';
import { openLedger } from '../services/files/ledger/ledger.ts';
import { ManifestParts } from '../services/files/manifests/manifest-parts.ts';
import { ManifestStore } from '../services/files/manifests/manifest-store.ts';
import { Pieces } from '../services/files/pieces/pieces.ts';
import { JobInfo } from '../services/files/results/records/job-info.ts';
import { RemoteResults } from '../services/files/results/transport/remote-results.ts';
import { continueAfterApply } from '../services/jobs/continue-after-apply.ts';
import { ResultDelivery } from '../services/files/results/result-delivery.ts';
import { ResultDownloader } from '../services/files/results/transport/result-downloader.ts';
import { ResultUploader } from '../services/files/results/transport/result-uploader.ts';
import { SubmissionRecords } from '../services/files/results/records/submission-records.ts';
import { TailSender } from '../services/files/results/transport/tail-sender.ts';
import { TailStore } from '../services/files/results/transport/tail-store.ts';
import { removeStaleWorkFolders } from '../services/files/task-folders/attempt-folder-retention.ts';
import { BlobExchange } from '../services/files/transfer/blob-exchange.ts';
import { LinkScheduler } from '../services/files/transfer/link-scheduler.ts';
import { RateLimit, rateLimitedConnections } from '../services/files/transfer/rate-limit.ts';
import { TrafficCounter } from '../services/files/transfer/traffic-counter.ts';
import { TransferProgressTracker } from '../services/files/transfer/transfer-progress.ts';
import { TaskQuestions } from '../services/files/view/task-questions.ts';
import type { JobManager } from '../services/jobs/assign/job-manager.ts';
import { AbsentInputs } from '../services/jobs/inputs/absent-inputs.ts';
import { CopyDelays } from '../services/jobs/inputs/copy-delays.ts';
import { InputCopies } from '../services/jobs/inputs/input-copies.ts';
import { StdinStreams } from '../services/jobs/inputs/stdin-streams.ts';
import { OutputHandover } from '../services/jobs/output/output-handover.ts';
import { OutputReader } from '../services/jobs/output/output-reader.ts';
import { TaskActivities } from '../services/jobs/output/task-activities.ts';
import { TaskProgress } from '../services/jobs/output/task-progress.ts';
import { baseEnvironment } from '../services/jobs/run/attempt/task-environment.ts';
import { JobRecorder } from '../services/jobs/submit/record/job-recorder.ts';
import { InputReader } from '../services/jobs/submit/store/input-reader.ts';
import { EtaEstimator } from '../services/jobs/views/eta-estimator.ts';
import { jobsWithPendingResults } from '../services/jobs/views/pending-results.ts';
import { readTaskStatus } from '../services/jobs/views/status-facts.ts';
import { LinkRates } from '../services/load/link-rates.ts';
import type { FileParts, RunningPeer } from '../services/running-peer.ts';
import { StoredRecord } from '../store/record.ts';
import { createEnvironmentParts } from './environments.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';
import { ProjectIndexes } from '../services/files/projects/project-indexes.ts';
import { RememberedAnswers } from '../services/files/projects/remembered-answers.ts';
import { ProjectLogs } from '../services/files/projects/project-logs.ts';
import { lastDepartureFrom } from '../services/swarm/membership-archive.ts';
import { JobVariables } from '../services/jobs/variables/job-variables.ts';
import { JobViews } from '../services/jobs/inputs/job-views.ts';
import { JobConsent } from '../services/files/view/job-consent.ts';
import { jobScopeOf, machineFoldersOf } from '../services/files/view/job-scope.ts';
import { ReadReceiver } from '../services/jobs/inputs/read-receiver.ts';
import { ReadReporter } from '../services/files/view/read-reporter.ts';
import { LockTurns } from '../services/jobs/inputs/lock-turns.ts';
import { refreshInputs } from '../services/jobs/submit/refresh-inputs.ts';

/** With the components that only other areas use. */
export interface AllFileParts extends FileParts, EnvironmentParts, ProgramDownloads {
  readonly link: LinkScheduler;
  readonly traffic: TrafficCounter;
  readonly parts: ManifestParts;
  readonly inputCopies: InputCopies;
  readonly uploader: ResultUploader;
  readonly lockTurns: LockTurns;
  readonly jobViews: JobViews;
  readonly readReporter: ReadReporter;
}

export async function openFileParts(
  machine: MachineContext,
  stack: StackWithJobs,
  jobs: JobManager,
  peer: () => RunningPeer,
  folderCreated: () => void,
): Promise<AllFileParts> {
  const { identity, changes, disk, logger, store, runner, policy, stayAwake, blobQuota, copies } = machine;
  const { self, home, network, rpc, replica, membership, connected, nameOf, roleOf } = stack;
  const { bulk, broadcast } = network;
  const outputFiles = { read: readOutput, tail: readTail };
  const submissions = new SubmissionRecords(home.submissions);
  const manifests = new ManifestStore(store);
  const around = { rpc, replica, outputFiles, clock: systemClock, logger };
  const common = { ...around, self, roleOf, store, records: submissions, copies, manifests };
  const fileRate = (): RateLimit => new RateLimit(systemClock, () => policy.current.filesPerSecond);
  const limits = { out: fileRate(), in: fileRate() };
  const linkRates = new LinkRates({ self, broadcast, clock: systemClock, home: home.root });
  const link = new LinkScheduler(systemClock, (to, rate) => linkRates.record(to, rate));
  const traffic = new TrafficCounter();
  const exchange: BlobExchange = new BlobExchange({
    ...common,
    link,
    bulk: rateLimitedConnections(traffic.watch(stayAwake.watchTransfers(bulk)), limits),
    dht: network.dht,
    ping: (id) => network.ping(id),
    jobs: () => replica.state().tasks.jobs(),
    sharesList: (...access) => replicator.shares(...access),
  });
  const reporting = {
    clock: systemClock,
    broadcast: network.reports,
    isMember: (id: NodeId) => membership.isMember(id),
    changed: () => changes.changed(),
  };
  const transferProgress = new TransferProgressTracker({ ...reporting, self });
  const jobOf = (id: JobId) => replica.state().tasks.job(id);
  const progress = new TaskProgress({ ...common, ...reporting, jobOf, connected, programs: machine.programs });
  const tails = new TailStore(home.tails, logger);
  const isRemoved = (id: NodeId): boolean => membership.formerMember(id) !== undefined;
  const isAway = (id: JobId): boolean => {
    const job = replica.state().tasks.job(id);
    return job !== null && !jobs.view.isSubmitterPresent(job);
  };
  const hasSpaceFor = (bytes: number): Promise<boolean> => disk.canAccept(bytes);
  const environmentParts = createEnvironmentParts(machine, stack, exchange);
  const ownEnvironments = { ...environmentParts, self, runTool, runner, env: baseEnvironment };
  const tools = withDownloadedTools(ownEnvironments);
  const pieces = new Pieces({ ...common, home: home.pieces, runTool: tools, formats: machine.programs.formats });
  const absentInputs = new AbsentInputs(common);
  const inputReader = new InputReader({ ...common, signer: identity, pieces, absentInputs: absentInputs, hasSpaceFor });
  const parts = new ManifestParts({
    ...common,
    stored: submissions.parts,
    jobOf,
    read: (job, task) => inputReader.read(job, task),
  });
  const ledger = openLedger({ ...common, home: home.root });
  const projectLogs = new ProjectLogs({ ...common, home: home.root });
  const taskActivities: TaskActivities = new TaskActivities({
    ...reporting,
    self,
    tasks: () => replica.state().tasks,
    isConnected: (node) => jobs.view.isConnected(node),
    file: new StoredRecord(records.undelivered, home.root, { logger }),
    owed: () => jobsWithPendingResults({ delivery, jobs }),
  });
  const delivery = new ResultDelivery({
    undo: machine.undo,
    ledger,
    projectLogs,
    runTool,
    pieces,
    ...common,
    isRemoved,
    hasSpaceFor,
    reportNoSpace: () => disk.reportNoSpace(),
    requestDeferred: (worker, job, signal) => resultForwarder.request(worker, job, signal),
    hasReachableCopies: (job) => resultForwarder.hasReachableCopies(job),
    retainedBlobsExcept: async (attempt) =>
      classifyRetainedBlobs(await findRetentionReasons({ ...common, tasks: () => replica.state().tasks }, attempt)),
    changed: () => {
      taskActivities.refresh();
      changes.changed();
    },
    delivered: (job) => recorder.changed(job),
    completed: (job) => {
      jobs.reconciler.onDelivered(job);
      peer().plans.onDelivered(job);
    },
    finishedByApply: (job) => continueAfterApply(peer(), job),
    folderCreated,
    dropped: (job, count) => stack.activity.record('refused', msg('results.dropped', { job, count })),
    forgotten: (job) => recorder.release(job).then(() => tails.forget(job)),
  });
  const recorder: JobRecorder = new JobRecorder({ ...common, submissions, delivery, ledger });
  new ResultDownloader({
    ...common,
    limit: limits.in,
    exchange,
    transferProgress,
    tails,
    hasSpaceFor,
    setWaitReason: (job, reason) => delivery.setWaitReason(job, reason),
    received: (key) => delivery.received(key),
  });
  const uploader: ResultUploader = new ResultUploader({
    ...common,
    limit: limits.out,
    whileSubmitterOffline: {
      isAway: (job) => jobs.keepsResults(job),
      keep: (...results) => resultForwarder.keep(...results),
    },
    defer: (...results) => resultForwarder.defer(...results),
  });
  const copying = {
    ...common,
    exchange,
    isRemoved,
    connected,
    isSubmitterReady: (job: JobId) => jobs.stores.of(job) !== null && !isAway(job),
  };
  const replicator = new Replicator({
    ...copying,
    hasSpaceFor,
    isFullMember: (node) => (membership.member(node)?.role ?? 'observer') !== 'observer',
    workersFor: (job) =>
      jobs.view.workers().flatMap((worker) => (whyIneligible(job, worker) === null ? worker.node : [])),
  });
  const resultForwarder: ResultForwarder = new ResultForwarder({
    ...copying,
    replicator,
    deferredBytesMax: () => blobQuota.limitBytes,
    changed: () => jobs.logs.announce(),
    offer: (...offer) => uploader.offer(...offer),
  });
  const inputCopies = new InputCopies({
    ...copying,
    replicator,
    parts,
    stores: jobs.stores,
    view: jobs.view,
    measureLoad: (forMs) => sleep(forMs).then(loadMeter()),
  });
  const etaEstimator = new EtaEstimator({ tasks: () => replica.state().tasks, progress, clock: systemClock });
  const output = { ...common, attemptsHome: home.attempts, tails };
  const departedAt = await lastDepartureFrom(home, membership.swarm);
  const outputReader = new OutputReader({ ...output, runner, departedAt });
  const answers = new RememberedAnswers(home.root, logger, common.clock);
  const taskQuestions = new TaskQuestions({ answers, nameOf, changed: () => changes.changed() });
  const files = {
    store,
    disk,
    taskFiles: new TaskFiles({ ...copying, replicator }),
    jobVariables: new JobVariables({ ...common, identity, membership, connected, login: machine.loginEnvironment }),
    ...environmentParts,
    downloadProgram: (download: ProgramDownload, signal: AbortSignal) =>
      downloadProgram(ownEnvironments, download, signal),
    pieces,
    resultForwarder,
    inputCopies,
    copyDelays: new CopyDelays({
      ...common,
      endOf: (job) => etaEstimator.endOf(job),
      changed: () => changes.changed(),
    }),
    exchange,
    transferProgress,
    progress,
    taskActivities,
    link,
    linkRates,
    etaEstimator,
    uploader,
    tailSender: new TailSender({ ...common, isAway }),
    submissions,
    replicator,
    jobInfo: new JobInfo({
      ...common,
      submissions,
      delivery,
      membership,
      progress,
      exchange,
      statusOf: (job, task) => readTaskStatus(peer(), job, task),
      isConnected: (node) => jobs.view.isConnected(node),
      changed: () => changes.changed(),
    }),
    remoteResults: new RemoteResults({
      ...common,
      submissions,
      delivery,
      nameOf,
    }),
    manifests,
    parts,
    inputReader,
    absentInputs,
    delivery,
    ledger,
    projectLogs,
    projectIndexes: new ProjectIndexes(common.store.statReader, common.clock),
    answers,
    taskQuestions,
    jobViews: new JobViews({
      ...common,
      served: submissions.served,
      consentOf: async (job, view) =>
        JobConsent.of(
          await jobScopeOf(job, view, { runTool }),
          machineFoldersOf(home.root),
          await taskQuestions.questionerFor(job.id, view),
        ),
      deliveryOf: (job) => delivery.writesOf(job),
    }),
    traffic,
    recorder,
    departedAt,
    outputReader,
    outputHandover: new OutputHandover({
      ...output,
      outputReader,
      connected,
      isMember: reporting.isMember,
      hasSpaceFor,
    }),
    stdinStreams: new StdinStreams({ ...common, tailsHome: home.tails }),
    lockTurns: new LockTurns({
      ...common,
      delivery,
      isAway,
      isConnected: (node) => jobs.view.isConnected(node),
      refresh: (...task) => refreshInputs(peer(), ...task),
    }),
  };
  const readReceiver = new ReadReceiver({
    ...common,
    jobViews: files.jobViews,
    served: submissions.served,
    received: (job) => recorder.changed(job),
  });
  const readReporter = new ReadReporter({
    ...common,
    home: home.root,
    connected,
    isMember: reporting.isMember,
    receive: (report) => readReceiver.receive(report, self),
  });
  await removeStaleWorkFolders(home.attempts, logger);
  await Promise.all([linkRates.load(), taskActivities.load()]);
  await files.packages.load();
  return { ...files, readReporter };
}
