import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';

const waitMs = 30_000;
let swarm: LocalSwarm;

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'] });
}, 60_000);
afterAll(() => swarm?.dispose());

function machines(): readonly [NodeProcess, NodeProcess] {
  const [ada, ben] = swarm.nodes;
  if (ada === undefined || ben === undefined) throw new Error('two machines were asked for');
  return [ada, ben];
}

async function submit(ada: NodeProcess, change: object = {}): Promise<string> {
  const { job } = await ada.api.tasks.submit({
    argv: ['sh', '-c', 'echo done'],
    cwd: swarm.folder,
    onlyNamed: true,
    on: 'ben',
    ...change,
  });
  return String(job);
}

const ended = (ada: NodeProcess, selector: string): Promise<string> =>
  until('the job to end', waitMs, async () => {
    const { job } = (await ada.api.tasks.show({ selector })).view;
    return job.endedAt === null ? null : job.state;
  });

it.each([undefined, 'balanced'] as const)(
  'a job waits for the approval of the owner, reports that, and runs once approved (assigned %s)',
  async (assign) => {
    const [ada, ben] = machines();
    await ben.api.policy.set({ accepts: { from: 'everyone' }, asks: true, answers: [] });
    const selector = await submit(ada, { assign });
    const [question] = await until('ben to be asked', waitMs, async () => {
      const { questions = [] } = (await ben.api.swarm.overview()).view;
      return questions.length === 1 ? questions : null;
    });
    expect(question).toMatchObject({ id: Number(selector), program: 'sh', tasks: 1, machine: { name: 'ada' } });
    const { job } = (await ada.api.tasks.show({ selector })).view;
    expect([job.state, job.reason]).toEqual(['waiting', 'it waits for approval from the owner of ben']);
    const { sentence, machines: verdicts } = await ada.api.tasks.explain({ selector });
    expect(sentence).toContain('It waits for approval from the owner of ben.');
    expect(verdicts.find(({ node }) => node.name === 'ben')?.verdict).toContain('waits for approval from its owner');

    await ben.api.policy.answer({ job: Number(selector), yes: true });
    expect(await ended(ada, selector)).toBe('succeeded');
    const other = await submit(ada, { assign });
    await until('ben to be asked again', waitMs, async () =>
      (await ben.api.policy.questions()).length === 1 ? true : null,
    );
    await ada.api.tasks.cancel({ selector: other });
    await until('the question to go with the job', waitMs, async () =>
      (await ben.api.policy.questions()).length === 0 ? true : null,
    );
    await expect(ben.api.policy.answer({ job: Number(other), yes: true })).rejects.toThrow(
      'is not waiting for your approval',
    );
  },
  90_000,
);

it('a remembered answer skips further approval requests until it is withdrawn', async () => {
  const [ada, ben] = machines();
  await ben.api.policy.set({ accepts: { from: 'everyone' }, asks: true, answers: [] });
  const first = await submit(ada);
  await until('ben to be asked', waitMs, async () => ((await ben.api.policy.questions()).length === 1 ? true : null));
  const { answers } = await ben.api.policy.answer({ job: Number(first), yes: true, always: 'machine' });
  expect(answers).toEqual([
    { about: 'machine', value: (await ada.api.swarm.overview()).view.self.id, name: 'ada', yes: true },
  ]);
  expect([await ended(ada, first), await ended(ada, await submit(ada))]).toEqual(['succeeded', 'succeeded']);
  await ben.api.policy.set({ answers: [] });
  const third = await submit(ada);
  await until('ben to be asked again', waitMs, async () =>
    (await ben.api.policy.questions()).some(({ id }) => String(id) === third) ? true : null,
  );
  await ben.api.policy.answer({ job: Number(third), yes: false });
  const reason = await until('ada to hear of the no', waitMs, async () => {
    const { job } = (await ada.api.tasks.show({ selector: third })).view;
    return job.reason.includes('declined') ? job.reason : null;
  });
  expect(reason).toBe('ben may not run it: its owner declined');
}, 90_000);

