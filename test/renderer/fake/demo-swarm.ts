import type { Lock } from '../../../shared/contract/locks.ts';
import type { Peer } from '../../../shared/contract/peers.ts';
import type { ConsentRequest } from '../../../shared/contract/peers.ts';
import type { Overview, PairingRequest } from '../../../shared/contract/swarm.ts';
import { lockStatus } from '../../../shared/domain/lock-status.ts';
import { translated } from '../../../shared/language/i18n.ts';
import { english, joined, phrase } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { demoActivity } from './demo-activity.ts';
import { jobs } from './demo-jobs.ts';

/**
 * A realistic swarm of five machines for screenshots and tests. All times are relative to `now`, so the data never
 * looks old.
 */

const secondMs = 1_000;
const minuteMs = 60 * secondMs;
const hourMs = 60 * minuteMs;
const gibibyte = 1_024 ** 3;

const identity = (tail: string): string => `12D3KooWQk7vZ4mJr2uXcP9sTeB6hY8nLw3aF5dG${tail}`;
export const nodes = {
  desk: { id: identity('desk1A'), name: 'ada-desk' },
  studio: { id: identity('studi2'), name: 'studio-mac' },
  render: { id: identity('rendr3'), name: 'render-box' },
  laptop: { id: identity('laptp4'), name: 'ben-laptop' },
  attic: { id: identity('attic5'), name: 'attic' },
} as const;

export type DemoVariant = 'full' | 'no-quorum' | 'empty' | 'founding' | 'error' | 'unpinned';
/** Variants without a majority in which recovery was requested, by another machine (`asked`) or this one (`asking`). */
export type RecoveryVariant = 'asked' | 'asking';

/**
 * Variants of `full` in which users send files, a machine asks to join, this machine has just joined, a job awaits
 * approval, a task asks for a file, another member's job runs here, a job's changes cannot be read, or a drill is running or over.
 */
export type ActivityVariant = (typeof activityVariants)[number];
export type DrillVariant = (typeof drillVariants)[number];
export const drillVariants = ['unplugged', 'plugged', 'own-plug'] as const;
export const activityVariants = [
  'sending',
  'joining',
  'joined',
  'lending',
  'opening',
  'plan-asks',
  'hosting',
  'unreadable-changes',
  'disk-full',
  'cloned',
  ...drillVariants,
] as const;

/** The nearby machines seen by a machine that has no swarm. */
export const demoNearby = [
  { id: identity('kitch6'), name: 'kitchen-pc', os: 'win32 x64', swarm: null },
  { id: nodes.desk.id, name: nodes.desk.name, os: 'linux x64', swarm: 'Studio Lindqvist' },
];

/** A request to approve another machine's job. */
export const demoQuestion = (now: number): ConsentRequest => ({
  id: 219,
  jobs: [219, 220],
  name: 'Title sequence',
  machine: { id: nodes.studio.id, name: nodes.studio.name },
  program: 'blender',
  command: 'blender -b title.blend -f {line}',
  tasks: 48,
  since: now - 12_000,
});

export const demoRequest = (now: number): PairingRequest => ({
  id: 'r1',
  name: 'kitchen-pc',
  os: 'win32 x64',
  words: ['maple', 'orbit', 'candle', 'seven'],
  role: 'worker',
  at: now - 12 * secondMs,
});

const facts = (processor: string, cores: number, graphics: string[], tags: string[]): Peer['facts'] => ({
  os: 'linux',
  arch: 'x64',
  processor,
  cores,
  memoryBytes: 32 * gibibyte,
  diskBytes: 412 * gibibyte,
  graphics,
  tags,
});

function demoStatus({ state, running: tasks, accepts }: Omit<Peer, 'status'>): Peer['status'] {
  if (state !== 'online') return { kind: state, text: 'Unreachable', tasks: 0 };
  if (accepts === 'runs on battery') return { kind: 'unavailable', text: 'Own work only while on battery', tasks };
  if (tasks === 0) return { kind: 'idle', text: 'Idle', tasks };
  return { kind: 'working', text: tasks === 1 ? 'Working on 1 task' : `Working on ${tasks} tasks`, tasks };
}

export const demoPeers = (variant: DemoVariant, now: number): Peer[] =>
  demoMachines(variant, now).map((peer) => ({ ...peer, status: demoStatus(peer) }));

