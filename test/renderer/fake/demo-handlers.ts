import { lockStatus } from '../../../shared/domain/lock-status.ts';
import { emptyPolicy } from '../../../src-renderer/views/settings/policy-edit.ts';
import type { FakeHandlers } from './fake-transport.ts';
import { fakeFailure } from './fake-transport.ts';
import type { Job } from '../../../shared/contract/job-views.ts';
import { submissionSchema } from '../../../shared/contract/submission.ts';
import { formatJobFile } from '../../../src-main/services/job-files/write-job.ts';
import { demoConsensus, demoLog, demoRecovery } from './demo-consensus.ts';
import { demoOutput } from './demo-output.ts';
import { demoLinks } from './demo-links.ts';
import { demoLoads } from './demo-loads.ts';
import { demoLetters, demoMail } from './demo-mail.ts';
import { demoTimeline, jobDetail, sweepResults, withDemoTasks, withJobStatus } from './demo-jobs.ts';
import { answerHandlers, demoAskingPlans, demoPlanQuestion } from './demo-answers.ts';
import { demoNights, demoPlans, demoSavedJobs } from './demo-plans.ts';
import { demoSavedChoices, demoSavedOffers } from './demo-saved-choices.ts';
import { demoSending } from './demo-transfers.ts';
import { demoOutages } from './demo-drills.ts';
import { demoMessages, demoQueues } from './demo-queues.ts';
import { demoSwarmTimeline } from './demo-swarm-timeline.ts';
import { demoTable } from './demo-dht.ts';
import { demoListeners, demoPosts, demoTopics } from './demo-topics.ts';
import { demoServices } from './demo-services.ts';
import { demoValues } from './demo-values.ts';
import {
  activityVariants,
  demoJobs,
  demoDiskUsage,
  demoLocks,
  demoNearby,
  demoOverview,
  demoPeers,
  demoQuestion,
  demoRequest,
  drillVariants,
  nodes,
  type RecoveryVariant,
  type ActivityVariant,
  type DrillVariant,
  type DemoVariant,
} from './demo-swarm.ts';
import { demoTaskQuestion, withTaskQuestion } from './demo-task-question.ts';
import { sentences } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

const noChanges = { job: 211, folder: '/home/ada/sweep', files: [], fileCount: 0, left: [], leftCount: 0 };

const demoVerdicts: Readonly<Record<string, { readonly verdict: string; readonly doneInMs?: number }>> = {
  'ada-desk': { verdict: 'free, but others would finish sooner: 3 of 8 slots used', doneInMs: 410_000 },
  'render-box': { verdict: 'full: 12 of 12 slots used', doneInMs: 134_000 },
  'ben-laptop': { verdict: 'its owner does not accept work from the submitting machine' },
};

const demoVersions = {
  level: 1,
  supports: 2,
  waitsFor: ['ben-laptop'],
  words: msg('swarm.upgradeBlocked', { machines: 'ben-laptop' }),
};
const cloned = {
  state: 'degraded',
  clone: 'this-machine',
  routine: false,
  message: sentences(
    msg('doctor.isCopy', { copy: 'new-pc (192.168.1.31)', name: 'ada-desk', original: 'ada-pc (192.168.1.20)' }),
    msg('doctor.mailWaits'),
    msg('doctor.createNewKey'),
  ),
};
const diskFull = {
  state: 'degraded',
  localProblem: 'disk',
  routine: false,
  message: msg('disk.fullButRunning', {
    folder: '/home/ada/.skein',
    space: msg('disk.freeAndNeeded', { free: '12 MiB', needed: '256 MiB' }),
  }),
};

const isUnplugged = (shown: string): shown is DrillVariant => drillVariants.some((each) => each === shown);
const isActivity = (shown: string): shown is ActivityVariant => activityVariants.some((each) => each === shown);

/** Lets the other members' jobs run on this machine too. */
const hostedHere = (job: Job): Job =>
  job.submitter.id === nodes.desk.id || job.endedAt !== null
    ? job
    : withJobStatus({ ...job, where: [...job.where, nodes.desk] });

