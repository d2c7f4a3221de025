import type { ConsensusView, LogEntry } from '../../../shared/contract/consensus.ts';
import type { Call, SkeinServices } from '../../../src-main/api/service-interfaces.ts';
import type { Lock } from '../../../shared/contract/locks.ts';
import type { Overview } from '../../../shared/contract/swarm.ts';
import type { Peer } from '../../../shared/contract/peers.ts';
import { fakeJobFiles } from './fake-job-files.ts';
import { fakeFiles } from './fake-files.ts';
import { fakeLoads } from './fake-loads.ts';
import { fakeTable, notStubbed } from './fake-dht.ts';
import { fakeOutages } from './fake-drills.ts';
import { anna, berta, noon } from './sample-machines.ts';
import { sampleQueues, sampleServices, sampleTopics } from './sample-messaging.ts';
import { samplePlan } from './sample-plan.ts';
import { detail, job, task } from './sample-job.ts';
import { nodeProcess, ownerPolicy } from './sample-settings.ts';

export { anna, berta, detail, job, noon, task };

const provenance = { consistency: 'quorum', ageMs: 40, slot: 120 } as const;

export const framed = <View>(view: View, sequence = 1) => ({ sequence, provenance, view });

const diskUsage = {
  folder: '/home/anna/skein/content',
  bytes: 3.2 * 1_024 ** 3,
  limitBytes: 20 * 1_024 ** 3,
  stays: [],
};

export const overview: Overview = {
  version: '0.1.0',
  self: {
    id: anna.id,
    name: 'anna',
    role: 'coordinator',
    addresses: ['/ip4/127.0.0.1/tcp/4001'],
    home: '/home/anna/skein',
    startedAt: noon,
    slots: 4,
    running: 1,
    paused: null,
    undecided: false,
    status: { kind: 'idle', text: 'Idle', tasks: 0 },
  },
  swarm: { id: 'ab12', name: 'workshop' },
  state: 'healthy',
  message: '',
  members: { total: 3, reachable: 3 },
  versions: null,
  coordinator: { node: anna, ballot: '7.anna', since: noon, reason: 'highest rank' },
  quorum: {
    voters: [
      { node: anna, rank: 3, reachable: true },
      { node: berta, rank: 2, reachable: true },
      { node: { id: '12D3KooWclara', name: 'clara' }, rank: 1, reachable: true },
    ],
    reachable: 3,
    needed: 2,
    mayFail: 1,
  },
  log: { committed: 120, applied: 120, configId: 2 },
  tasks: {
    byStatus: { running: 3, starting: 0, delivering: 0, suspended: 0, unreachable: 0, waiting: 12 },
    waiting: 12,
    running: 3,
    succeeded: 80,
    failed: 1,
    slotsUsed: 3,
    slotsTotal: 12,
  },
  locks: { held: 1, waiting: 0 },
  kept: diskUsage,
  requests: [],
  nearby: [],
  inbox: [],
  insight: '',
  activity: [{ id: 1, at: noon, kind: 'coordinator', text: 'anna coordinates since 12:00' }],
};

export const peer: Peer = {
  id: anna.id,
  name: 'anna',
  self: true,
  role: 'admin',
  state: 'online',
  voter: true,
  coordinator: true,
  rank: 3,
  pin: 'home-base',
  os: 'linux',
  arch: 'x64',
  memoryBytes: 8_589_934_592,
  facts: {
    os: 'linux',
    arch: 'x64',
    processor: 'AMD Ryzen 5',
    cores: 12,
    memoryBytes: 8_589_934_592,
    diskBytes: 64_424_509_440,
    graphics: ['NVIDIA GeForce RTX 3060'],
    tags: ['studio'],
  },
  slots: 4,
  running: 1,
  load: 0.25,
  loadAgeMs: 1_200,
  status: { kind: 'idle', text: 'Idle', tasks: 0 },
  version: '0.1.0',
  supports: 2,
  accepts: 'everyone',
  rttMs: null,
  addresses: ['/ip4/127.0.0.1/tcp/4001'],
  committed: 120,
  lastSeen: noon,
  joinedAt: noon,
};

const lockHolder: Lock['holders'][number] = {
  node: berta,
  owner: 'job 81',
  label: 'render',
  token: 55,
  since: noon,
  leaseLeftMs: 12_000,
  leaseMs: 20_000,
  reachable: true,
  mode: 'exclusive',
  keeps: false,
  delayMs: 15_000,
};

export const lock: Lock = {
  name: 'gpu',
  status: { kind: 'held', text: 'Held by a program on berta (render); anna waits for it.' },
  holder: lockHolder,
  holders: [lockHolder],
  permits: null,
  delays: [],
  ready: [{ node: berta, places: 3 }],
  waiters: [{ node: anna, owner: 'skein lock', label: 'make', since: noon, mode: 'exclusive', names: ['gpu'] }],
  state: 'held',
  history: [],
};