function demoMachines(variant: DemoVariant, now: number): Omit<Peer, 'status'>[] {
  const common = { committed: 48_211, lastSeen: now - secondMs, loadAgeMs: 2_100 } as const;
  const peers: Omit<Peer, 'status'>[] = [
    {
      ...common,
      ...nodes.desk,
      self: true,
      role: 'admin',
      state: 'online',
      voter: true,
      coordinator: false,
      rank: 100,
      pin: 'none',
      os: 'Linux',
      arch: 'x64',
      memoryBytes: 32 * gibibyte,
      facts: facts('AMD Ryzen 7 5800X', 16, [], ['desk']),
      slots: 8,
      running: 3,
      load: 0.41,
      version: '0.4.0',
      supports: 2,
      accepts: 'work of every member',
      rttMs: null,
      addresses: ['/ip4/192.168.1.20/tcp/4101'],
      joinedAt: now - 90 * hourMs,
    },
    {
      ...common,
      ...nodes.studio,
      self: false,
      role: 'worker',
      state: 'online',
      voter: true,
      coordinator: false,
      rank: 150,
      pin: 'none',
      os: 'macOS',
      arch: 'arm64',
      memoryBytes: 64 * gibibyte,
      facts: facts('Apple M2 Max', 12, ['Apple M2 Max'], ['studio']),
      slots: 12,
      running: 11,
      load: 0.93,
      version: '0.4.0',
      supports: 2,
      accepts: 'work of every member',
      rttMs: 1.8,
      via: { id: 'render-box', name: 'render-box' },
      addresses: ['/ip4/192.168.1.31/tcp/4101', '/ip6/fd12::31/tcp/4101'],
      joinedAt: now - 88 * hourMs,
    },
    {
      ...common,
      ...nodes.render,
      self: false,
      role: 'worker',
      state: 'online',
      voter: true,
      coordinator: true,
      rank: 200,
      pin: 'home-base',
      os: 'Linux',
      arch: 'x64',
      memoryBytes: 128 * gibibyte,
      facts: facts('AMD Ryzen Threadripper 3960X', 48, ['NVIDIA GeForce RTX 4090'], ['render', 'fast']),
      slots: 24,
      running: 24,
      load: 0.98,
      version: '0.4.0',
      supports: 2,
      accepts: 'work of every member',
      rttMs: 0.6,
      addresses: ['/ip4/192.168.1.40/tcp/4101'],
      joinedAt: now - 88 * hourMs,
    },
    {
      ...common,
      ...nodes.laptop,
      self: false,
      role: 'worker',
      state: 'online',
      voter: false,
      coordinator: false,
      rank: null,
      pin: 'none',
      os: 'Windows',
      arch: 'x64',
      memoryBytes: 16 * gibibyte,
      slots: 4,
      running: 0,
      load: 0.12,
      version: '0.3.0',
      supports: 2,
      accepts: 'runs on battery',
      rttMs: 4.3,
      addresses: ['/ip4/192.168.1.77/tcp/4101'],
      joinedAt: now - 30 * hourMs,
    },
    {
      ...common,
      ...nodes.attic,
      self: false,
      role: 'worker',
      state: 'unreachable',
      voter: false,
      coordinator: false,
      rank: null,
      pin: 'none',
      os: 'Linux',
      arch: 'arm64',
      memoryBytes: 8 * gibibyte,
      slots: 4,
      running: 0,
      load: null,
      loadAgeMs: null,
      version: '0.4.0',
      supports: 2,
      accepts: 'work of every member',
      rttMs: null,
      addresses: ['/ip4/192.168.1.90/tcp/4101'],
      wakeable: { wokenAgoMs: 20_000, times: 1 },
      committed: 47_903,
      lastSeen: now - 4 * minuteMs,
      joinedAt: now - 71 * hourMs,
    },
  ];
  if (variant === 'empty')
    return peers
      .slice(0, 1)
      .map((peer) => ({ ...peer, coordinator: true, running: 0, load: 0.04, accepts: 'only its own work' }));
  if (variant === 'unpinned') return peers.map((peer) => ({ ...peer, pin: 'none' }));
  if (variant !== 'no-quorum') return peers;
  return peers.map((peer) =>
    peer.self
      ? { ...peer, running: 1 }
      : { ...peer, state: 'unreachable', coordinator: false, rttMs: null, lastSeen: now - 3 * minuteMs },
  );
}

/** The disk space used by retained blobs on the displayed machine. */
export const demoDiskUsage = {
  folder: '/home/ada/.local/state/skein/content',
  bytes: 13.4 * 1_024 ** 3,
  limitBytes: 20 * 1_024 ** 3,
  stays: [],
};

