import { jobsToSummarize, summarize, type Summary } from '../../../shared/contract/summary.ts';
import type { DrillsView } from '../../../shared/contract/outage-drills.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import type { Call, SkeinServices } from '../../api/service-interfaces.ts';
import type { Clock } from '../../ports/clock.ts';
import { skipUnchanged, type ChangeNotifier } from '../common/live-view.ts';
import { listedJobs } from '../common/name-resolution.ts';
import type { PeerHolder } from '../common/peer-holder.ts';
import { isolated, jobRow, type JobListDependencies } from '../jobs/views/job-list.ts';
import { reportedPercents } from '../jobs/views/status-facts.ts';

const frameMs = 1_000;

interface SummaryOptions extends Pick<SkeinServices, 'swarm' | 'peers' | 'sending' | 'locks' | 'plans'> {
  readonly holder: PeerHolder<JobListDependencies & { readonly drills: { view(): Pick<DrillsView, 'own'> } }>;
  readonly changes: ChangeNotifier;
  readonly clock: Clock;
  readonly wasAwaited: (job: number) => boolean;
}

export function createSummaryWatch(options: SummaryOptions): SkeinServices['host']['watch'] {
  async function* frames(call: Call): AsyncGenerator<Unrendered<Summary>> {
    for await (const summary of options.changes.watch(() => buildSummary(options, call), call.signal)) {
      yield summary;
      await new Promise<void>((resolve) => options.clock.setTimer(frameMs, resolve));
    }
  }
  return (call) => skipUnchanged(frames(call), (summary) => summary);
}

async function buildSummary(options: SummaryOptions, call: Call): Promise<Unrendered<Summary>> {
  const { view: overview } = await options.swarm.overview(call);
  const peer = options.holder.current;
  if (peer === null) return summarize({ overview });
  const jobs = jobsToSummarize(listedJobs(peer.replica.state()), ({ submitter }) => submitter === peer.self).map(
    (job) => ({
      ...jobRow(peer, job),
      isAwaited: options.wasAwaited(job.id),
      reportedPercents: isolated(peer, job, () => reportedPercents(peer, job)) ?? 0,
    }),
  );
  const [peers, sending, locks, plans] = await Promise.all([
    options.peers.list(call),
    options.sending.list(call),
    options.locks.list(call),
    options.plans.list(call),
  ]);
  return summarize({
    overview,
    jobs,
    peers: peers.view.peers,
    transfers: sending.view.parcels,
    locks: locks.view.locks,
    plans: plans.view.plans,
    drill: peer.drills.view().own,
  });
}