/** Yields the frames and then stays open until the reader disconnects, as live views do. */
export async function* stayOpen<Frame>(
  frames: readonly Frame[],
  call: Call,
  left: () => void = () => undefined,
): AsyncGenerator<Frame, void, void> {
  try {
    yield* frames;
    await new Promise<void>((resolve) => {
      if (call.signal.aborted) resolve();
      else call.signal.addEventListener('abort', () => resolve(), { once: true });
    });
  } finally {
    left();
  }
}

export const consensus: ConsensusView = {
  self: anna,
  role: 'coordinator',
  coordinator: { node: anna, since: noon, reason: 'no voter of higher rank answered' },
  ballot: { epoch: 0, config: 1, round: 3, rank: 100, voter: anna },
  config: { epoch: 0, id: 1, firstSlot: 40, voters: 3 },
  quorum: { needed: 2, reachable: 3, mayFail: 1, words: '1 of 3 voters can go offline without interrupting work.' },
  replicas: [
    {
      node: berta,
      self: false,
      voter: true,
      coordinator: false,
      rank: 100,
      pin: 'none',
      incarnation: 'a1b2c3d4e5',
      reachable: true,
      committed: 480,
      lagEntries: 20,
      saidAgeMs: 0,
      roundTripMs: 0.8,
      sync: { p50Ms: 0.8, p99Ms: 4 },
      lastSeen: noon,
    },
  ],
  log: { committed: 500, applied: 500, snapshot: null, journalBytes: 2_048, singleCopies: null, comparedSlot: null },
  divergences: [],
  sync: { p50Ms: 0.7, p99Ms: 3, worstMs: 9, writes: 512 },
  waits: [],
  recoveries: [],
  history: [
    {
      id: 1,
      at: noon,
      kind: 'coordinator',
      node: anna,
      ballot: '0.1.3.100.anna',
      text: 'anna coordinates',
      reason: 'no voter of higher rank answered',
      silentMs: 900,
    },
  ],
};

export const logEntries: LogEntry[] = [
  {
    slot: 500,
    at: noon,
    type: 'lock-requested',
    title: 'Lock requested',
    node: berta,
    text: 'backup',
    outcome: 'refused: the lock is held',
    refused: true,
  },
  {
    slot: 499,
    at: noon,
    type: 'session-renewed',
    title: 'Heartbeat',
    node: anna,
    text: 'renewal 7 of anna',
    outcome: '',
    refused: false,
  },
];

export type Fakes = { readonly [Area in keyof SkeinServices]?: Partial<SkeinServices[Area]> };