function failToRead(): never {
  throw fakeFailure({
    code: 'disk-failed',
    message: '/home/ada/.local/state/skein could not be read (EIO).',
    hint: 'Check the disk and the permissions of this folder.',
  });
}

/** Handlers for the whole contract over the demonstration data. Live views send a frame a second. */
export function demoHandlers(
  shown: DemoVariant | RecoveryVariant | ActivityVariant,
  now: () => number = Date.now,
): FakeHandlers {
  let policy: object = {
    ...emptyPolicy,
    accepts: { from: 'listed', members: [nodes.studio.id, nodes.render.id] },
    only: ['ffmpeg', 'blender', 'saved:pictures', 'saved:nightly check'],
    saved: demoSavedChoices,
    asks: true,
    wakes: true,
    staysAwake: true,
    answers: [{ about: 'machine', value: nodes.studio.id, name: nodes.studio.name, yes: true }],
    slots: 8,
    when: { hours: '22:00-07:00, weekends', onMains: true, nobodyHere: false },
    keepBytes: null,
    tags: ['desk'],
  };
  let freed: object | null = null;
  const asked = shown === 'asked' || shown === 'asking' ? shown : null;
  const variant = shown === 'asked' || shown === 'asking' ? 'no-quorum' : isActivity(shown) ? 'full' : shown;
  const unplugged = isUnplugged(shown) ? shown : null;
  const openedAt = now();
  const recoveries = asked === null ? [] : [demoRecovery(asked)];
  const provenance = () =>
    variant === 'no-quorum'
      ? { consistency: 'stale' as const, ageMs: 182_000, slot: 48_211 }
      : { consistency: 'quorum' as const, ageMs: 120, slot: 48_211 };
  const frame = (view: unknown, sequence = 1) => ({ sequence, provenance: provenance(), view });
  const live = (view: () => unknown) => (_input: unknown, signal: AbortSignal | undefined) =>
    frames((sequence) => frame(view(), sequence), signal);
  let isOpening = shown === 'opening';
  const jobsNow = () => demoJobs(variant, now()).map((job) => (isOpening ? withTaskQuestion(job) : job));
  const jobOf = (input: unknown) => {
    const selector = field(input, 'selector');
    const job = jobsNow().find((entry) => String(entry.id) === String(selector).split('.')[0]);
    if (job === undefined)
      throw fakeFailure({
        code: 'not-found',
        message: `There is no job ${String(selector)}.`,
        hint: 'List the jobs with “skein ps”.',
      });
    return job;
  };
  const detail = (input: unknown) =>
    jobDetail(jobOf(input), Number(field(input, 'offset') ?? 0), Number(field(input, 'limit') ?? 100), now(), nodes);
  let invitations: readonly object[] = [];
  const handlers: FakeHandlers = {
    'swarm.watch': live(() => ({
      ...demoOverview(variant, now()),
      latest: demoJobs(variant, now()).slice(0, 5),
      ...(shown === 'joined' ? { self: { ...demoOverview(variant, now()).self, undecided: true } } : {}),
      ...(shown === 'disk-full' ? diskFull : {}),
      ...(shown === 'cloned' ? cloned : {}),
      requests: shown === 'joining' ? [demoRequest(now())] : [],
      questions: shown === 'lending' ? [demoQuestion(now())] : [],
      taskQuestions: isOpening ? [demoTaskQuestion] : [],
      planQuestions: shown === 'plan-asks' ? [demoPlanQuestion] : [],
      nearby: variant === 'founding' ? demoNearby : variant === 'empty' ? demoNearby.slice(0, 1) : [],
    })),
    'swarm.diagnose': () => ({
      findings: [
        {
          about: 'reach',
          state: 'bad',
          text: 'render-box cannot connect to this machine directly.',
          next: 'If this machine has a firewall, allow TCP ports 41730-41739 and UDP port 5353:',
          rules: [
            {
              firewall: 'macOS',
              applies: true,
              commands: ["sudo /usr/libexec/ApplicationFirewall/socketfilterfw --add '/opt/skein/lib/node'"],
              steps:
                'In System Settings > Network > Firewall > Options, allow incoming connections for “/opt/skein/lib/node”.',
            },
          ],
        },
        {
          about: 'identity',
          state: 'bad',
          text: 'Another machine has the same key as this one, at 192.168.1.31: one is a copy of the other. Only one of them can be in the swarm.',
          next: 'On the copy, create a new key: skein doctor --new-key. It can then join as a separate machine.',
        },
        {
          about: 'network',
          state: 'notice',
          text: 'A VPN is on (wg0). Some VPNs block access to the local network.',
          next: 'If a machine is missing, allow the local network in the settings of the VPN, or turn it off for a moment.',
        },
        {
          about: 'network',
          state: 'good',
          text: 'This machine is connected to a network: eth0 192.168.1.20.',
          next: '',
        },
      ],
    }),
    'swarm.decide': () => ({ decided: true }),
    'swarm.invite': (input) => {
      const invitation = {
        id: 'i1',
        link: 'skein://join/lmrfmpb5edmgeq6ygyxl32gvivz4rjsvubwlyrzh6txedyhutklphhufwkntu7d4ydaopa66ipnglhguezan537qflheqklfztztqsbclvgvxuwq',
        expiresAt: now() + 599_000,
        role: field(input, 'role') ?? 'worker',
        addresses: ['192.168.1.20:53117'],
        machines: field(input, 'machines') ?? 1,
        used: 0,
      };
      invitations = [invitation];
      return invitation;
    },
    'swarm.invitations': () => invitations,
    'swarm.uninvite': () => {
      invitations = [];
      return { withdrawn: true };
    },
    'swarm.nameSelf': (input) => ({ name: field(input, 'name') }),
    'swarm.findLink': () => ({ link: null }),
    'swarm.create': (input) => ({ id: '9f3c', name: field(input, 'name') }),
    'swarm.join': () => {
      throw fakeFailure({
        code: 'invitation-expired',
        message: 'The invitation has expired.',
        hint: 'Ask for a new invitation.',
      });
    },
    'swarm.recoverPlan': () => ({
      obstacle: null,
      warning:
        'If those machines are still running somewhere, the same job may run twice, and what they agree on is set aside.',
      epoch: 1,
      abandon: [nodes.studio, nodes.render],
      survivors: [
        { node: nodes.desk, epoch: 0, config: 4, committed: 48_211, votedThrough: 48_211 },
        { node: nodes.attic, epoch: 0, config: 4, committed: 48_102, votedThrough: 0 },
      ],
      otherAdmins: [
        { node: nodes.attic, reachable: true },
        { node: nodes.laptop, reachable: false },
      ],
      aloneAfterMs: 24 * 3_600_000,
      orders: recoveries,
    }),
    'swarm.recover': (input) => {
      const given = field(input, 'abandon') as readonly string[];
      if ([...given].sort().join() !== [nodes.render.id, nodes.studio.id].sort().join())
        throw fakeFailure({
          code: 'precondition-failed',
          message: 'Other voters than the order names cannot be reached from there.',
        });
      // A first request waits for a second admin, whose confirmation carries it out.
      const opened = asked === 'asked' ? { epoch: 1, from: 48_212, voters: [nodes.desk] } : null;
      return { opened, order: demoRecovery('asking') };
    },
    'swarm.recoverObject': () => ({ objected: 1 }),
    'peers.watch': live(() => ({
      peers: demoPeers(variant, now()).map((peer) => withDemoTasks(peer, nodes.desk)),
      versions: variant === 'full' ? demoVersions : null,
    })),
    'outages.watch': live(() => demoOutages(unplugged, openedAt)),
    'outages.preview': () => ({
      stops:
        variant === 'unpinned'
          ? 'Until it is back, too few machines are online to elect a coordinator. Jobs continue on the machines that are online; locks, queues and values wait.'
          : null,
      effects: [
        'render-box is the coordinator: another machine takes over within seconds.',
        'Tasks running there now: 24. They keep running, and others start them too after 30 s at the earliest.',
        'Locks that it holds: “nightly-backup”. Other machines can acquire them after about 35 s.',
      ],
    }),
    'outages.begin': () => ({ id: 'o1' }),
    'outages.end': () => ({ wasOut: true }),
    'peers.links': () => demoLinks(demoPeers(variant, now()), now()),
    'peers.loads': (input) => demoLoads(demoPeers(variant, now()), input, now()),
    'peers.pin': (input) => ({ pin: field(input, 'pin') }),
    'peers.knownPrograms': () => [
      { name: 'blender', title: 'Blender', homepage: 'https://www.blender.org/download/', callerVariables: [] },
    ],
    'peers.programs': () => ({ programs: [{ program: 'blender', has: true, version: '4.2.1' }] }),
    'peers.connect': () => ({ id: 'render-box', name: 'render-box' }),
    'peers.ping': () => ({ rttMs: 1.9 }),
    'consensus.watch': live(() => ({ ...demoConsensus(variant, now()), recoveries })),
    'consensus.watchLog': live(() => demoLog(now())),
    'kv.watchKeys': live(() => demoValues(variant, now())),
    'kv.watchOne': (input, signal) => {
      const entry = demoValues(variant, now()).entries.find(({ key }) => key === field(input, 'key')) ?? null;
      return live(() => ({ entry }))(input, signal);
    },
    'plans.watch': live(() => ({
      plans: shown === 'plan-asks' ? demoAskingPlans(now()) : variant === 'full' ? demoPlans(now()) : [],
    })),
    'plans.show': () => ({
      plan: demoPlans(now())[0],
      submission: submissionSchema.parse({ name: 'Back up the pictures', argv: ['./backup.sh'], cwd: '/home/ada' }),
    }),
    'jobFiles.saved': () => ({ jobs: demoSavedJobs(now()) }),
    'jobFiles.read': () => ({
      name: '',
      steps: [{ name: '', submission: { argv: ['cwebp', '{file}'], cwd: '/home/ada' }, after: [] }],
    }),
    'jobFiles.write': (input) => {
      const submission = submissionSchema.parse(field(input, 'submission'));
      return { text: formatJobFile(submission, undefined) };
    },
    'plans.times': () => ({ next: demoNights(now()) }),
    'queues.watch': live(() => demoQueues(variant)),
    'queues.watchOne': live(() => demoMessages(now())),
    'table.watch': live(() => demoTable(now()).own),
    'table.get': () => demoTable(now()).found,
    'table.place': () => demoTable(now()).place,
    'table.lookup': () => demoTable(now()).lookup,
    'table.find': () => demoTable(now()).holders,
    'topics.watch': live(() => demoTopics(variant, now())),
    'topics.listeners': () => demoListeners,
    'topics.subscribe': (_input, signal) => yieldThenWait(demoPosts(now()), signal),
    'mail.watch': live(() => demoMail(variant, now())),
    'mail.watchOne': live(() => demoLetters(now())),
    'services.watch': live(() => demoServices(variant, now())),
    'services.forward': (_input, signal) => frames(() => ({ type: 'listening', port: 41_873 }), signal),
    'sending.watch': live(() => (shown === 'sending' ? demoSending(now()) : { parcels: [], always: [] })),
    'sending.accept': (input) => input,
    'files.watchQuestions': (_input, signal) =>
      frames(() => ({ questions: isOpening ? [demoTaskQuestion] : [] }), signal),
    'files.answerQuestion': () => {
      isOpening = false;
      return { isAnswered: true };
    },
    ...answerHandlers(variant === 'empty'),
    'files.places': () => ({ home: '/home/ada', recent: ['/home/ada/reels', '/home/ada/photos'] }),
    'files.look': (input) => ({
      path: field(input, 'path'),
      parent: '/home/ada',
      writable: true,
      total: 3,
      entries: [
        { name: 'proxies', folder: true, bytes: 0 },
        { name: 'A004_C001.mov', folder: false, bytes: 48_210_334 },
        { name: 'A004_C002.mov', folder: false, bytes: 51_002_118 },
      ],
    }),
    'management.about': () => ({ info: { isManaged: true, installation: 'deb' } }),
    'management.call': () => ({ output: { accepts: { from: 'everyone' }, slots: 8, paused: null } }),
    'management.changes': () => [{ at: Date.now(), by: nodes.studio, procedure: 'policy.set', input: { slots: 4 } }],
    'tasks.findByFile': () => ({ matches: [] }),
    'startup.get': () => ({ on: false }),
    'startup.set': (input) => ({ on: field(input, 'on') }),
    'policy.get': () => policy,
    'policy.set': (input) => (policy = { ...policy, ...Object(input) }),
    'policy.running': () => {
      const isAllowed = field(field(policy, 'accepts'), 'from') !== 'nobody';
      return shown === 'hosting' ? [{ job: 214, index: 0, sandboxed: true, network: 'none', isAllowed }] : [];
    },
    'policy.offers': () => demoSavedOffers,
    'policy.answer': () => ({ accepts: { from: 'everyone' }, slots: 8, asks: true }),
    'peers.wake': () => ({ by: [nodes.desk] }),
    'sandbox.get': () => ({ on: true, network: false, flaw: null }),
    'sandbox.set': (input) => ({ on: true, network: false, flaw: null, ...Object(input) }),
    'disk.kept': () =>
      freed ?? {
        ...demoDiskUsage,
        freeableBytes: 8.1 * 1_024 ** 3,
        stays: [
          '4.6 GiB are needed by 2 unfinished jobs.',
          '716.8 MiB are kept for a week so that 1 failed job can be run again.',
        ],
      },
    'disk.free': () =>
      (freed = {
        ...demoDiskUsage,
        bytes: 5.3 * 1_024 ** 3,
        freedBytes: 8.1 * 1_024 ** 3,
        freeableBytes: 0,
        stays: [
          '4.6 GiB are needed by 2 unfinished jobs.',
          '716.8 MiB are kept for a week so that 1 failed job can be run again.',
        ],
      }),
    'tasks.watchChanges': live(() => {
      const jobs = jobsNow();
      return { jobs: shown === 'hosting' ? jobs.map(hostedHere) : jobs, gone: [] };
    }),
    'tasks.watchOne': (input, signal) => {
      jobOf(input);
      return frames((sequence) => frame(detail(input), sequence), signal);
    },
    'tasks.preview': (input) => ({
      taskCount: 482,
      inputBytes: 3_912_004_113,
      first: ['reel-04-001.mov', 'reel-04-002.mov', 'reel-04-003.mov'].map((label) => ({
        label,
        argv: ((field(input, 'argv') as string[] | undefined) ?? []).map((part) =>
          part.replace('{file}', label).replace('{stem}', label.replace('.mov', '')),
        ),
      })),
      machines: demoPeers(variant, now()).map((peer) => ({
        node: { id: peer.id, name: peer.name },
        able: peer.state === 'online',
        reason: peer.state !== 'online' ? 'not here' : `${peer.running} of ${peer.slots ?? 0} slots used`,
      })),
    }),
    'tasks.timeline': () => demoTimeline(now(), nodes),
    'tasks.swarmTimeline': (input) => demoSwarmTimeline(variant, now(), Number(field(input, 'minutes'))),
    'tasks.watchSubmission': live(() => ({ job: null })),
    'tasks.submit': () => ({ job: 215, taskCount: 482, inputBytes: 3_912_004_113 }),
    'tasks.cancel': () => ({ cancelled: 250 }),
    'tasks.stopHere': () => ({ stopped: 1 }),
    'tasks.arrange': (input) => detail(input).job,
    'tasks.previewRetry': () => ({ rerunAs: 214 }),
    'tasks.retry': () => ({ retried: 3 }),
    'tasks.explain': () => ({
      sentence: 'It waits for render-box, which is expected to finish it sooner than the free machines.',
      machines: demoPeers(variant, now()).map((peer) => ({
        node: { id: peer.id, name: peer.name },
        eligible: false,
        ...(demoVerdicts[peer.name] ?? { verdict: 'not here' }),
      })),
      history: [
        '214.0 attempt 1 on attic, token 47881: its machine was lost. Chosen because: next in turn of 3 machines (1 of 4 slots used).',
        '214.0 attempt 2 on render-box, token 48102: running. Chosen because: least busy of 3 machines (4 of 12 slots used).',
      ],
    }),
    'tasks.readOutput': (input) => demoOutput(Number(field(field(input, 'from'), 'stdout') ?? 0)),
    'tasks.lastErrors': () => ({ errors: [{ task: 1, text: 'Could not write frame 9,211' }] }),
    'tasks.failures': () => ({
      causes: [
        {
          text: 'Could not write frame 9,211',
          firstTask: 1,
          taskCount: 1,
          names: ['#2'],
          nameCount: 1,
          machines: demoPeers(variant, now())
            .slice(1, 2)
            .map(({ id, name }) => ({ id, name })),
          exit: { code: 1, outcome: 'exit code 1', isUnreadable: false },
        },
      ],
      otherTasks: 0,
      isIncomplete: false,
    }),
    'results.list': () => ({ folder: '/home/ada/sweep', files: sweepResults, next: null }),
    'results.apply': () => noChanges,
    'results.undo': () => noChanges,
    'results.read': () => ({ base64: btoa('exposure,warmth\n0.3,12\n'), totalBytes: 23 }),
    'locks.list': () => frame({ locks: demoLocks(variant, now()) }, 1),
    'locks.watch': live(() => ({
      locks: demoLocks(variant, now()).map((lock) => ({
        ...lock,
        status: lockStatus(lock, lock.status.kind !== 'uncertain', nodes.desk.id),
      })),
    })),
    'locks.forceRelease': () => {
      throw fakeFailure({
        code: 'precondition-failed',
        message: 'lock nightly-backup is not held with token 48190: attic holds it with token 48231',
        hint: 'Look at the lock again; whoever worked under the old token must stop.',
      });
    },
  };
  if (shown === 'unreadable-changes') return { ...handlers, 'results.undo': undoThatFailsOnce() };
  if (variant !== 'error') return handlers;
  return {
    ...handlers,
    'tasks.watchChanges': failToRead,
    'locks.watch': failToRead,
    'peers.watch': failToRead,
    'policy.get': failToRead,
  };
}

/** A dry run of Undo that fails at first, and then finds a file that the job has replaced. */
function undoThatFailsOnce(): () => unknown {
  let calls = 0;
  return () => {
    calls += 1;
    if (calls === 1) failToRead();
    return { ...noChanges, files: [{ path: 'index.csv', action: 'replace' }], fileCount: 1 };
  };
}

function field(input: unknown, name: string): unknown {
  return typeof input === 'object' && input !== null ? (input as Readonly<Record<string, unknown>>)[name] : undefined;
}

const frameEveryMs = 1_000;

/** Yields all items at once, then stays open until aborted. */
async function* yieldThenWait(items: readonly unknown[], signal: AbortSignal | undefined): AsyncGenerator<unknown> {
  yield* items;
  if (signal?.aborted !== true)
    await new Promise<void>((resolve) => signal?.addEventListener('abort', () => resolve()));
}

export async function* frames(
  next: (sequence: number) => unknown,
  signal: AbortSignal | undefined,
): AsyncGenerator<unknown> {
  for (let sequence = 1; signal?.aborted !== true; sequence += 1) {
    yield next(sequence);
    await new Promise((resolve) => setTimeout(resolve, frameEveryMs));
  }
}
