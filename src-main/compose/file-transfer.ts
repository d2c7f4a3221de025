import type { JobId, NodeId } from '../../shared/domain/ids.ts';
import { readOutput, readTail } from '../adapters/disk/output-reader.ts';
import { sortByHashDistance } from '../core/tasks/hash-distance.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { ResultDownloader } from '../services/files/results/result-downloader.ts';
import { TailStore } from '../services/files/results/tail-store.ts';
import { classifyRetainedBlobs, findRetentionReasons } from '../services/disk/retained-blobs.ts';
import { BlobExchange } from '../services/files/transfer/blob-exchange.ts';
import { ResultUploader } from '../services/files/results/result-uploader.ts';
import { TailSender } from '../services/files/results/tail-sender.ts';
import { RateLimit, rateLimitedConnections } from '../services/files/transfer/rate-limit.ts';
import { RetainedResults } from '../services/files/results/retained-results.ts';
import { ResultDelivery } from '../services/files/results/result-delivery.ts';
import { PromisedCopies } from '../services/files/transfer/promised-copies.ts';
import { ManifestStore } from '../services/files/manifests/manifest-store.ts';
import { InputReplicator } from '../services/jobs/input-replicator.ts';
import type { JobManager } from '../services/jobs/job-manager.ts';
import { TaskProgress } from '../services/jobs/output/task-progress.ts';
import { EtaEstimator } from '../services/jobs/views/eta-estimator.ts';
import { TransferProgressTracker } from '../services/files/transfer/transfer-progress.ts';
import { nodeRef } from '../services/common/name-resolution.ts';
import { StdinStreams } from '../services/jobs/stdin-streams.ts';
import { OutputReader } from '../services/jobs/output/output-reader.ts';
import { RemoteResults } from '../services/files/results/remote-results.ts';
import { SubmissionRecords } from '../services/files/results/submission-records.ts';
import type { SwarmHome } from '../services/common/home-paths.ts';
import type { MachineContext } from './consensus.ts';
import type { StackWithJobs } from './job-logs.ts';
import { whyIneligible } from '../core/tasks/placement.ts';
import { IntermediateFiles } from '../services/files/transfer/intermediate-files.ts';
import { runTool } from '../adapters/process/local-tool.ts';
import { Pieces } from '../services/files/pieces/pieces.ts';

/** The components that move files between machines and into folders. */
export interface FileParts {
  readonly exchange: BlobExchange;
  readonly transfers: TransferProgressTracker;
  readonly progress: TaskProgress;
  readonly timesLeft: EtaEstimator;
  readonly uploader: ResultUploader;
  readonly tailSender: TailSender;
  readonly keptResults: RetainedResults;
  readonly pieces: Pieces;
  readonly held: IntermediateFiles;
  readonly inputCopies: InputReplicator;
  readonly submissions: SubmissionRecords;
  readonly copies: PromisedCopies;
  readonly sharedResults: RemoteResults;
  readonly manifests: ManifestStore;
  readonly delivery: ResultDelivery;
  readonly logs: OutputReader;
  readonly inputs: StdinStreams;
}

