/** Tries every procedure that reads or changes a job, as each role, on a default, a private and a public job. */
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { failureOf, joinSwarm, type SkeinClient } from '../../shared/contract/client.ts';
import { contract } from '../../shared/contract/contract.ts';
import type { JobDetail } from '../../shared/contract/job-views.ts';
import type { Role } from '../../shared/domain/member.ts';
import { english } from '../../shared/language/message.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until } from '../../scripts/swarm/node-process.ts';
import { launcher } from '../launcher.ts';

const waitMs = 30_000;
/** The machines by name. The first founds the swarm, `author` submits every job, and `runner` runs it. */
const roles = {
  admin: 'admin',
  author: 'worker',
  runner: 'worker',
  bystander: 'worker',
  guest: 'submitter',
  observer: 'observer',
} as const satisfies Record<string, Role>;
type Name = keyof typeof roles;
const everyone = Object.keys(roles) as Name[];

const kinds = [
  { kind: 'default', options: {}, readers: ['admin', 'author'] },
  { kind: 'private', options: { private: true }, readers: ['author'] },
  { kind: 'public', options: { public: true }, readers: everyone },
] as const;

/** The input's content, which the task prints and returns, and the start of its name. Neither is in the command. */
const secret = 'salary-4711';
const secretName = 'payroll';
const password = 'Blume-0815';
const result = { task: 0, path: 'sorted.out' };

let swarm: LocalSwarm;
const apiOf = (name: Name): SkeinClient => swarm.nodes.find((node) => node.name === name)?.api ?? expect.unreachable();

interface Row {
  /** For whom the call has its effect. */
  readonly who: 'everyone' | 'readers' | 'author and admins' | 'author';
  /** What the others get, if it is not `not-authorised`. With `nothing`, the call succeeds without its effect. */
  readonly others?: 'nothing' | 'precondition-failed';
  /** Each caller gets a new job in this state. Otherwise all use the same one, whose task has ended and returned a file. */
  readonly on?: 'waiting' | 'cancelled';
  readonly call: (api: SkeinClient, selector: string) => Promise<unknown>;
  /** Text that the answer has as JSON if the call had its effect. */
  readonly shows?: string;
}

async function firstFrame(subscribe: (options: { signal: AbortSignal }) => Promise<AsyncIterator<unknown>>) {
  const stop = new AbortController();
  const frame = await (await subscribe({ signal: stop.signal })).next();
  stop.abort();
  return frame.value as unknown;
}

