import type { ResultFile } from '../../../shared/contract/results.ts';
import type { Job, JobDetail, Task, Timeline } from '../../../shared/contract/job-views.ts';
import { kindOfState } from '../../../shared/contract/task-status.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import type { Peer } from '../../../shared/contract/peers.ts';

interface Node {
  readonly id: string;
  readonly name: string;
}
type Nodes = Readonly<Record<'desk' | 'studio' | 'render' | 'laptop' | 'attic', Node>>;

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

export const jobs = (uncertain: boolean, now: number, nodes: Nodes): Job[] =>
  jobFacts(uncertain, now, nodes).map(withJobStatus);

/** Adds the status that fits the other fields. */
export function withJobStatus(job: Omit<Job, 'status'>): Job {
  const { active: running, waiting } = job.counts;
  const runningOn = running === 0 ? [] : job.where.map(({ id }) => id);
  const counts = { running, starting: 0, delivering: 0, suspended: 0, unreachable: 0, waiting };
  return { ...job, status: { kind: kindOfState(job.state), text: job.reason, counts, runningOn, activeOn: runningOn } };
}

const withTaskStatus = <Facts extends { readonly state: TaskState; readonly reason?: string }>(facts: Facts) => ({
  ...facts,
  status: { kind: kindOfState(facts.state), text: facts.reason ?? '' },
});

function jobFacts(uncertain: boolean, now: number, nodes: Nodes): Omit<Job, 'status'>[] {
  const common = {
    extraAttempts: 0,
    refusedResults: 0,
    lock: null,
    policy: 'least-loaded',
    delivery: null,
    endedAt: null,
  } as const;
  const counts = (waiting: number, active: number, succeeded: number, failed: number, cancelled = 0) => ({
    waiting,
    active,
    succeeded,
    failed,
    cancelled,
  });
  const open = (state: TaskState): TaskState => (uncertain ? 'unknown' : state);
  return [
    {
      ...common,
      id: 214,
      name: 'Reel 4, proxies',
      command: 'ffmpeg -i {file} -vf scale=-2:720 -c:v libx264 {stem}-proxy.mp4',
      state: open('running'),
      taskCount: 480,
      counts: counts(214, 36, 228, 2),
      extraAttempts: 4,
      refusedResults: 1,
      submitter: nodes.studio,
      submittedAt: now - 22 * minuteMs,
      where: [nodes.render, nodes.studio],
      reason: uncertain
        ? 'this job needs a majority of the machines, and no coordinator is reachable'
        : '228 of 480 done, 36 running, about 25 min left, files being transferred: 1.2 GiB of 3.0 GiB, 46.0 MiB/s, 40 s left',
      transfer: { bytes: 1.2 * 2 ** 30, total: 3 * 2 ** 30, bytesPerSecond: 46 * 2 ** 20 },
      ...(uncertain ? {} : { endsAt: now + 25 * minuteMs }),
    },
    {
      ...common,
      id: 213,
      name: 'Catalogue pages',
      command: 'python3 pages.py --section {line}',
      state: open('waiting'),
      taskCount: 1,
      counts: counts(1, 0, 0, 0),
      lock: 'publish-catalogue',
      submitter: nodes.desk,
      submittedAt: now - 8 * minuteMs,
      where: [],
      reason: uncertain
        ? 'this job needs a majority of the machines, and no coordinator is reachable'
        : 'the lock publish-catalogue is held by render-box (publish.sh)',
    },
    {
      ...common,
      id: 212,
      name: 'OCR, archive box 17',
      command: 'tesseract {file} {stem} -l swe+eng pdf',
      state: open('running'),
      taskCount: 1_204,
      counts: counts(0, 2, 1_202, 0),
      extraAttempts: 2,
      refusedResults: 1,
      submitter: nodes.desk,
      submittedAt: now - 64 * minuteMs,
      where: [nodes.render, nodes.studio, nodes.desk, nodes.attic],
      reason: uncertain
        ? 'this job needs a majority of the machines, and no coordinator is reachable'
        : '1202 of 1204 done, 2 running, a few seconds left',
      delivery: { delivered: 1_198, pending: 4, folder: '/home/ada/archive/box-17', error: '', remarks: [] },
    },
    {
      ...common,
      id: 211,
      name: 'Colour sweep',
      command: 'darktable-cli {file} --style warm-{index}',
      state: 'failed',
      taskCount: 60,
      counts: counts(0, 0, 57, 3),
      extraAttempts: 6,
      submitter: nodes.desk,
      submittedAt: now - 2 * hourMs,
      endedAt: now - 95 * minuteMs,
      where: [nodes.studio, nodes.render],
      reason: '3 failed, 57 succeeded',
      delivery: { delivered: 57, pending: 0, folder: '/home/ada/sweep', error: '', remarks: [] },
    },
    {
      ...common,
      id: 210,
      name: 'Unit tests on every system',
      command: 'npm test',
      state: 'succeeded',
      taskCount: 3,
      counts: counts(0, 0, 3, 0),
      policy: 'round-robin',
      submitter: nodes.laptop,
      submittedAt: now - 3 * hourMs,
      endedAt: now - 3 * hourMs + 4 * minuteMs,
      where: [nodes.desk, nodes.studio, nodes.laptop],
      reason: 'all 3 tasks succeeded',
    },
    {
      ...common,
      id: 209,
      name: 'Thumbnails',
      command: 'cwebp -q 80 {file} -o {stem}.webp',
      state: 'cancelled',
      taskCount: 900,
      counts: counts(0, 0, 372, 0, 528),
      submitter: nodes.desk,
      submittedAt: now - 5 * hourMs,
      endedAt: now - 5 * hourMs + 6 * minuteMs,
      where: [nodes.render],
      reason: 'cancelled by ada-desk: wrong folder',
    },
  ];
}