/** Services that return the fixtures above, unless a test overrides them. */
export function fakeServices(fakes: Fakes = {}): SkeinServices {
  return {
    swarm: {
      overview: async () => framed(overview),
      watch: (call) => stayOpen([framed(overview)], call),
      create: async ({ name }) => ({ id: 'ab12', name }),
      invite: async ({ role, ttlMs }) => ({
        id: 'a1b2',
        machines: 1,
        used: 0,
        link: 'skein://join/abc',
        expiresAt: noon + ttlMs,
        role,
        addresses: ['/ip4/127.0.0.1/tcp/4001'],
      }),
      invitations: async () => [],
      uninvite: async () => ({ withdrawn: true }),
      nameSelf: notStubbed('swarm.nameSelf'),
      findLink: notStubbed('swarm.findLink'),
      startOver: notStubbed('swarm.startOver'),
      join: notStubbed('swarm.join'),
      recoverPlan: notStubbed('swarm.recoverPlan'),
      recover: notStubbed('swarm.recover'),
      recoverObject: notStubbed('swarm.recoverObject'),
      recoverReview: notStubbed('swarm.recoverReview'),
      diagnose: async () => ({
        findings: [
          { about: 'network', state: 'good', text: 'This machine is connected to a network: eth0 10.0.0.2.', next: '' },
          { about: 'reach', state: 'bad', text: 'ben cannot open a connection.', next: 'Open TCP port 4001.' },
        ],
      }),
      keepKey: async () => ({ kept: true }),
      renew: async () => ({ renewed: true }),
      handOver: async () => ({ neededFor: [] }),
      leave: async () => ({ left: true }),
      requests: async () => [],
      meet: async () => ({ request: 'r1' }),
      meetAt: async () => ({ request: 'r1' }),
      decide: async () => ({ decided: true }),
      revoke: async () => ({ revoked: true }),
      ...fakes.swarm,
    },
    host: {
      process: async () => nodeProcess,
      reportUse: async () => null,
      reportSleep: async () => null,
      restart: notStubbed('host.restart'),
      log: notStubbed('host.log'),
      watch: notStubbed('host.watch'),
      ...fakes.host,
    },
    management: {
      about: notStubbed('management.about'),
      call: notStubbed('management.call'),
      changes: notStubbed('management.changes'),
      rename: notStubbed('management.rename'),
      setRole: notStubbed('management.setRole'),
    },
    startup: { get: async () => ({ on: false }), set: async ({ on }) => ({ on }), ...fakes.startup },
    outages: { ...fakeOutages(berta, anna, framed), ...fakes.outages },
    peers: {
      list: async () => framed({ peers: [peer], versions: null }),
      watch: (call) => stayOpen([framed({ peers: [peer], versions: null })], call),
      connect: async () => ({ id: 'node-b', name: 'ben' }),
      ping: async () => ({ rttMs: 0.8 }),
      links: async () => ({ machines: [{ id: anna.id, links: [] }] }),
      loads: fakeLoads(anna, noon),
      knownPrograms: async () => [],
      programs: async ({ programs }) => ({
        programs: programs.map((program) => ({ program, has: true, version: '6.1.1' })),
      }),
      pin: async ({ pin }) => ({ pin }),
      wake: notStubbed('peers.wake'),
      closest: async () => ({ keyHash: 'ff', peers: [] }),
      ...fakes.peers,
    },
    policy: {
      drain: notStubbed('policy.drain'),
      get: async () => ownerPolicy,
      set: async ({ accepts, slots }) => ({
        ...ownerPolicy,
        accepts: accepts ?? { from: 'nobody' },
        slots: slots ?? 4,
      }),
      pause: async ({ forMs }) => ({
        ...ownerPolicy,
        paused: { until: forMs === null ? null : noon + forMs },
      }),
      resume: async () => ownerPolicy,
      offers: async () => [],
      running: async () => [],
      questions: async () => [],
      answer: notStubbed('policy.answer'),
      ...fakes.policy,
    },
    tasks: {
      previewRetry: async () => ({}),
      submit: async () => ({ job: 81, taskCount: 3, inputBytes: 2_048, warnings: [] }),
      remove: notStubbed('tasks.remove'),
      findByFile: notStubbed('tasks.findByFile'),
      submitPrivate: notStubbed('tasks.submitPrivate'),
      readOutput: notStubbed('tasks.readOutput'),
      giveWay: notStubbed('tasks.giveWay'),
      failures: notStubbed('tasks.failures'),
      lastErrors: notStubbed('tasks.lastErrors'),
      timeline: notStubbed('tasks.timeline'),
      swarmTimeline: notStubbed('tasks.swarmTimeline'),
      questions: async () => ({ questions: [] }),
      unaskedFiles: async () => ({ files: [], patterns: [] }),
      reading: notStubbed('tasks.reading'),
      preview: notStubbed('tasks.preview'),
      dryRun: notStubbed('tasks.dryRun'),
      watchSubmission: (_input, call) => stayOpen([{ job: null }], call),
      findProject: notStubbed('tasks.findProject'),
      answers: notStubbed('tasks.answers'),
      inputWanted: (_input, call) => stayOpen([], call),
      feed: async () => ({}),
      list: async () => framed({ jobs: [job] }),
      watch: (call) => stayOpen([framed({ jobs: [job] })], call),
      watchChanges: (call) => stayOpen([framed({ jobs: [job], gone: [] })], call),
      show: async () => framed(detail),
      watchOne: (_input, call) => stayOpen([framed(detail)], call),
      cancel: async () => ({ cancelled: 2 }),
      stopHere: async () => ({ stopped: 1 }),
      asked: async () => ({ submission: null }),
      arrange: notStubbed('tasks.arrange'),
      retry: async () => ({ retried: 1 }),
      explain: async () => ({
        sentence: 'runs on berta',
        machines: [{ node: berta, verdict: 'has a free slot', eligible: true }],
        history: ['assigned to berta'],
      }),
      readLog: async ({ offset }) => ({
        offset,
        nextOffset: offset,
        totalBytes: offset,
        text: '',
        ended: true,
        missingBytes: 0,
        droppedBytes: 0,
        source: 'none',
      }),
      ...fakes.tasks,
    },
    results: {
      byInput: notStubbed('results.byInput'),
      reveal: async () => ({}),
      list: async () => ({ folder: null, files: [], next: null }),
      read: notStubbed('results.read'),
      download: notStubbed('results.download'),
      fetch: notStubbed('results.fetch'),
      apply: notStubbed('results.apply'),
      undo: notStubbed('results.undo'),
      ...fakes.results,
    },
    locks: {
      list: async () => framed({ locks: [lock] }),
      watch: (call) => stayOpen([framed({ locks: [lock] })], call),
      hold: notStubbed('locks.hold'),
      acquire: notStubbed('locks.acquire'),
      release: async () => ({ released: true }),
      downgrade: async () => ({ downgraded: true }),
      show: async () => framed(lock),
      guard: async () => ({ guarded: true }),
      forceRelease: async () => ({ released: true }),
      barrier: notStubbed('locks.barrier'),
      ...fakes.locks,
    },
    consensus: {
      status: async () => framed(consensus),
      watch: (call) => stayOpen([framed(consensus)], call),
      log: async ({ limit }) => framed({ entries: logEntries.slice(0, limit), firstSlot: 499 }),
      watchLog: (_input, call) => stayOpen([framed({ entries: logEntries, firstSlot: 499 })], call),
      ...fakes.consensus,
    },
    files: { ...fakeFiles, ...fakes.files },
    sandbox: { get: notStubbed('sandbox.get'), set: notStubbed('sandbox.set'), ...fakes.sandbox },
    disk: {
      kept: async () => ({ ...diskUsage, freeableBytes: 0 }),
      free: notStubbed('disk.free'),
      ...fakes.disk,
    },
    kv: {
      get: notStubbed('kv.get'),
      range: notStubbed('kv.range'),
      put: notStubbed('kv.put'),
      compareAndSet: notStubbed('kv.compareAndSet'),
      delete: notStubbed('kv.delete'),
      transact: notStubbed('kv.transact'),
      watch: notStubbed('kv.watch'),
      watchKeys: notStubbed('kv.watchKeys'),
      watchOne: notStubbed('kv.watchOne'),
      usage: notStubbed('kv.usage'),
      ...fakes.kv,
    },
    queues: {
      list: async () => framed({ queues: sampleQueues }),
      watch: (call) => stayOpen([framed({ queues: sampleQueues })], call),
      show: notStubbed('queues.show'),
      watchOne: notStubbed('queues.watchOne'),
      put: notStubbed('queues.put'),
      take: notStubbed('queues.take'),
      begin: notStubbed('queues.begin'),
      settle: notStubbed('queues.settle'),
      purge: notStubbed('queues.purge'),
      remove: notStubbed('queues.remove'),
      retry: notStubbed('queues.retry'),
      ...fakes.queues,
    },
    mail: {
      list: async () => framed({ boxes: [], outbox: [] }),
      watch: (call) => stayOpen([framed({ boxes: [], outbox: [] })], call),
      send: notStubbed('mail.send'),
      withdraw: notStubbed('mail.withdraw'),
      show: notStubbed('mail.show'),
      watchOne: notStubbed('mail.watchOne'),
      read: notStubbed('mail.read'),
      confirm: notStubbed('mail.confirm'),
      clear: notStubbed('mail.clear'),
      ...fakes.mail,
    },
    table: { ...fakeTable, ...fakes.table },
    topics: {
      list: async () => framed({ topics: sampleTopics }),
      watch: (call) => stayOpen([framed({ topics: sampleTopics })], call),
      publish: notStubbed('topics.publish'),
      listeners: notStubbed('topics.listeners'),
      subscribe: notStubbed('topics.subscribe'),
      ...fakes.topics,
    },
    services: {
      list: async () => framed({ services: sampleServices }),
      watch: (call) => stayOpen([framed({ services: sampleServices })], call),
      offer: notStubbed('services.offer'),
      call: notStubbed('services.call'),
      forward: notStubbed('services.forward'),
      ...fakes.services,
    },
    jobFiles: { ...fakeJobFiles, ...fakes.jobFiles },
    plans: {
      list: async () => framed({ plans: [samplePlan] }),
      watch: (call) => stayOpen([framed({ plans: [samplePlan] })], call),
      add: notStubbed('plans.add'),
      edit: notStubbed('plans.edit'),
      retry: notStubbed('plans.retry'),
      answer: notStubbed('plans.answer'),
      follow: notStubbed('plans.follow'),
      latest: notStubbed('plans.latest'),
      addWorkflow: notStubbed('plans.addWorkflow'),
      times: notStubbed('plans.times'),
      show: notStubbed('plans.show'),
      pause: notStubbed('plans.pause'),
      resume: notStubbed('plans.resume'),
      now: notStubbed('plans.now'),
      remove: notStubbed('plans.remove'),
      ...fakes.plans,
    },
    sending: {
      list: async () => framed({ parcels: [], always: [] }),
      watch: (call) => stayOpen([framed({ parcels: [], always: [] })], call),
      send: notStubbed('sending.send'),
      accept: notStubbed('sending.accept'),
      decline: notStubbed('sending.decline'),
      cancel: notStubbed('sending.cancel'),
      see: notStubbed('sending.see'),
      forget: notStubbed('sending.forget'),
      trust: notStubbed('sending.trust'),
      ...fakes.sending,
    },
  };
}