const rows: Readonly<Record<string, Row>> = {
  'tasks.list': { who: 'everyone', call: (api) => api.tasks.list(), shows: '"author"' },
  'tasks.watch': {
    who: 'everyone',
    call: (api) => firstFrame((options) => api.tasks.watch(undefined, options)),
    shows: '"author"',
  },
  'tasks.watchChanges': {
    who: 'everyone',
    call: (api) => firstFrame((options) => api.tasks.watchChanges(undefined, options)),
    shows: '"author"',
  },
  'tasks.show': { who: 'everyone', call: (api, selector) => api.tasks.show({ selector }), shows: '"runner"' },
  'tasks.watchOne': {
    who: 'everyone',
    call: (api, selector) => firstFrame((options) => api.tasks.watchOne({ selector }, options)),
    shows: '"runner"',
  },
  'tasks.timeline': { who: 'everyone', call: (api, selector) => api.tasks.timeline({ selector }), shows: '"runner"' },
  'tasks.swarmTimeline': { who: 'everyone', call: (api) => api.tasks.swarmTimeline({}), shows: '"runner"' },
  'tasks.explain': { who: 'everyone', call: (api, selector) => api.tasks.explain({ selector }), shows: 'runner' },
  'tasks.giveWay': { who: 'everyone', call: (api, selector) => api.tasks.giveWay({ jobs: [Number(selector)] }) },
  // These two tell other machines nothing.
  'tasks.previewRetry': { who: 'everyone', call: (api, selector) => api.tasks.previewRetry({ selector }) },
  'tasks.unaskedFiles': { who: 'everyone', call: (api, selector) => api.tasks.unaskedFiles({ selector }) },
  // An owner stops only what runs on their own machine.
  'tasks.stopHere': {
    who: 'everyone',
    call: (api, selector) => api.tasks.stopHere({ selector }),
    shows: '"stopped":0',
  },

  'tasks.readLog': {
    who: 'readers',
    call: (api, selector) => api.tasks.readLog({ selector, stream: 'stdout' }),
    shows: secret,
  },
  'tasks.readOutput': { who: 'readers', call: (api, selector) => api.tasks.readOutput({ selector }), shows: secret },
  'tasks.lastErrors': {
    who: 'readers',
    call: (api, selector) => api.tasks.lastErrors({ selector, tasks: [0] }),
    shows: secret,
  },
  'tasks.failures': { who: 'everyone', call: (api, selector) => api.tasks.failures({ selector }), shows: '"causes"' },
  'tasks.asked': {
    who: 'readers',
    others: 'nothing',
    call: (api, selector) => api.tasks.asked({ selector }),
    shows: '"inputs"',
  },
  'results.list': { who: 'readers', call: (api, selector) => api.results.list({ selector }), shows: result.path },
  'results.byInput': { who: 'readers', call: (api, selector) => api.results.byInput({ selector }), shows: result.path },
  'results.read': {
    who: 'readers',
    call: async (api, selector) => atob((await api.results.read({ selector, ...result })).base64),
    shows: secret,
  },
  'results.download': { who: 'readers', call: (api, selector) => api.results.download({ selector }), shows: 'ticket' },
  'results.fetch': {
    who: 'readers',
    call: (api, selector) => api.results.fetch({ selector }).catch(unlessImpossibleHere),
  },
  'results.reveal': {
    who: 'readers',
    // On the author's machine, it would open a window.
    call: async (api, selector) =>
      api === apiOf('author') ? null : api.results.reveal({ selector }).catch(unlessImpossibleHere),
  },

  'tasks.cancel': {
    who: 'author and admins',
    on: 'waiting',
    call: (api, selector) => api.tasks.cancel({ selector }),
    shows: '"cancelled":1',
  },
  'tasks.arrange': {
    who: 'author and admins',
    on: 'waiting',
    call: (api, selector) => api.tasks.arrange({ selector, held: true, priority: 'high' }),
    shows: '"held":true',
  },
  'tasks.retry': {
    who: 'author and admins',
    on: 'cancelled',
    call: (api, selector) => api.tasks.retry({ selector }),
    shows: '"retried":1',
  },

  'tasks.remove': { who: 'author', on: 'cancelled', call: (api, selector) => api.tasks.remove({ selector }) },
  'tasks.findByFile': {
    who: 'author',
    others: 'nothing',
    call: (api) => api.tasks.findByFile({ text: secretName }),
    shows: secretName,
  },
  'results.apply': {
    who: 'author',
    others: 'precondition-failed',
    call: (api, selector) => api.results.apply({ selector, dryRun: true }),
  },
  'results.undo': {
    who: 'author',
    others: 'precondition-failed',
    call: (api, selector) => api.results.undo({ selector, dryRun: true }),
    shows: result.path,
  },
};

/** The procedures that cannot reach a job of another machine. */
const withoutRow = {
  'make a new job': [
    'submit',
    'submitPrivate',
    'preview',
    'dryRun',
    'questions',
    'findProject',
    'answers',
    'reading',
    'watchSubmission',
  ].map((name) => `tasks.${name}`),
  'fill a buffer on the caller’s machine, which a worker reads only from the submitter': [
    'tasks.feed',
    'tasks.inputWanted',
  ],
  'show the questions of the caller’s own jobs, which only its machine holds': ['files.watchQuestions'],
  'decide whether the caller’s machine runs a job': ['policy.answer'],
  'select one of the caller’s schedules': ['show', 'edit', 'pause', 'resume', 'now', 'retry', 'answer', 'remove'].map(
    (name) => `plans.${name}`,
  ),
};