export function jobDetail(job: Job, offset: number, limit: number, now: number, nodes: Nodes): JobDetail {
  const length = Math.max(0, Math.min(limit, job.taskCount - offset));
  return {
    job,
    argv: job.command.split(' '),
    env: { LANG: 'C.UTF-8' },
    outputs: ['{stem}*'],
    retries: 2,
    timeoutMs: 10 * minuteMs,
    slots: 1,
    builds: ['linux-64', 'osx-arm64'].map((platform) => ({
      platform,
      packages: ['aom', 'dav1d', 'ffmpeg', 'libopus', 'libvpx', 'libzlib', 'openh264', 'x264', 'x265'].map(
        (name, at) => ({ name, version: `${at + 1}.1.0`, build: '0' }),
      ),
    })),
    manifest: 'b3c1f0a94d2e77118c5a60f2d9e4b7136a08c2f5e1d39b4470af68be52c97d10',
    tasks: Array.from({ length }, (_unused, row) => withTaskStatus(task(job, offset + row, now, nodes))),
    tasksTotal: job.taskCount,
  };
}

function task(job: Job, index: number, now: number, nodes: Nodes): Omit<Task, 'status'> {
  const { counts } = job;
  const state: TaskState =
    job.taskCount === 1
      ? job.state
      : index === 1 && counts.failed > 0
        ? 'failed'
        : index < counts.active
          ? index % 9 === 4
            ? 'fetching'
            : index % 9 === 7
              ? 'uploading'
              : 'running'
          : index < counts.active + counts.succeeded
            ? 'succeeded'
            : counts.cancelled > 0
              ? 'cancelled'
              : 'waiting';
  const node = [nodes.render, nodes.studio, nodes.render][index % 3] ?? nodes.render;
  const label = `A004_C${String(index + 1).padStart(3, '0')}.mov`;
  if (state === 'waiting' || state === 'cancelled')
    return {
      job: job.id,
      index,
      state,
      label,
      reason: state === 'waiting' ? 'waiting for a machine' : 'cancelled by ada-desk',
      attempts: [],
    };
  const startedAt = now - 4 * minuteMs + index * 900;
  const done = state === 'succeeded' || state === 'failed';
  const attempt = {
    number: index === 0 ? 2 : 1,
    node,
    token: 48_102 + index,
    state,
    assignedAt: startedAt - 400,
    startedAt,
    endedAt: done ? startedAt + 41_000 : null,
    outcome:
      state === 'failed' ? 'exit code 137: killed, probably out of memory' : state === 'succeeded' ? 'exit code 0' : '',
    exitCode: state === 'failed' ? 137 : state === 'succeeded' ? 0 : null,
    signal: null,
    reason: 'least busy of 3 machines (4 of 12 slots used)',
  };
  const percent = (index * 13 + 18) % 100;
  const lost = {
    ...attempt,
    number: 1,
    node: nodes.attic,
    token: 47_881,
    state: 'lost' as const,
    outcome: 'its machine was lost',
    endedAt: now - 4 * minuteMs,
  };
  return {
    job: job.id,
    index,
    state,
    label,
    reason:
      state === 'succeeded'
        ? `succeeded on ${node.name}`
        : `running on ${node.name}, ${percent} %: frame ${percent * 24}`,
    progress: state === 'running' ? { percent, text: `frame ${percent * 24}` } : undefined,
    attempts: index === 0 ? [lost, attempt] : [attempt],
  };
}