it('each shell line is a question of its own, oldest first, and a no outlasts the asking until it is taken back', async () => {
  const [ada, ben] = machines();
  await ben.api.policy.set({ accepts: { from: 'everyone' }, asks: true, answers: [] });
  const declined = await submit(ada, { argv: ['sh', '-c', 'echo one'] });
  const other = await submit(ada, { argv: ['sh', '-c', 'echo two'] });
  await expect
    .poll(async () => (await ben.api.policy.questions()).map(({ jobs }) => String(jobs)), { timeout: waitMs })
    .toEqual([declined, other]);
  await ben.api.policy.answer({ job: Number(declined), yes: false });
  await ben.api.policy.set({ asks: false });
  expect([await ended(ada, other), await ended(ada, await submit(ada))]).toEqual(['succeeded', 'succeeded']);
  const { job, tasks } = (await ada.api.tasks.show({ selector: declined })).view;
  expect(tasks[0]?.attempts).toEqual([]);
  expect([job.state, job.reason]).toEqual(['waiting', expect.stringContaining('its owner declined')]);
  expect((await ben.api.policy.get()).declined).toContainEqual(expect.objectContaining({ id: Number(declined) }));
  await ben.api.policy.answer({ job: Number(declined), yes: true });
  expect(await ended(ada, declined)).toBe('succeeded');
}, 90_000);

it('only the allowed executable runs, also in a sandbox, and never an input file of the same name', async () => {
  const [ada, ben] = machines();
  await ben.api.policy.set({ accepts: { from: 'everyone' }, asks: false, only: ['uname'] });
  await writeFile(join(swarm.folder, 'uname'), '#!/bin/sh\necho mine\n', { mode: 0o755 });
  const refused = await submit(ada, { argv: ['./uname'], inputs: ['uname'] });
  const { job } = (await ada.api.tasks.show({ selector: refused })).view;
  expect(job.reason).toBe('ben may not run it: runs only uname for others');
  const selector = await submit(ada, { argv: ['uname'], inputs: ['uname'] });
  expect(await ended(ada, selector)).toBe('succeeded');
  const { text } = await ada.api.tasks.readLog({ selector, stream: 'stdout' });
  expect(text).not.toContain('mine');
  const { flaw } = await ben.api.sandbox.get();
  if (flaw === null) {
    await ben.api.sandbox.set({ on: true });
    expect(await ended(ada, await submit(ada, { argv: ['uname'] }))).toBe('succeeded');
    await ben.api.sandbox.set({ on: false });
  }
  await ben.api.policy.set({ only: [] });
  expect(await ended(ada, refused)).toBe('succeeded');
}, 90_000);

it('a saved job runs only as its owner allowed it, with numeric fields filled in, and modified submissions are refused', async () => {
  const [ada, ben] = machines();
  const folder = join(swarm.folder, 'texts');
  await mkdir(folder);
  await writeFile(join(folder, 'a.txt'), 'hello');
  const save = (command: string): Promise<unknown> =>
    ada.api.jobFiles.save({
      name: 'begin',
      text: `fields: { bytes: { default: 3 } }\ncommand: ${command}\neach-file: '*.txt'`,
      replace: true,
    });
  const submitSaved = async (values: Record<string, string> = {}, change: object = {}): Promise<string> => {
    const { jobs } = await ada.api.jobFiles.saved();
    const text = jobs.find(({ name }) => name === 'begin')?.text ?? '';
    const [step] = (await ada.api.jobFiles.read({ text, folder, values })).steps;
    if (step === undefined) throw new Error('the text has no step');
    return String((await ada.api.tasks.submit({ ...step.submission, on: 'ben', ...change })).job);
  };
  const refusal = (selector: string): Promise<string> =>
    until('it to be refused', waitMs, async () => {
      const { job } = (await ada.api.tasks.show({ selector })).view;
      return job.reason.startsWith('ben may not run it: ') ? job.reason.slice(20) : null;
    });

  await save('head -c {bytes} {file}');
  await until('ben to hear of it', waitMs, async () =>
    (await ben.api.policy.offers()).some(({ name }) => name === 'begin') ? true : null,
  );
  const chosen = await ben.api.policy.set({ accepts: { from: 'everyone' }, asks: false, only: ['saved:begin'] });
  expect(chosen.saved).toMatchObject([
    { name: 'begin', state: 'same', commands: [{ command: 'head -c {bytes} {file}', numbers: ['bytes'] }] },
  ]);
  const selector = await submitSaved({ bytes: '2' });
  expect(await ended(ada, selector)).toBe('succeeded');
  expect((await ada.api.tasks.readLog({ selector, stream: 'stdout' })).text).toContain('he');

  const asAllowed = 'runs head for others only with the command of “begin” that its owner allowed';
  expect(await refusal(await submitSaved({ bytes: '2;id' }))).toBe(asAllowed);
  expect(await refusal(await submitSaved({}, { argv: ['head', '-c', '3', '/etc/passwd'] }))).toBe(asAllowed);
  expect(await refusal(await submitSaved({}, { env: { PATH: '.' } }))).toContain('only without variables');
  await writeFile(join(folder, '-v.txt'), 'an option');
  expect(await refusal(await submitSaved({}, { each: { type: 'files', globs: ['./-v.txt'] } }))).toContain(
    'runs “begin” for others only with plain names, not with “-v.txt”',
  );

  await save('tail -c {bytes} {file}');
  await until('ben to see the change', waitMs, async () =>
    (await ben.api.policy.get()).saved?.[0]?.state === 'changed' ? true : null,
  );
  await ben.api.policy.set({ only: ['saved:begin'] });
  const later = await submitSaved({}, { each: { type: 'files', globs: ['a.txt'] } });
  expect(await refusal(later)).toBe('runs only “begin” for others');
  const mark = (await ben.api.policy.offers()).find(({ name }) => name === 'begin')?.mark;
  await expect(ben.api.policy.set({ anew: [{ name: 'begin', mark: 'another' }] })).rejects.toThrow(
    'has just been replaced',
  );
  await ben.api.policy.set({ anew: [{ name: 'begin', mark }] });
  expect(await ended(ada, later)).toBe('succeeded');
  await ben.api.policy.set({ only: [] });
}, 90_000);