/** A reader is only told that the results are on another machine. */
function unlessImpossibleHere(error: unknown): null {
  if (failureOf(error).code === 'precondition-failed') return null;
  throw error;
}

it('every procedure of the contract that is about jobs has a row', () => {
  type Procedure = { readonly '~orpc': { readonly inputSchema?: { readonly shape?: object } } };
  const aboutJobs = Object.entries(contract).flatMap(([area, procedures]) =>
    Object.entries(procedures as Record<string, Procedure>).flatMap(([name, procedure]) => {
      const fields = Object.keys(procedure['~orpc'].inputSchema?.shape ?? {});
      const namesJob = fields.some((field) => ['selector', 'job', 'jobs'].includes(field));
      return namesJob || area === 'tasks' || area === 'results' ? `${area}.${name}` : [];
    }),
  );
  expect([...Object.keys(rows), ...Object.values(withoutRow).flat()].sort()).toEqual(aboutJobs.sort());
});

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'office', machines: everyone });
  for (const machine of everyone.slice(1)) await apiOf('admin').management.setRole({ machine, role: roles[machine] });
  for (const name of everyone)
    await until(`${name} to know all roles`, waitMs, async () => {
      const { view } = await apiOf(name).peers.list();
      return view.peers.every((peer) => peer.role === roles[peer.name as Name]) ? true : null;
    });
}, 120_000);

afterAll(() => swarm?.dispose());

async function untilShown(name: Name, selector: string, isReady: (detail: JobDetail) => boolean): Promise<JobDetail> {
  return until(`${name} to see job ${selector}`, waitMs, async () => {
    const { view } = await apiOf(name).tasks.show({ selector });
    return isReady(view) ? view : null;
  });
}

async function filesIn(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
}

