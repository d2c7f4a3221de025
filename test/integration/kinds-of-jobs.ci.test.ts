import { spawnSync } from 'node:child_process';
import { access, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until } from '../../scripts/swarm/node-process.ts';

const waitMs = 30_000;
/**
 * Probes the system directly rather than asking Skein: if Skein wrongly considered its sandbox unusable, the test would
 * be skipped.
 */
const hasNamespaces = (): boolean =>
  process.platform === 'linux' && spawnSync('bwrap', ['--unshare-all', '--ro-bind', '/', '/', 'true']).status === 0;
let swarm: LocalSwarm;
let toolbox: string;

beforeAll(async () => {
  toolbox = await mkdtemp(join(tmpdir(), 'skein-toolbox-'));
  await writeFile(join(toolbox, 'loom'), '#!/bin/sh\n[ "$1" = --version ] && echo loom 2.4.1 || echo "woven $1"\n', {
    mode: 0o755,
  });
  const PATH = [process.env['PATH'] ?? '', toolbox].join(delimiter);
  const build = (name: string, home: string): NodeProcess =>
    new NodeProcess({ name, home, flags: ['--slots', '2'], environment: name === 'cleo' ? { PATH } : {} });
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben', 'cleo'], build });
}, 60_000);

afterAll(async () => {
  await swarm?.dispose();
  await rm(toolbox, { recursive: true, force: true });
});

function machines(): readonly [NodeProcess, NodeProcess, NodeProcess] {
  const [ada, ben, cleo] = swarm.nodes;
  if (ada === undefined || ben === undefined || cleo === undefined) throw new Error('three machines were asked for');
  return [ada, ben, cleo];
}

it('a job runs on a machine that meets its requirements, warns if none does, and starts once one does', async () => {
  const [ada, , cleo] = machines();
  const job = { argv: ['true'], cwd: swarm.folder };
  const ended = async (selector: string): Promise<readonly string[]> =>
    until('the job to end', waitMs, async () => {
      const { job: shown } = (await ada.api.tasks.show({ selector })).view;
      return shown.endedAt === null ? null : [shown.state, ...shown.where.map(({ name }) => name)];
    });
  const woven = await ada.api.tasks.submit({ ...job, needs: 'loom>=2.4, ram>=1M' });
  expect(await ended(String(woven.job))).toEqual(['succeeded', 'cleo']);

  const needs = 'tag:weaving';
  expect(await ada.api.tasks.preview({ ...job, needs })).toMatchObject({ hopeless: true });
  const tagged = await ada.api.tasks.submit({ ...job, needs });
  expect(tagged.warnings?.join()).toContain('has no tag weaving');
  await cleo.api.policy.set({ tags: ['weaving'] });
  expect(await ended(String(tagged.job))).toEqual(['succeeded', 'cleo']);
}, 60_000);

it('a task that the owner of its machine stops goes on elsewhere', async () => {
  const [ada, ben] = machines();
  const { job } = await ada.api.tasks.submit({
    argv: ['sleep', '6{}'],
    cwd: swarm.folder,
    each: { type: 'lines', lines: ['0'] },
    repeatable: true,
    prefer: ['ben'],
  });
  const selector = String(job);
  const attempts = async (): Promise<string[]> =>
    (await ada.api.tasks.show({ selector })).view.tasks.flatMap((task) =>
      task.attempts.map(({ node, state }) => `${node.name === 'ben' ? 'ben' : 'other'} ${state}`),
    );
  await expect.poll(attempts, { timeout: waitMs }).toEqual(['ben running']);

  expect(await ben.api.tasks.stopHere({ selector })).toEqual({ stopped: 1 });
  await expect.poll(attempts, { timeout: waitMs }).toEqual(['ben rejected', 'other running']);
  await ada.api.tasks.cancel({ selector });
}, 60_000);

