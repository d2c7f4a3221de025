import type { PairingRequest } from '../../shared/contract/swarm.ts';
import { isOwnKey } from '../../shared/domain/own-keys.ts';
import { joined, sentences, type Unrendered } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import { prefixRange } from '../core/kv/sorted-keys.ts';
import { listServiceInstances } from '../services/calls/registry.ts';
import { listedJobs } from '../services/common/name-resolution.ts';
import { savedJobKey } from '../services/job-files/saved-jobs.ts';
import type { RunningPeer } from '../services/running-peer.ts';
import { isReceivedText } from '../services/sending/received-texts.ts';
import { unfinishedJobs } from '../services/swarm/start-over.ts';

/** What the only member of a swarm gives up by joining another. */
export function describeLeftBehind(peer: RunningPeer): NonNullable<Unrendered<PairingRequest>['leaves']> {
  const state = peer.replica.state();
  const plans = peer.plans.list().filter((plan) => plan.state !== 'over');
  const steps = plans.filter(({ when }) => when.type === 'after').length;
  const unfinished = unfinishedJobs(peer).length;
  const counts = [
    ['left.unfinishedJobs', unfinished + steps],
    ['left.finishedJobs', listedJobs(state).length - unfinished],
    ['left.savedJobs', state.kv.count(prefixRange(savedJobKey('')))],
    ['left.values', state.kv.list(prefixRange(''), state.kv.size).filter(({ key }) => !isOwnKey(key)).length],
    ['left.locks', state.locks.list().filter(({ holders }) => holders.length > 0).length],
    ['left.queues', state.queues.list().length],
    ['left.topics', peer.topics.histories.size],
    ['left.records', peer.dhtRecords.list.size],
    ['left.transfers', peer.sending.transfers.list().filter((one) => !one.forgotten && !isReceivedText(one)).length],
    ['left.services', listServiceInstances(state).length],
  ] as const;
  const lost = counts.flatMap(([id, count]) => (count === 0 ? [] : [msg(id, { count })]));
  const notice = sentences(
    msg('left.swarm', { name: peer.membership.genesis.name }),
    lost.length === 0 ? msg('left.nothing') : msg('left.lost', { things: joined(lost, ', ') }),
    plans.length > steps ? msg('left.plansPause') : '',
    msg('left.permissionsEnd'),
  );
  return { notice, losesData: lost.length > 0 };
}