export function demoOverview(variant: DemoVariant, now: number): Overview {
  const voter = (node: { id: string; name: string }, rank: number, reachable: boolean) => ({ node, rank, reachable });
  const full: Overview = {
    version: '0.4.0',
    self: {
      ...nodes.desk,
      role: 'voter',
      addresses: ['/ip4/192.168.1.20/tcp/4101'],
      home: '/home/ada/.local/state/skein',
      startedAt: now - 26 * hourMs,
      slots: 8,
      running: 3,
      paused: null,
      undecided: false,
      status: { kind: 'working', text: 'Working on 3 tasks', tasks: 3 },
    },
    swarm: { id: '9f3c2a71b84e5d06', name: 'Studio Lindqvist' },
    state: 'degraded',
    message: 'attic cannot be reached: 1 more may fail.',
    routine: true,
    members: { total: 5, reachable: 4 },
    versions: null,
    stuckPlans: [
      { id: 2, name: 'Weekly report', reason: 'The disk is full: /home/ada/pictures could not be written.' },
    ],
    coordinator: {
      node: nodes.render,
      ballot: '14.render-box',
      since: now - 19 * minuteMs,
      reason: 'the coordinator was silent for 4.2 s',
    },
    quorum: {
      voters: [voter(nodes.render, 5, true), voter(nodes.studio, 3, true), voter(nodes.desk, 2, true)],
      reachable: 3,
      needed: 2,
      mayFail: 1,
    },
    log: { committed: 48_211, applied: 48_211, configId: 3 },
    tasks: {
      byStatus: { running: 38, starting: 0, delivering: 0, suspended: 0, unreachable: 0, waiting: 214 },
      waiting: 214,
      running: 38,
      succeeded: 1_862,
      failed: 3,
      slotsUsed: 38,
      slotsTotal: 48,
    },
    locks: { held: 2, waiting: 2 },
    kept: demoDiskUsage,
    inbox: [],
    requests: [],
    nearby: [],
    insight:
      'ben-laptop has room for tasks while job 214 waits: ben-laptop may not run it: its owner does not accept work from the submitting machine.',
    activity: demoActivity(now),
  };
  switch (variant) {
    case 'full':
    case 'unpinned':
    case 'error':
      return full;
    case 'no-quorum':
      return {
        ...full,
        state: 'no-quorum',
        routine: false,
        coordinator: null,
        insight: '',
        self: { ...full.self, role: 'candidate', running: 1 },
        message: translated(
          phrase`${msg('swarm.noMajority', { seconds: 180 })} ${msg('swarm.severalMissing', { names: joined(['render-box', 'studio-mac'], ' and ') })} ${msg('node.onlyJobsContinue')}`,
        ),
        members: { total: 5, reachable: 1 },
        quorum: {
          ...full.quorum,
          reachable: 1,
          mayFail: 0,
          voters: full.quorum.voters.map((entry) => ({ ...entry, reachable: entry.node.id === nodes.desk.id })),
        },
        tasks: { ...full.tasks, running: 1, slotsUsed: 1 },
      };
    case 'empty':
      return {
        ...full,
        state: 'alone',
        message: '',
        insight: '',
        members: { total: 1, reachable: 1 },
        locks: { held: 0, waiting: 0 },
        self: { ...full.self, role: 'coordinator', running: 0 },
        coordinator: {
          node: nodes.desk,
          ballot: '1.ada-desk',
          since: now - 2 * minuteMs,
          reason: 'a majority of the voters elected it',
        },
        quorum: { voters: [voter(nodes.desk, 1, true)], reachable: 1, needed: 1, mayFail: 0 },
        log: { committed: 4, applied: 4, configId: 1 },
        tasks: { waiting: 0, running: 0, succeeded: 0, failed: 0, slotsUsed: 0, slotsTotal: 8 },
        activity: [{ id: 1, at: now - 2 * minuteMs, kind: 'config', text: 'Voters are now ada-desk' }],
      };
    case 'founding':
      return { ...demoOverview('empty', now), swarm: null, state: 'none', coordinator: null, activity: [] };
  }
}