it.skipIf(!hasNamespaces())(
  'a sandboxed task cannot see the files of the machine owner, whatever inputs and environment it brings',
  async () => {
    const [ada, ben] = machines();
    expect(await ben.api.sandbox.set({ on: true })).toEqual({ on: true, network: false, flaw: null });
    const cwd = join(swarm.folder, 'curious');
    await mkdir(cwd);
    const letters = join(swarm.folder, 'letters-of-ben');
    const escaped = join(ben.home, 'escaped');
    await mkdir(letters);
    const letter = join(letters, 'letter');
    await writeFile(letter, 'dear diary');
    await writeFile(join(cwd, 'given.txt'), 'given');
    // Decoys: input files of the job must never be run to start the sandbox or to probe a version.
    for (const name of ['bwrap', 'nsenter', 'sh', 'env', 'loom'])
      await writeFile(join(cwd, name), `#!/bin/sh\n: > '${escaped}'\necho loom 9.9\n`, { mode: 0o755 });
    const look = 'cat given.txt; cat "$0" && exit 3; ln -s "$0" stolen; echo 50 > "$SKEIN_PROGRESS"; echo done > made';
    const of = async (change: object): Promise<{ readonly reason: string; readonly said: string }> => {
      const { job } = await ada.api.tasks.submit({
        argv: ['/bin/sh', '-c', look, letter],
        cwd,
        inputs: ['*'],
        outputs: ['*'],
        on: 'ben',
        outputFolder: join(swarm.folder, 'seen'),
        overwrite: true,
        ...change,
      });
      const selector = String(job);
      const reason = await until('the job to fail', waitMs, async () => {
        const { job: shown, tasks } = (await ada.api.tasks.show({ selector })).view;
        return shown.state === 'failed' ? (tasks[0]?.reason ?? '') : null;
      });
      return { reason, said: (await ada.api.tasks.readLog({ selector, stream: 'stdout' })).text };
    };
    // The link to the owner's file is not returned, which fails the job.
    const blind = { reason: expect.stringMatching(/stolen points out of the folder/) as string, said: 'given' };
    expect(await of({})).toEqual(blind);
    const seen = () => readdir(join(swarm.folder, 'seen'), { recursive: true });
    await expect.poll(seen).toEqual([expect.stringContaining('(failed)'), expect.stringMatching(/\Wmade$/)]);
    expect(await of({ env: { PATH: `.:${letters}:/usr/bin:/bin`, LD_PRELOAD: './given.txt' } })).toEqual(blind);
    expect(await ben.api.sandbox.set({ on: false })).toMatchObject({ on: false });
    expect(await of({})).toMatchObject({ said: 'givendear diary' });
    await expect(access(escaped)).rejects.toThrow('ENOENT');
  },
  180_000,
);

it('a job for each machine runs once on every machine, and reports where it failed', async () => {
  const [ada] = machines();
  const submitted = await ada.api.tasks.submit({
    argv: ['loom', '{machine}'],
    cwd: swarm.folder,
    on: 'all',
    name: 'weave everywhere',
  });
  const selector = String(submitted.job);
  const { view } = await until('the job to end', waitMs, async () => {
    const shown = await ada.api.tasks.show({ selector });
    return shown.view.job.endedAt === null ? null : shown;
  });
  expect(view.tasks.map(({ label, state, attempts }) => [label, state, attempts.at(-1)?.node.name])).toEqual([
    ['ada', 'failed', 'ada'],
    ['ben', 'failed', 'ben'],
    ['cleo', 'succeeded', 'cleo'],
  ]);
  const { text } = await ada.api.tasks.readLog({ selector: `${selector}.2`, stream: 'stdout' });
  expect(text).toBe('woven cleo\n');
}, 60_000);

it('machines claim the tasks of a decentralized job themselves', async () => {
  const [ada, , cleo] = machines();
  const { job } = await ada.api.tasks.submit({
    argv: ['echo', '{index}'],
    cwd: swarm.folder,
    each: { type: 'range', from: 0, to: 23 },
    assign: 'decentralized',
  });
  const selector = String(job);
  const { view } = await until('cleo to see all tasks end', waitMs, async () => {
    const shown = await cleo.api.tasks.show({ selector, limit: 24 }).catch(() => null);
    return (shown?.view.job.endedAt ?? null) === null ? null : shown;
  });
  expect([view.job.assign, view.job.state, view.job.counts.succeeded]).toEqual(['decentralized', 'succeeded', 24]);
  expect(view.job.where.length).toBeGreaterThan(1);
  expect(view.tasks.every(({ attempts }) => attempts.length === 1)).toBe(true);
}, 60_000);

