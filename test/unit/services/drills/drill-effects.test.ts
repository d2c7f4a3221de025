import { expect, it } from 'vitest';
import { lockName, sessionId, slot, wallTime } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import {
  previewDrillEffects,
  type OutageEffectsDependencies,
} from '../../../../src-main/services/drills/drill-preview.ts';
import { Log, machine } from '../../core/state-machine/harness.ts';

/** Fakes the peer of anna with the given voters, of which the first is the coordinator. */
function fakePeer(log: Log, voters: readonly string[], away: readonly string[] = []): OutageEffectsDependencies {
  const others = ['berta', 'clara'].map((name) => ({
    id: machine(name),
    connected: !away.includes(name),
    addresses: [],
  }));
  const seats = voters.map((name) => ({ node: machine(name), incarnation: 'i', rank: 1 }));
  const peer = {
    self: machine('anna'),
    membership: { member: (id: string) => ({ name: id }) },
    network: { peers: () => others },
    replica: { state: () => log.state, status: () => ({ config: { voters: seats }, coordinator: seats[0]?.node }) },
  };
  return peer as unknown as OutageEffectsDependencies;
}

it('warns when too few voters would be left, and predicts a new coordinator only if there is a quorum', () => {
  const log = new Log();
  const berta = machine('berta');
  expect(english(previewDrillEffects(fakePeer(log, ['berta', 'anna', 'clara']), berta))).toEqual({
    stops: null,
    effects: ['berta is the coordinator: another machine takes over within seconds.'],
  });
  const alone = previewDrillEffects(fakePeer(log, ['berta']), berta);
  expect(alone.effects).toEqual([]);
  expect(english(alone.stops)).toContain('too few machines are online');
  expect(english(previewDrillEffects(fakePeer(log, ['anna', 'berta', 'clara'], ['clara']), berta).stops)).toContain(
    'too few machines are online',
  );
  expect(previewDrillEffects(fakePeer(log, ['anna']), berta)).toEqual({ stops: null, effects: [] });
});

it('lists the tasks and locks of the machine, with the time until others take them over', () => {
  const log = new Log();
  log.open('berta');
  log.submit(2);
  log.assignAll();
  log.lock('deploy', 'berta');
  expect(english(previewDrillEffects(fakePeer(log, ['anna']), machine('berta')).effects)).toEqual([
    'Tasks running there now: 2. They keep running, and others start them too after 30 s at the earliest.',
    'Locks that it holds: “deploy”. Other machines can acquire them after about 35 s.',
  ]);
  // Without a quorum, the tasks and locks cannot be reassigned.
  expect(english(previewDrillEffects(fakePeer(log, ['berta']), machine('berta')).effects)).toEqual([
    expect.stringContaining('They keep running'),
    'Locks that it holds: “deploy”.',
  ]);
});

it('says that a lock taken by hand stays with the machine', () => {
  const log = new Log();
  log.open('berta');
  const berta = machine('berta');
  const claim = { session: sessionId(`${berta}#i.1`), node: berta, owner: 'client:1', label: '' };
  const wishes = [{ name: lockName('scanner'), mode: { type: 'exclusive' } }] as const;
  log.state.locks.requestAll(
    { claim, wishes, wait: false, delayMs: 15_000, keeps: true },
    { slot: slot(9), at: wallTime(0) },
  );
  expect(english(previewDrillEffects(fakePeer(log, ['anna']), berta).effects)).toEqual([
    'Locks that were taken there by hand stay held until they are released or forced: “scanner”.',
  ]);
});