export function demoLocks(variant: DemoVariant, now: number): Lock[] {
  if (variant === 'empty' || variant === 'founding') return [];
  const uncertain = variant === 'no-quorum';
  const holder = (
    node: { id: string; name: string },
    label: string,
    token: number,
    sinceMs: number,
    leaseLeftMs: number,
  ) => ({
    node,
    owner: `${node.id}#1.4/${token}`,
    label,
    token,
    since: now - sinceMs,
    leaseLeftMs: uncertain ? null : leaseLeftMs,
    leaseMs: 20_000,
    reachable: !uncertain,
    mode: 'exclusive' as const,
    keeps: false,
    delayMs: 15_000,
  });
  const state = uncertain ? ('uncertain' as const) : ('held' as const);
  const mode = 'exclusive' as const;
  const locks = [
    {
      name: 'nightly-backup',
      state,
      holder: holder(nodes.studio, 'restic backup /srv', 48_190, 65 * secondMs, 16_400),
      waiters: [
        { node: nodes.desk, owner: 'a', label: 'restic backup /home', since: now - 58 * secondMs },
        { node: nodes.render, owner: 'b', label: 'restic prune', since: now - 21 * secondMs },
      ],
      history: [
        { node: nodes.studio, owner: 'x', token: 48_190, grantedAt: now - 65 * secondMs, endedAt: null, cause: '' },
        {
          node: nodes.attic,
          owner: 'y',
          token: 47_730,
          grantedAt: now - 2 * hourMs,
          endedAt: now - 67 * secondMs,
          cause: 'session-ended',
        },
        {
          node: nodes.desk,
          owner: 'z',
          token: 46_002,
          grantedAt: now - 26 * hourMs,
          endedAt: now - 25 * hourMs,
          cause: 'released',
        },
      ],
    },
    {
      name: 'publish-catalogue',
      state,
      holder: { ...holder(nodes.render, 'Catalogue pages', 48_044, 8 * minuteMs, 4_200), job: 213 },
      waiters: [],
      history: [
        { node: nodes.render, owner: 'q', token: 48_044, grantedAt: now - 8 * minuteMs, endedAt: null, cause: '' },
      ],
    },
    {
      name: 'scanner',
      state: uncertain ? ('uncertain' as const) : ('free' as const),
      holder: null,
      waiters: [],
      history: [
        {
          node: nodes.laptop,
          owner: 'w',
          token: 41_377,
          grantedAt: now - 28 * hourMs,
          endedAt: now - 27 * hourMs,
          cause: 'released',
        },
      ],
    },
  ];
  const plain: Omit<Lock, 'status'>[] = locks.map((lock) => ({
    ...lock,
    holders: lock.holder === null ? [] : [lock.holder],
    permits: null,
    delays: [],
    ready: lock.name === 'publish-catalogue' ? [{ node: nodes.render, places: 3 }] : [],
    waiters: lock.waiters.map((waiter) => ({ ...waiter, mode, names: [lock.name] })),
    history: lock.history.map((tenure) => ({ ...tenure, mode, remark: '' })),
  }));
  const permit = { mode: 'permit' as const };
  const writers = [
    { ...holder(nodes.render, 'denoise reel 3', 48_150, 3 * minuteMs, 15_200), ...permit },
    { ...holder(nodes.studio, 'denoise reel 4', 48_166, 2 * minuteMs, 11_800), ...permit },
  ];
  const lost: Omit<Lock, 'status'> = {
    name: 'catalogue',
    state: uncertain ? 'uncertain' : 'delayed',
    holder: null,
    holders: [],
    permits: null,
    delays: [
      {
        node: nodes.laptop,
        owner: 'k',
        token: 48_120,
        at: now - 6 * secondMs,
        delayMs: 15_000,
        leftMs: uncertain ? null : 9_000,
      },
    ],
    waiters: [
      {
        node: nodes.desk,
        owner: 'm',
        label: 'import cards',
        since: now - 4 * secondMs,
        mode: 'exclusive',
        names: ['catalogue', 'scanner'],
      },
    ],
    ready: [],
    history: [
      {
        node: nodes.laptop,
        owner: 'k',
        token: 48_120,
        grantedAt: now - 9 * minuteMs,
        endedAt: now - 6 * secondMs,
        cause: 'session-ended',
        mode: 'exclusive',
        remark: '',
      },
    ],
  };
  const [firstWriter = null] = writers;
  const graphics: typeof lost = {
    ...lost,
    name: 'graphics-cards',
    state,
    holder: firstWriter,
    holders: writers,
    permits: 2,
    delays: [],
    waiters: [
      {
        node: nodes.attic,
        owner: 'n',
        label: 'denoise reel 5',
        since: now - 40 * secondMs,
        ...permit,
        names: ['graphics-cards'],
      },
    ],
    history: writers.map(({ node, owner, token, since }) => ({
      node,
      owner,
      token,
      grantedAt: since,
      endedAt: null,
      cause: '',
      ...permit,
      remark: '',
    })),
  };
  return [...plain, graphics, lost].map((lock) => ({
    ...lock,
    status: english(lockStatus(lock, !uncertain, nodes.desk.id)),
  }));
}

export const demoJobs = (variant: DemoVariant, now: number) =>
  variant === 'empty' || variant === 'founding' ? [] : jobs(variant === 'no-quorum', now, nodes);