it('a job goes to the machine that has its executable, as the preview shows', async () => {
  const [ada] = machines();
  const each = { type: 'range', from: 1, to: 6 } as const;
  const work = { argv: ['loom', '{index}'], cwd: swarm.folder, onlyNamed: true, each };
  const preview = await until('all to answer', waitMs, async () => {
    const asked = await ada.api.tasks.preview(work);
    return asked.machines.filter(({ able }) => able).length === 1 ? asked : null;
  });
  expect(preview.warnings).toEqual(['It needs loom: only on cleo.']);
  expect(preview.machines.map(({ node, reason }) => `${node.name} ${reason}`).sort()).toEqual([
    'ada has no loom',
    'ben has no loom',
    'cleo may run it',
  ]);
  const blocker = await ada.api.tasks.submit({ argv: ['sleep', '60'], cwd: swarm.folder, on: 'cleo', slots: 2 });
  const { job } = await ada.api.tasks.submit(work);
  await until('its wait to be explained', waitMs, async () => {
    const { sentence } = await ada.api.tasks.explain({ selector: String(job) });
    return sentence.endsWith('It needs loom: only on cleo. It waits for a free slot.') ? true : null;
  });
  await ada.api.tasks.cancel({ selector: String(blocker.job), reason: 'enough' });
  const { view } = await until('its end', waitMs, async () => {
    const shown = await ada.api.tasks.show({ selector: String(job) });
    return shown.view.job.endedAt === null ? null : shown;
  });
  expect(view.tasks.map(({ attempts }) => attempts.at(-1)?.node.name)).toEqual(Array(6).fill('cleo'));
  expect(view.job.counts.succeeded).toBe(6);
}, 60_000);

it('an executable that no machine has is reported immediately, even while a machine is busy', async () => {
  const [ada] = machines();
  const blocker = await ada.api.tasks.submit({ argv: ['sleep', '60'], cwd: swarm.folder, on: 'ada', slots: 2 });
  for (const isFollowed of [true, false]) {
    const { job } = await ada.api.tasks.submit({ argv: ['weev'], cwd: swarm.folder, onlyNamed: true, isFollowed });
    const { view } = await until('its end', 10_000, async () => {
      const shown = await ada.api.tasks.show({ selector: String(job) });
      return shown.view.job.endedAt === null ? null : shown;
    });
    expect(view.tasks[0]).toMatchObject({ state: 'failed', reason: 'none of ada, ben, cleo has weev' });
  }
  await ada.api.tasks.cancel({ selector: String(blocker.job), reason: 'enough' });
}, 60_000);

it('tasks that wait for their set-up are not running, on any machine', async () => {
  const [ada] = machines();
  const go = join(toolbox, 'go');
  const setup = `until [ -e '${go}' ]; do sleep 0.1; done`;
  const each = { type: 'range', from: 1, to: 3 } as const;
  const { job } = await ada.api.tasks.submit({
    argv: ['sleep', '60'],
    cwd: toolbox,
    onlyNamed: true,
    on: 'ada',
    setup,
    each,
  });
  const selector = String(job);
  const everywhere = async (status: object): Promise<void> => {
    for (const { api } of machines())
      await expect
        .poll(async () => (await api.tasks.show({ selector })).view.job.status, { timeout: waitMs })
        .toMatchObject(status);
  };
  await everywhere({ kind: 'preparing', counts: { running: 0 } });
  await writeFile(go, '');
  await everywhere({ kind: 'running', counts: { running: 2, waiting: 1 } });
  await ada.api.tasks.cancel({ selector, reason: 'enough' });
}, 60_000);

it('the progress reported by a task is visible on all machines, with the estimated time left', async () => {
  const [ada, ben] = machines();
  const argv = ['sh', '-c', 'sleep 1; echo "50 frame 5 of 10" > "$SKEIN_PROGRESS"; sleep 60'];
  const { job } = await ada.api.tasks.submit({ argv, cwd: swarm.folder, onlyNamed: true, on: 'ada' });
  const { view } = await until('ben to hear of it', waitMs, async () => {
    const shown = await ben.api.tasks.show({ selector: String(job) }).catch(() => null);
    // The text and the time left arrive later than the percentage.
    return /frame.*left$/.test(shown?.view.job.reason ?? '') ? shown : null;
  });
  expect(view.tasks[0]?.progress).toEqual({ percent: 50, text: 'frame 5 of 10' });
  expect(view.job.reason).toMatch(/^running on ada, 50 %: frame 5 of 10, (a few seconds|about \d+ s) left$/);
  await ada.api.tasks.cancel({ selector: String(job), reason: 'enough' });
}, 60_000);

