import { expect, it } from 'vitest';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { HeartbeatPolicy } from '../../../../src-main/adapters/libp2p/heartbeat-policy.ts';

const self = nodeId('self');
const peer = nodeId('peer');

/**
 * Returns after how many seconds of silence on a link a heartbeat is due, and after how many the peer counts as
 * missing.
 */
function silence({ others = 49, renewing = [self, peer] as readonly NodeId[], until = 200, isInExchange = false }) {
  let second = 0;
  const signs = new HeartbeatPolicy({
    self,
    others: () => others,
    isInExchange: () => isInExchange,
    now: () => second * 1_000,
  });
  let owed: number | null = null;
  for (; second < 200; second++) {
    if (second % 4 === 0 && second <= until) for (const node of renewing) signs.vouch(node);
    if (signs.isDue(peer, 0)) owed ??= second;
    if (second * 1_000 > signs.allowedSilenceMs(peer)) break;
  }
  return { owed, missed: second };
}

it('in a large swarm, two machines that renew their sessions send a heartbeat once a minute and still detect a broken link', () => {
  expect(silence({})).toEqual({ owed: 60, missed: 91 });
});

it('a machine counts as missing ten seconds after its last session renewal in the log', () => {
  expect(silence({ until: 20 })).toEqual({ owed: 31, missed: 31 });
});

it.each([
  ['the peer does not renew', { renewing: [self] }],
  ['this machine does not', { renewing: [peer] }],
  ['something is under way between them', { isInExchange: true }],
])('session renewals do not replace heartbeats when %s', (_, how) => {
  expect(silence(how)).toEqual({ owed: 2, missed: 13 });
});

it('in a small swarm a silent peer counts as missing within seconds, regardless of session renewals', () => {
  expect(silence({ others: 2 })).toEqual({ owed: 1, missed: 4 });
});