describe.each(kinds)('a $kind job', ({ kind, options, readers }) => {
  const allowed: Readonly<Record<Row['who'], readonly Name[]>> = {
    everyone,
    readers,
    'author and admins': ['admin', 'author'],
    author: ['author'],
  };
  const inputName = `${secretName}-${kind}.txt`;
  let finished: string;

  beforeAll(async () => {
    const cwd = await mkdtemp(join(swarm.folder, kind));
    await writeFile(join(cwd, inputName), secret);
    const { job } = await apiOf('author').tasks.submit({
      ...options,
      argv: ['sh', '-c', 'cat {file}; cat {file} >&2; sort {file} > sorted.out', `-p${password}-${kind}`],
      cwd,
      each: { type: 'files', globs: ['*.txt'] },
      outputs: ['*.out'],
      on: 'runner',
    });
    finished = String(job);
    await untilShown('author', finished, (detail) => detail.job.delivery?.delivered === 1);
    for (const name of everyone) await untilShown(name, finished, (detail) => detail.job.endedAt !== null);
  }, 60_000);

  async function jobFor({ on }: Row, caller: Name): Promise<string> {
    if (on === undefined) return finished;
    const { tasks } = apiOf('author');
    const { job } = await tasks.submit({ ...options, argv: ['true'], cwd: swarm.folder, needs: 'tag:nowhere' });
    const selector = String(job);
    if (on === 'cancelled') await tasks.cancel({ selector });
    await untilShown(caller, selector, (detail) => detail.job.state === on);
    return selector;
  }

  it.each(Object.entries(rows))('%s works for those who may use it', { timeout: 60_000 }, async (_, row) => {
    const outcomes: Partial<Record<Name, string>> = {};
    const tryAs = async (name: Name): Promise<void> => {
      const answer = row.call(apiOf(name), await jobFor(row, name)).then((value) => JSON.stringify(value));
      outcomes[name] = await answer.then(
        (text) => (text.includes(row.shows ?? '') ? 'works' : 'nothing'),
        (error: unknown) => failureOf(error).code,
      );
      if (allowed.readers.includes(name)) return;
      const text = await answer.catch(() => '');
      expect(text, `the answer to ${name}`).not.toContain(secret);
      // An owner sees which files their machine works on.
      if (name === 'runner') return;
      expect(text, `the answer to ${name}`).not.toContain(inputName);
      expect(text, `the answer to ${name}`).not.toContain(`${password}-${kind}`);
    };
    await Promise.all(everyone.map(tryAs));
    const expected = (name: Name) => (allowed[row.who].includes(name) ? 'works' : (row.others ?? 'not-authorised'));
    expect(outcomes).toEqual(Object.fromEntries(everyone.map((name) => [name, expected(name)])));
  });

  if (kind === 'public')
    it('is saved by skein fetch on another machine, beside an earlier copy', async () => {
      const cwd = await mkdtemp(join(swarm.folder, 'fetched'));
      await writeFile(join(cwd, `job-${finished}.zip`), 'earlier');
      const { home } = swarm.nodes.find(({ name }) => name === 'observer') ?? expect.unreachable();
      await promisify(execFile)(process.execPath, [launcher, '--home', home, 'fetch', finished], { cwd });
      expect(await readFile(join(cwd, `job-${finished}.zip`), 'utf8')).toBe('earlier');
      // The archive is not compressed.
      expect(await readFile(join(cwd, `job-${finished}-2.zip`), 'latin1')).toMatch(`${result.path}${secret}`);
    });

  it('shows its arguments and why it failed only to its readers and its worker', { timeout: 60_000 }, async () => {
    const cwd = await mkdtemp(join(swarm.folder, 'failing'));
    const stem = `dismissal-${kind}`;
    const argument = `-pTulpe-${kind}`;
    await writeFile(join(cwd, `${stem}.txt`), '');
    const { job } = await apiOf('author').tasks.submit({
      ...options,
      argv: ['true', argument, '{file}'],
      cwd,
      each: { type: 'files', globs: ['*.txt'] },
      outputs: ['{stem}.pdf'],
      on: 'runner',
    });
    for (const name of everyone) {
      const detail = await untilShown(name, String(job), (shown) => shown.job.state === 'failed');
      const isInformed = name === 'runner' || allowed.readers.includes(name);
      const shown = [detail.job.name, detail.job.command, detail.tasks[0]?.reason];
      expect(shown, name).toEqual(
        isInformed
          ? [expect.stringContaining(argument), expect.stringContaining(argument), expect.stringContaining(stem)]
          : ['true', expect.stringContaining('true'), expect.stringContaining('only for those who may read the job')],
      );
      if (isInformed) continue;
      const { home } = swarm.nodes.find((node) => node.name === name) ?? expect.unreachable();
      const stored = await Promise.all((await filesIn(home)).map((path) => readFile(path, 'latin1').catch(() => '')));
      for (const text of [JSON.stringify(detail), ...stored])
        expect(
          [stem, argument].filter((part) => text.includes(part)),
          name,
        ).toEqual([]);
    }
  });

  it('tells the others who can read it', async () => {
    const sentence = {
      default: `Only author and admins can see the results and output of job ${finished}.`,
      private: `Job ${finished} is private: only author can see its results and output.`,
      public: undefined,
    }[kind];
    const { tasks } = apiOf('bystander');
    expect((await tasks.show({ selector: finished })).view.unreadable).toBe(sentence);
    const failure = await tasks.readOutput({ selector: finished }).then(() => undefined, failureOf);
    expect(failure && english(failure.message)).toBe(sentence);
  });
});

it('an admin changes another member’s job only by its number, and is told whose it is', async () => {
  const { job } = await apiOf('author').tasks.submit({ argv: ['true'], cwd: swarm.folder, needs: 'tag:nowhere' });
  const selector = String(job);
  await untilShown('admin', selector, (detail) => detail.job.state === 'waiting');
  const { tasks } = apiOf('admin');
  const changes = [
    (which: string) => tasks.arrange({ selector: which, held: true }),
    (which: string) => tasks.cancel({ selector: which }),
    (which: string) => tasks.retry({ selector: which }),
  ];
  for (const change of changes) {
    expect(await change('last').then(() => null, failureOf)).toMatchObject({ code: 'not-found' });
    expect((await change(selector)).submittedBy?.name).toBe('author');
  }
  expect((await apiOf('author').tasks.cancel({ selector: 'last' })).submittedBy).toBeUndefined();
});