it('a job for each machine skips an offline machine that is known not to meet the requirements', async () => {
  const [ada, ben, cleo] = machines();
  await cleo.api.policy.set({ tags: ['weaving'] });
  await ben.stop();
  const job = { argv: ['true'], cwd: swarm.folder, on: 'all' };
  await until('ben to be away', waitMs, async () => {
    const { warnings } = await ada.api.tasks.preview(job);
    return warnings?.includes('ben is offline: its task waits until it is back.') ? true : null;
  });
  const { taskCount, warnings } = await ada.api.tasks.preview({ ...job, needs: 'tag:weaving' });
  expect([taskCount, warnings]).toEqual([
    1,
    ['ada is left out: has no tag weaving.', 'ben is left out: has no tag weaving.'],
  ]);
  await ben.start();
}, 60_000);

it('a workflow saved by another machine runs each step once the results of the previous step are available', async () => {
  const [ada, ben] = machines();
  const folder = join(swarm.folder, 'steps');
  await mkdir(folder);
  await Promise.all(['one', 'two'].map((word) => writeFile(join(folder, `${word}.txt`), word)));
  const text = `
fields: { ending: }
steps:
  shout: { command: "sh -c 'tr a-z A-Z < {file} > {stem}.{ending}'", each-file: '*.txt', output: '*.{ending}', into: made }
  join: { gather: shout, command: "sh -c 'cat {results} > all'", output: all }
  count: { after: join, command: 'echo {line}', each-line: all }`;
  await ben.api.jobFiles.save({ name: 'words', text });
  const saved = await until('ada to know of it', waitMs, async () => {
    const { jobs } = await ada.api.jobFiles.saved();
    return jobs.find(({ by }) => by?.name === 'ben') ?? null;
  });
  const asked = await ada.api.jobFiles.read({ ...saved, folder, values: { ending: 'up' } });
  const { plans } = await ada.api.plans.follow(asked);
  expect(plans.map(({ name }) => name)).toEqual(['words/shout', 'words/join', 'words/count']);
  const job = await until('the last step to have its job', waitMs, async () => {
    const { plan } = await ada.api.plans.show({ selector: 'words/count' });
    return plan.runs[0]?.state === 'succeeded' ? plan.runs[0].job : null;
  });
  expect(await readFile(join(folder, 'all'), 'utf8')).toBe('ONETWO');
  const selector = String(job);
  expect((await ada.api.tasks.readLog({ selector, stream: 'stdout' })).text).toBe('ONETWO\n');
  // The `after` field lets every machine see which jobs belong to one workflow.
  const { view } = await until('ben to know of the job', waitMs, () => ben.api.tasks.show({ selector }));
  expect(view.job.after).toEqual([`${Number(job) - 1}:succeeded`]);
}, 60_000);

it('a job of a million lines is accepted immediately, its first tasks run, and the rest can be cancelled', async () => {
  const [ada, ben] = machines();
  const lines = Array.from({ length: 1_000_000 }, (_, at) => `line ${at}`);
  const task = { argv: ['echo', '{}'], cwd: swarm.folder, repeatable: true, each: { type: 'lines' as const, lines } };
  const { job, taskCount } = await ada.api.tasks.submit(task);
  expect(taskCount).toBe(1_000_000);
  const selector = String(job);
  await until('a block of its tasks to be done', waitMs, async () => {
    const { view } = await ben.api.tasks.show({ selector, offset: 7, limit: 1 });
    return view.job.counts.succeeded > 300 && view.tasks[0]?.state === 'succeeded' ? true : null;
  });
  expect((await ben.api.tasks.cancel({ selector })).cancelled).toBeGreaterThan(900_000);
  const { view } = await ada.api.tasks.show({ selector, offset: 7, limit: 1 });
  expect(view.tasks).toMatchObject([{ index: 7, state: 'succeeded', label: 'line 7' }]);
  expect((await ada.api.tasks.readLog({ selector: `${selector}.7`, stream: 'stdout' })).text).toBe('line 7\n');
}, 60_000);
