import { expect, it } from 'vitest';
import { lockName, sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { capacity } from '../state-machine/harness.ts';
import { Cluster } from './cluster.ts';

it('the machine that lost a lock can end its delay early, but another machine cannot', () => {
  const cluster = new Cluster([300, 200, 100]);
  const coordinator = cluster.settle();
  const [loser, other] = cluster.others(coordinator);
  if (loser === undefined || other === undefined) throw new Error('three machines');
  let sequence = 0;
  const ask = (node: NodeId, command: Command): void => {
    cluster.input(node, {
      type: 'requested',
      requests: [{ client: `${node}#i1.1`, sequence: ++sequence, answeredBelow: 1, command }],
    });
    cluster.advance(1_000);
  };
  const name = lockName('gpu');
  const delays = () => cluster.at(coordinator).state.locks.get(name)?.delays ?? [];
  const open = (boot: number): void => {
    const session = sessionId(`${loser}#i1.${boot}`);
    const program = { version: '1', supports: supportedLevel };
    const terms = { name: 'loser', ttlMs: 600_000, capacity: capacity(1), program };
    ask(loser, { type: 'session-opened', session, node: loser, ...terms });
  };
  open(1);
  const session = sessionId(`${loser}#i1.1`);
  ask(loser, { type: 'lock-requested', name, session, owner: 'client:x', label: '', wait: true });
  open(2);
  const [lost] = delays();
  if (lost === undefined) throw new Error('the lock has no delay');
  ask(other, { type: 'lock-delay-ended', name, since: lost.since });
  expect(delays()).toEqual([lost]);
  ask(loser, { type: 'lock-delay-ended', name, since: lost.since });
  expect(delays()).toEqual([]);
});