it('a member that becomes a worker runs a job whose key it did not get, under the name that all see', async () => {
  await apiOf('admin').management.setRole({ machine: 'bystander', role: 'submitter' });
  await until('the author to know the role', waitMs, async () => {
    const { view } = await apiOf('author').peers.list();
    return view.peers.find(({ name }) => name === 'bystander')?.role === 'submitter' || null;
  });
  const { tasks } = apiOf('author');
  const wanted = { name: 'greeting', argv: ['echo', password], cwd: swarm.folder };
  const { job } = await tasks.submit({ ...wanted, notOn: ['admin', 'author', 'runner'] });
  const selector = String(job);
  expect((await untilShown('bystander', selector, () => true)).job.name).toBe('greeting');
  await apiOf('admin').management.setRole({ machine: 'bystander', role: 'worker' });
  await untilShown('author', selector, (detail) => detail.job.state === 'succeeded');
  expect(JSON.stringify(await tasks.readOutput({ selector }))).toContain(password);
}, 60_000);

it('a private job cannot be public too', async () => {
  const submitted = apiOf('author').tasks.submitPrivate({ argv: ['true'], cwd: swarm.folder, public: true });
  expect(await submitted.then(() => null, failureOf)).toMatchObject({ code: 'bad-input' });
});

it('a machine that returns has lost its rights, also where the owner was off', { timeout: 120_000 }, async () => {
  const absent = swarm.nodes.find(({ name }) => name === 'bystander') ?? expect.unreachable();
  const owners = ['runner', 'bystander'] as const;
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const offer = async (owner: Name, pinnedCallers?: Record<string, number>) => {
    const wanted = { name: owner, target: { echo: true as const }, callers: ['guest'], pinnedCallers };
    const frames = await apiOf(owner).services.offer(wanted, { signal: ended.signal });
    const frame = await frames.next();
    return { frames, ...(frame.done === true ? expect.unreachable() : frame.value) };
  };
  const rightsOn = async (owner: Name) => {
    const { accepts, fullRights } = await apiOf(owner).policy.get();
    const { always } = (await apiOf(owner).sending.list()).view;
    const call = await until(`the service of ${owner}`, waitMs, async () => {
      const answer = apiOf('guest').services.call({ name: owner, body: 'works' });
      const outcome = await answer.then(
        ({ text }) => text,
        (error: unknown) => failureOf(error).code,
      );
      return ['works', 'refused-by-owner'].includes(outcome) ? outcome : null;
    });
    return { accepts: accepts.from, fullRights: fullRights?.length, senders: always.length, call };
  };
  const offers: Awaited<ReturnType<typeof offer>>[] = [];
  for (const owner of owners) {
    await apiOf(owner).policy.set({ accepts: { from: 'listed', members: ['guest'] }, fullRights: ['guest'] });
    await apiOf(owner).sending.trust({ machine: 'guest', always: true });
    offers.push(await offer(owner));
    expect(await rightsOn(owner)).toEqual({ accepts: 'listed', fullRights: 1, senders: 1, call: 'works' });
  }

  await absent.stop();
  await apiOf('guest').swarm.leave({ force: true });
  await joinSwarm(apiOf('guest'), (await apiOf('admin').swarm.invite({ role: 'submitter', autoApprove: true })).link);
  await absent.start();
  await offer('bystander', offers[1]?.pinnedCallers);
  const told = await until('the offer to name its lost caller', waitMs, async () => {
    const frame = await offers[0]?.frames.next();
    return frame?.done === false && frame.value.departedCallers?.length ? frame.value.departedCallers : null;
  });
  expect(told).toEqual(['guest']);
  for (const owner of owners) {
    await until(`${owner} to learn of it`, waitMs, async () =>
      (await apiOf(owner).policy.get()).accepts.from === 'listed' ? null : true,
    );
    expect(await rightsOn(owner)).toEqual({ accepts: 'nobody', fullRights: 0, senders: 0, call: 'refused-by-owner' });
  }
});
