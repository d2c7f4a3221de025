import type { JobId, NodeId } from '../shared/domain/ids.ts';
import { readOutput, readTail } from './adapters/disk/output-reader.ts';
import { nearestTo } from './core/tasks/nearness.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import { Collector } from './services/files/collector.ts';
import { KeptTails } from './services/files/kept-tails.ts';
import { keptContents, reasonsToKeep } from './services/disk/kept-contents.ts';
import { ContentExchange } from './services/files/content-exchange.ts';
import { Courier } from './services/files/courier.ts';
import { TailSender } from './services/files/tail-sender.ts';
import { RateLimit, limitedLines } from './services/files/rate-limit.ts';
import { KeptResults } from './services/files/kept-results.ts';
import { Delivery } from './services/files/delivery.ts';
import { PromisedCopies } from './services/files/promised-copies.ts';
import { Manifests } from './services/files/manifests.ts';
import { InputCopies } from './services/jobs/input-copies.ts';
import type { Jobs } from './services/jobs/jobs.ts';
import { TaskProgress } from './services/jobs/output/task-progress.ts';
import { TimesLeft } from './services/jobs/views/time-left.ts';
import { Transfers } from './services/files/transfers.ts';
import { nodeRef } from './services/common/names.ts';
import { Inputs } from './services/jobs/inputs.ts';
import { Logs } from './services/jobs/output/logs.ts';
import { SharedResults } from './services/files/shared-results.ts';
import { SubmissionRecords } from './services/files/submission-records.ts';
import type { SwarmHome } from './services/common/home-paths.ts';
import type { Machine } from './compose-base.ts';
import type { Joined } from './compose-jobs.ts';

/** Whatever moves files between machines and into folders. */
export interface FileParts {
  readonly exchange: ContentExchange;
  readonly transfers: Transfers;
  readonly progress: TaskProgress;
  readonly timesLeft: TimesLeft;
  readonly courier: Courier;
  readonly tailSender: TailSender;
  readonly keptResults: KeptResults;
  readonly inputCopies: InputCopies;
  readonly submissions: SubmissionRecords;
  readonly copies: PromisedCopies;
  readonly sharedResults: SharedResults;
  readonly manifests: Manifests;
  readonly delivery: Delivery;
  readonly logs: Logs;
  readonly inputs: Inputs;
}

export function createFileParts(
  { changes, disk, logger, store, runner, policy, stayAwake, keptLimitBytes }: Machine,
  { self, network, replica, membership }: Joined,
  home: SwarmHome,
  jobs: Jobs,
): FileParts {
  const { streams, lines, broadcast } = network;
  const outputFiles = { read: readOutput, tail: readTail };
  const submissions = new SubmissionRecords(home.submissions);
  const copies = new PromisedCopies(home.copies);
  const manifests = new Manifests(store);
  const around = { streams, replica, outputFiles, clock: systemClock, logger };
  const common = { ...around, self, store, records: submissions, copies, manifests };
  const fileRate = (): RateLimit => new RateLimit(systemClock, () => policy.current.filesPerSecond);
  const limits = { out: fileRate(), in: fileRate() };
  const exchange = new ContentExchange({
    ...common,
    lines: limitedLines(stayAwake.watchTransfers(lines), limits),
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
  const transfers = new Transfers(gossip);
  const progress = new TaskProgress({ ...gossip, outputFiles });
  const tails = new KeptTails(home.tails, logger);
  const isRemoved = (id: NodeId): boolean => membership.formerMember(id) !== undefined;
  const isAway = (id: JobId): boolean => {
    const job = replica.state().tasks.job(id);
    return job !== null && !jobs.view.isSubmitterPresent(job);
  };
  const delivery = new Delivery({
    ...common,
    isRemoved,
    keptBesides: async (attempt) =>
      keptContents(await reasonsToKeep({ ...common, tasks: () => replica.state().tasks }, attempt)),
    changed: () => changes.changed(),
    forgotten: (job) => tails.forget(job),
  });
  new Collector({
    ...common,
    limit: limits.in,
    exchange,
    transfers,
    tails,
    takes: (bytes) => disk.takes(bytes),
    waits: (job, reason) => delivery.waits(job, reason),
    received: (key) => delivery.received(key),
  });
  const courier: Courier = new Courier({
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
    takes: (bytes: number) => disk.takes(bytes),
  };
  const keptResults: KeptResults = new KeptResults({
    ...{ ...offline, home: home.keptResults },
    heirsOf: ({ job, index }) =>
      nearestTo(replica.state().tasks.job(job)?.spec.name ?? '', { index }, transport.connected()).map(
        ({ node }) => node,
      ),
    isRemoved,
    deferredBytesMax: keptLimitBytes,
    changed: () => jobs.logs.announce(),
    isHome: (job) => jobs.stores.of(job) !== null && !isAway(job),
    offer: (...offer) => courier.offer(...offer),
  });
  const inputCopies = new InputCopies({
    ...offline,
    stores: jobs.stores,
    view: jobs.view,
  });
  return {
    keptResults,
    inputCopies,
    exchange,
    transfers,
    progress,
    timesLeft: new TimesLeft({ tasks: () => replica.state().tasks, progress, clock: systemClock }),
    courier,
    tailSender: new TailSender({ ...common, isAway }),
    submissions,
    copies,
    sharedResults: new SharedResults({
      ...common,
      submissions,
      delivery,
      nameOf: (id) => nodeRef(membership, id).name,
    }),
    manifests,
    delivery,
    logs: new Logs({ ...common, runner, attemptsHome: home.attempts, tails }),
    inputs: new Inputs({ ...common, tailsHome: home.tails }),
  };
}
