import { expect, it } from 'vitest';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { SignsOfLife } from '../../../../src-main/adapters/libp2p/signs-of-life.ts';

const [self, peer] = [nodeId('self'), nodeId('peer')];

/** The seconds of silence on a link after which a sign is owed, and after which the peer is missed. */
function silence({ others = 49, renewing = [self, peer] as readonly NodeId[], until = 200, isInExchange = false }) {
  let second = 0;
  const signs = new SignsOfLife({
    self,
    others: () => others,
    isInExchange: () => isInExchange,
    now: () => second * 1_000,
  });
  let owed: number | null = null;
  for (; second < 200; second++) {
    if (second % 4 === 0 && second <= until) for (const node of renewing) signs.vouch(node);
    if (signs.isOwed(peer, 0)) owed ??= second;
    if (second * 1_000 > signs.allowedSilenceMs(peer)) break;
  }
  return { owed, missed: second };
}

it('among many, two machines that renew their sessions speak once a minute, and still find a link that is cut', () => {
  expect(silence({})).toEqual({ owed: 60, missed: 91 });
});

it('a machine is missed ten seconds after the log has last spoken for it', () => {
  expect(silence({ until: 20 })).toEqual({ owed: 31, missed: 31 });
});

it.each([
  ['the peer does not renew', { renewing: [self] }],
  ['this machine does not', { renewing: [peer] }],
  ['something is under way between them', { isInExchange: true }],
])('the log stands for nothing where %s', (_, how) => {
  expect(silence(how)).toEqual({ owed: 2, missed: 13 });
});

it('a few machines miss each other within seconds, whatever the log says', () => {
  expect(silence({ others: 2 })).toEqual({ owed: 1, missed: 4 });
});
