import { expect, it } from 'vitest';
import { effectsOf, type OutageEffectsDependencies } from '../../../src-main/services/outages/effects.ts';
import { Log, machine } from '../core/state-machine/harness.ts';

/** Seen from anna, where these vote and the first of them coordinates. */
function seen(log: Log, voters: readonly string[], away: readonly string[] = []): OutageEffectsDependencies {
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

it('what stops is said when too few voters are left, and a new coordinator only where there will be one', () => {
  const log = new Log();
  const berta = machine('berta');
  expect(effectsOf(seen(log, ['berta', 'anna', 'clara']), berta)).toEqual({
    stops: null,
    effects: ['berta coordinates: another machine takes over within seconds.'],
  });
  const alone = effectsOf(seen(log, ['berta']), berta);
  expect(alone.effects).toEqual([]);
  expect(alone.stops).toContain('0 of 1 voters would be left, and 1 must agree');
  expect(effectsOf(seen(log, ['anna', 'berta', 'clara'], ['clara']), berta).stops).toContain('1 of 3 voters');
  expect(effectsOf(seen(log, ['anna']), berta)).toEqual({ stops: null, effects: [] });
});

it('tasks and locks of the machine are named, with the time after which others have them', () => {
  const log = new Log();
  log.open('berta');
  log.submit(2);
  log.assignAll();
  log.lock('deploy', 'berta');
  expect(effectsOf(seen(log, ['anna']), machine('berta')).effects).toEqual([
    'Tasks that run there now: 2. They keep running, and others start them too after 30 s at the earliest.',
    'Locks that it holds: “deploy”. Others may have them after about 35 s.',
  ]);
  // Nobody can give them to others then.
  expect(effectsOf(seen(log, ['berta']), machine('berta')).effects).toEqual([
    expect.stringContaining('They keep running'),
    'Locks that it holds: “deploy”.',
  ]);
});