export function createFileParts(
  { changes, disk, logger, store, runner, policy, stayAwake, keptLimitBytes }: MachineContext,
  { self, network, replica, membership }: StackWithJobs,
  home: SwarmHome,
  jobs: JobManager,
): FileParts {
  const { streams, bulk, broadcast } = network;
  const outputFiles = { read: readOutput, tail: readTail };
  const submissions = new SubmissionRecords(home.submissions);
  const copies = new PromisedCopies(home.copies);
  const manifests = new ManifestStore(store);
  const around = { streams, replica, outputFiles, clock: systemClock, logger };
  const common = { ...around, self, store, records: submissions, copies, manifests };
  const fileRate = (): RateLimit => new RateLimit(systemClock, () => policy.current.filesPerSecond);
  const limits = { out: fileRate(), in: fileRate() };
  const exchange = new BlobExchange({
    ...common,
    bulk: rateLimitedConnections(stayAwake.watchTransfers(bulk), limits),
    table: network.dht,
    ping: (id) => network.ping(id),
    level: () => replica.state().levels.level,
    jobs: () => replica.state().tasks.jobs(),
  });
  const gossip = {
    clock: systemClock,
    broadcast,
    isMember: (id: NodeId) => membership.isMember(id),
    changed: () => changes.changed(),
  };
  const transfers = new TransferProgressTracker(gossip);
  const progress = new TaskProgress({ ...gossip, outputFiles });
  const tails = new TailStore(home.tails, logger);
  const isRemoved = (id: NodeId): boolean => membership.formerMember(id) !== undefined;
  const isAway = (id: JobId): boolean => {
    const job = replica.state().tasks.job(id);
    return job !== null && !jobs.view.isSubmitterPresent(job);
  };
  const pieces = new Pieces({ home: home.pieces, store, runTool });
  const delivery = new ResultDelivery({
    pieces,
    ...common,
    isRemoved,
    keptBesides: async (attempt) =>
      classifyRetainedBlobs(await findRetentionReasons({ ...common, tasks: () => replica.state().tasks }, attempt)),
    changed: () => changes.changed(),
    forgotten: (job) => tails.forget(job),
  });
  new ResultDownloader({
    ...common,
    limit: limits.in,
    exchange,
    transfers,
    tails,
    takes: (bytes) => disk.canAccept(bytes),
    waits: (job, reason) => delivery.waits(job, reason),
    received: (key) => delivery.received(key),
  });
  const uploader: ResultUploader = new ResultUploader({
    ...common,
    limit: limits.out,
    meanwhile: { isAway: (job) => jobs.keepsResults(job), keep: (...results) => keptResults.keep(...results) },
    defer: (...results) => keptResults.defer(...results),
  });
  const { transport } = network;
  const offline = {
    ...common,
    exchange,
    connected: () => transport.connected(),
    takes: (bytes: number) => disk.canAccept(bytes),
  };
  const keptResults: RetainedResults = new RetainedResults({
    ...{ ...offline, home: home.keptResults },
    heirsOf: ({ job, index }) =>
      sortByHashDistance(replica.state().tasks.job(job)?.spec.name ?? '', { index }, transport.connected()).map(
        ({ node }) => node,
      ),
    isRemoved,
    deferredBytesMax: keptLimitBytes,
    changed: () => jobs.logs.announce(),
    isHome: (job) => jobs.stores.of(job) !== null && !isAway(job),
    offer: (...offer) => uploader.offer(...offer),
  });
  const inputCopies = new InputReplicator({
    ...offline,
    stores: jobs.stores,
    view: jobs.view,
  });
  const held = new IntermediateFiles({
    ...{ ...offline, home: home.held },
    holdersFor: (id) => {
      const job = replica.state().tasks.job(id);
      const able = jobs.view
        .workers()
        .flatMap((worker) => (job && whyIneligible(job, worker) === null ? worker.node : []));
      return transport
        .connected()
        .filter((node) => (membership.member(node)?.role ?? 'observer') !== 'observer')
        .sort((one, other) => Number(able.includes(other)) - Number(able.includes(one)));
    },
  });
  return {
    held,
    pieces,
    keptResults,
    inputCopies,
    exchange,
    transfers,
    progress,
    timesLeft: new EtaEstimator({ tasks: () => replica.state().tasks, progress, clock: systemClock }),
    uploader,
    tailSender: new TailSender({ ...common, isAway }),
    submissions,
    copies,
    sharedResults: new RemoteResults({
      ...common,
      submissions,
      delivery,
      nameOf: (id) => nodeRef(membership, id).name,
    }),
    manifests,
    delivery,
    logs: new OutputReader({ ...common, runner, attemptsHome: home.attempts, tails }),
    inputs: new StdinStreams({ ...common, tailsHome: home.tails }),
  };
}