export const sweepResults: readonly ResultFile[] = [
  ['warm-1/portrait.csv', 23, 'there'],
  ['warm-2/portrait.csv', 23, 'changed'],
  ['warm-3/a portrait whose name is longer than any phone is wide, by far.csv', 1_204, 'gone'],
].map(([name, bytes, state], task) => ({
  task,
  path: String(name),
  name: String(name),
  place: `/home/ada/sweep/${name}`,
  bytes: Number(bytes),
  state: state as ResultFile['state'],
}));

/**
 * A timeline of 20 slots on three machines. One machine went offline after nine minutes, and its tasks restart on the
 * others.
 */
export function demoTimeline(now: number, { render, studio, attic }: Nodes): Timeline {
  const begin = now - 22 * minuteMs;
  const gone = now - 13 * minuteMs;
  const attempts: Timeline['attempts'] = {
    task: [],
    number: [],
    machine: [],
    state: [],
    assignedAt: [],
    startedAt: [],
    endedAt: [],
  };
  const orphans: number[] = [];
  let next = 0;
  const slots = [10, 6, 4].flatMap((count, machine) => Array.from({ length: count }, () => ({ machine, free: begin })));
  for (;;) {
    const slot = slots.reduce((first, each) => (each.free < first.free ? each : first));
    if (slot.free >= now) return { machines: [render, studio, attic], attempts };
    const isAgain = orphans.length > 0;
    const task = orphans.shift() ?? next++;
    const end = slot.free + (35 + ((task * 37) % 70)) * 1_000;
    const isLost = slot.machine === 2 && end > gone;
    const isBad = task % 97 === 41;
    attempts.task.push(task);
    attempts.number.push(isAgain ? 2 : 1);
    attempts.machine.push(slot.machine);
    attempts.state.push(isLost ? 'lost' : end > now ? 'running' : isBad ? 'failed' : 'succeeded');
    attempts.assignedAt.push(slot.free);
    attempts.startedAt.push(slot.free + 4_000);
    attempts.endedAt.push(isLost ? gone : end > now ? null : end);
    if (isLost) orphans.push(task);
    slot.free = isLost ? Infinity : end;
  }
}

/** Gives a machine as many tasks of the running job as it has slots in use. */
export function withDemoTasks(peer: Peer, submitter: Node): Peer {
  const available = peer.state === 'online';
  const first = Array.from({ length: Math.min(4, peer.running) }, (_, index) => ({
    job: 214,
    index,
    name: 'Reel 4, proxies',
    label: `A004_C${peer.running}${index}.mov`,
    submitter,
    ...(available ? { state: 'running' as const, percent: 80 - 23 * index } : { state: 'unknown' as const }),
  }));
  return { ...peer, available, assigned: { count: peer.running, first: first.map(withTaskStatus) } };
}
