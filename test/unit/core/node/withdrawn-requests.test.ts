import { expect, it } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { OutstandingRequests } from '../../../../src-main/core/node/outstanding-requests.ts';
import type { Request } from '../../../../src-main/core/state-machine/command.ts';

const coordinator = nodeId('a');
const request = (sequence: number): Request => ({
  client: 'b#i.1',
  sequence,
  answeredBelow: 1,
  command: { type: 'job-numbered', above: 0 },
});

it('withdraws only a request that was never sent, not one that is due to be sent again', () => {
  const outstanding = new OutstandingRequests(1_000);
  const sent = request(1);
  const unsent = request(2);
  outstanding.add(sent);
  outstanding.markSent(instant(0), coordinator, sent);
  outstanding.add(unsent);
  outstanding.sendAgain();
  expect([outstanding.withdraw(sent), outstanding.withdraw(unsent)]).toEqual([false, true]);
  expect(outstanding.due(instant(1), coordinator, 0)).toEqual([sent]);
});