it('an allowed saved job receives the names of gathered results, but none that its executable could take for a command', async () => {
  const [ada, ben] = machines();
  const cwd = join(swarm.folder, 'sums');
  await mkdir(cwd);
  await ada.api.jobFiles.save({ name: 'joined', text: 'command: cat {results}', replace: true });
  await until('ben to hear of it', waitMs, async () =>
    (await ben.api.policy.offers()).some(({ name }) => name === 'joined') ? true : null,
  );
  await ben.api.policy.set({ accepts: { from: 'everyone' }, asks: false, only: ['saved:joined'] });
  const joined = async (...names: string[]): Promise<string> => {
    const made = await submit(ada, {
      argv: ['sh', '-c', 'for name; do echo "$name" > "$name"; done', 'sh', ...names],
      cwd,
      outputs: names,
      on: 'ada',
    });
    await until('the results', waitMs, async () => {
      const { delivery } = (await ada.api.tasks.show({ selector: made })).view.job;
      return delivery?.delivered === 1 && delivery.pending === 0 ? true : null;
    });
    return submit(ada, { argv: ['cat', '{results}'], cwd, gather: [made] });
  };
  const selector = await joined('a.txt', 'b c.txt');
  expect(await ended(ada, selector)).toBe('succeeded');
  expect((await ada.api.tasks.readLog({ selector, stream: 'stdout' })).text).toBe('a.txt\nb c.txt\n');
  const { job } = (await ada.api.tasks.show({ selector: await joined('a.txt', 'stop') })).view;
  expect(job.reason).toBe(
    'ben may not run it: runs cat for others only with the command of “joined” that its owner allowed',
  );
  await ben.api.policy.set({ only: [] });
}, 90_000);

it('other members get no more cores and memory than the owner shares, and the limits are published', async () => {
  const [ada, ben] = machines();
  const policy = await ben.api.policy.set({
    accepts: { from: 'everyone' },
    asks: false,
    only: [],
    slots: 4,
    cores: 1,
    memoryBytes: 2 * 1_024 ** 3,
  });
  expect(policy).toMatchObject({ cores: 1, memoryBytes: 2 * 1_024 ** 3 });
  await until('ada to hear of it', waitMs, async () => {
    const { peers } = (await ada.api.peers.list()).view;
    const { accepts } = peers.find(({ name }) => name === 'ben') ?? {};
    return accepts === 'work of every member, at most 1 core, at most 2.0 GiB of memory' ? accepts : null;
  });
  const alone = join(swarm.folder, 'alone');
  const argv = ['sh', '-c', 'mkdir "$0" && sleep 0.3 && rmdir "$0"', alone];
  expect(await ended(ada, await submit(ada, { argv, each: { type: 'range', from: 1, to: 4 } }))).toBe('succeeded');
  const large = await submit(ada, { cores: 2 });
  const { machines: verdicts } = await ada.api.tasks.explain({ selector: large });
  expect(verdicts.find(({ node }) => node.name === 'ben')?.verdict).toBe(
    'shares only 1 of its cores, a task of this job takes 2',
  );
  await ben.api.policy.set({ cores: null, memoryBytes: null });
  expect(await ended(ada, large)).toBe('succeeded');
});
