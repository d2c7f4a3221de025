import type { Peer } from '../../../shared/contract/peers.ts';
import { english } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { machineStatus, type MachineFacts } from '../../../src-main/services/common/machine-status.ts';
import { fakeFailure, type FakeHandlers } from './fake-transport.ts';
import { demoHandlers, frames } from './demo-handlers.ts';
import { withDemoTasks } from './demo-jobs.ts';
import { demoLinks } from './demo-links.ts';
import { demoLoads } from './demo-loads.ts';
import { demoJobs, demoOverview, demoPeers, nodes } from './demo-swarm.ts';

/** What sets a machine apart from an idle one, by name. */
type Conditions = Record<string, Partial<MachineFacts>>;

const usual: Conditions = {
  'ada-desk': { tasks: 3 },
  'render-box': { tasks: 24 },
  'studio-mac': { tasks: 2, paused: { until: null } },
  'lab-1': { tasks: 4 },
  'lab-2': { tasks: 1, paused: { until: null } },
  'lab-4': { presence: 'asleep' },
  'lab-5': { problem: 'disk-full' },
  'lab-6': { tasks: 2 },
  'lab-7': { presence: 'off' },
  'lab-8': { paused: { until: null } },
  'lab-9': { presence: 'unreachable' },
  'lab-10': { tasks: 4 },
  'lab-11': { tasks: 3 },
  'lab-13': { slots: 0 },
  'lab-14': { presence: 'asleep' },
  'lab-15': { tasks: 4 },
  'lab-17': { presence: 'never-seen' },
};

/** Three machines of the demo swarm, and as many lab machines as make up `count`. They are not ordered by name. */
export function roomPeers(count: number, conditions = usual): Peer[] {
  const now = Date.now();
  const three = demoPeers('full', now).slice(0, 3);
  const labs = Array.from({ length: count - 3 }, (_, at): Peer => ({
    ...three[0]!,
    id: `${nodes.attic.id}${at + 10}`,
    name: `lab-${at + 1}`,
    self: false,
    role: 'worker',
    voter: false,
    slots: 4,
    rttMs: 0.9,
    os: at % 4 === 3 ? 'win32' : 'linux',
    version: at === 11 ? '0.3.0' : '0.4.0',
    facts: { ...three[0]!.facts!, tags: [at < 10 ? 'north' : 'south'] },
  }));
  return [...three, ...labs.toReversed()].slice(0, count).map((peer, at) => {
    const facts: MachineFacts = {
      presence: 'online',
      paused: null,
      problem: undefined,
      unavailable: null,
      slots: peer.slots,
      tasks: 0,
      ...conditions[peer.name],
    };
    const { presence, tasks } = facts;
    const status = machineStatus(facts, now);
    const available = status.kind === 'idle' || status.kind === 'working';
    const load = 0.02 + (0.85 * tasks) / peer.slots! + (at % 7) / 100;
    const described = withDemoTasks(
      {
        ...peer,
        state: presence === 'online' || presence === 'never-seen' ? presence : 'unreachable',
        ...((presence === 'asleep' || presence === 'off') && { away: presence }),
        ...(presence === 'asleep' && { wakeable: { wokenAgoMs: null, times: 0 } }),
        ...(!available && { accepts: english(msg('placement.runsNoTasks')) }),
        lastSeen: presence === 'never-seen' ? null : now - (presence === 'online' ? 0 : at * 600_000),
        running: tasks,
        load,
      },
      nodes.desk,
    );
    return {
      ...described,
      status: { ...status, text: english(status.text) },
      available,
      managed: !['ada-desk', 'lab-3', 'lab-12', 'lab-17'].includes(peer.name),
      memoryUsedBytes: peer.memoryBytes! * (0.2 + load / 2),
    };
  });
}

/** A swarm of `count` machines that can be paused and resumed. Calls to lab-6 fail. */
export function roomHandlers(count: number): FakeHandlers {
  const conditions = { ...usual };
  const peers = (): Peer[] => roomPeers(count, conditions);
  const sum = (of: (peer: Peer) => number): number => peers().reduce((total, peer) => total + of(peer), 0);
  const provenance = { consistency: 'quorum', ageMs: 120, slot: 48_211 };
  const live = (view: () => unknown) => (_input: unknown, signal: AbortSignal | undefined) =>
    frames((sequence) => ({ sequence, provenance, view: view() }), signal);
  const overview = demoOverview('full', Date.now());
  return {
    ...demoHandlers('full'),
    'peers.watch': live(() => ({ peers: peers(), versions: null })),
    'peers.list': () => ({ sequence: 1, provenance, view: { peers: peers(), versions: null } }),
    'peers.links': () => demoLinks(peers(), Date.now()),
    'peers.loads': (input) =>
      demoLoads(
        peers().filter(({ lastSeen }) => lastSeen !== null),
        input,
        Date.now(),
      ),
    'swarm.watch': live(() => ({
      ...overview,
      insight: '',
      latest: demoJobs('full', Date.now()).slice(0, 5),
      members: { total: count, reachable: sum(({ state }) => Number(state === 'online')) },
      tasks: {
        ...overview.tasks,
        running: sum(({ running }) => running),
        slotsFree: sum(({ available, slots, running }) => (available ? slots! - running : 0)),
      },
    })),
    'management.call': (input) => {
      const { machine, procedure } = input as { machine: string; procedure: string };
      const { name, slots } = peers().find(({ id }) => id === machine)!;
      if (name === 'lab-6') throw fakeFailure({ code: 'peer-unreachable', message: 'lab-6 cannot be reached' });
      if (/pause|drain|resume/.test(procedure))
        conditions[name] = { ...conditions[name], paused: procedure === 'policy.resume' ? null : { until: null } };
      return { output: { accepts: { from: 'everyone' }, slots, paused: conditions[name]?.paused ?? null } };
    },
  };
}
