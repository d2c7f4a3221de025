import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { joinSwarm } from '../../../shared/contract/client.ts';
import { createdFilesLimits } from '../../../shared/domain/created-files.ts';
import { household } from './household.ts';

const { folder, machine, tasksOf } = household(['ada', 'bob']);
const eventually = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: 30_000 });
const overviewOfBob = async () => (await machine('bob').api.swarm.overview()).view;

/** The files in bob's home that have this text in their name or contents. */
async function tracesOf(text: string): Promise<string[]> {
  const { home } = machine('bob');
  const traces: string[] = [];
  for (const entry of await readdir(home, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name).slice(home.length + 1);
    const content = entry.isFile() ? await readFile(join(home, path), 'latin1').catch(() => '') : '';
    if (path.includes(text) || content.includes(text)) traces.push(path);
  }
  return traces;
}

/** Runs jobs of ada on bob that leave the word in every kind of place. */
async function workOnBob(word: string): Promise<void> {
  const { sh } = await folder({ [`${word}.txt`]: `${word}\n` });
  await sh(`head -c 9M /dev/zero | cat ${word}.txt - > large.bin; touch -d '1 hour ago' *
    skein here --on bob --setup 'cp ${word}.txt .installed' -- sh -c 'cat ${word}.txt; cp large.bin ${word}.out'
    skein run --on bob -- sh -c 'tee ~/.task-note copy.txt < ${word}.txt >&2'
    skein kv put note ${word}`);
  expect(await tracesOf(word)).not.toEqual([]);
}

/** Submits a job that ends on bob after ada has gone. */
async function finishWithoutAda(command: string, flags = '') {
  const work = await folder();
  const wait = 'touch /.$PWD/began; until test -e /.$PWD/go; do sleep 0.1; done';
  const job = await work.sh(`skein submit --on bob ${flags} -- sh -c "${wait}; ${command}"; eventually test -e began`);
  await machine().kill();
  await work.sh(`touch go; on bob skein wait ${job} >&2`);
  return { ...work, job };
}

async function rejoin(): Promise<void> {
  await joinSwarm(machine('bob').api, (await machine().api.swarm.invite({ autoApprove: true })).link);
  await (await folder()).sh('on bob skein accept commands --from everyone --full-rights ada >&2');
}

describe('a machine that no longer belongs to the swarm', { timeout: 120_000 }, () => {
  afterEach(async () => {
    for (const node of [machine(), machine('bob')]) if (!node.running) await node.start();
    if ((await overviewOfBob()).swarm === null) await rejoin();
  }, 60_000);

  it('completes the deletion after a crash that came when only its membership had been archived', async () => {
    await workOnBob('diagnosis');
    const { home } = machine('bob');
    await machine('bob').kill();
    await machine().api.swarm.revoke({ member: 'bob', force: true });
    const at = Date.now();
    await writeFile(join(home, '.skein-departure.json'), JSON.stringify({ at }), { mode: 0o600 });
    await mkdir(join(home, 'left', String(at)), { recursive: true });
    await rename(join(home, 'swarm.json'), join(home, 'left', String(at), 'swarm.json'));
    await machine('bob').start();
    expect(await tracesOf('diagnosis')).toEqual([]);
    expect(existsSync(join(home, '.skein-departure.json'))).toBe(false);
  });

  it('does not leave with the only copy of what a job has printed, and passes it on when the submitter is back', async () => {
    const { sh, job } = await finishWithoutAda('echo forty-two');
    await expect(machine('bob').api.swarm.leave()).rejects.toThrow(`only copy of what job ${job} printed`);
    await machine().start();
    expect(await sh(`eventually on bob skein leave --yes >&2; skein logs ${job}`)).toBe('forty-two');
  });

  it.each([
    ['leaves', 'on bob skein leave --yes'],
    ['is removed', 'skein peer revoke bob'],
  ])('passes on long output before it %s', async (_how, command) => {
    const { sh } = await folder();
    const job = await sh(`skein submit --on bob -- sh -c 'seq 200000; seq 50000 >&2; touch result'`);
    await sh(`skein wait ${job} >&2; ${command} >&2`);
    await eventually(async () => (await overviewOfBob()).swarm).toBeNull();
    await sh(
      `skein logs ${job} > out; seq 200000 | cmp - out; skein logs ${job} --stderr > err; seq 50000 | cmp - err`,
    );
    await eventually(() => tracesOf('\n199999\n')).toEqual([]);
  });

  it('has `logs` fail for output that was given up, also after it has joined again', async () => {
    const { sh } = await folder();
    const long = await sh(`skein submit --on bob -- seq 200000`);
    await sh(`skein wait ${long} >&2`);
    const { job: unsent } = await finishWithoutAda('echo forty-two');
    await expect(machine('bob').api.swarm.leave()).rejects.toThrow(`only copy of what job ${long} printed`);
    await machine('bob').api.swarm.leave({ force: true });
    await machine().start();
    await rejoin();
    expect(await sh(`skein logs ${long} 2>&1 >/dev/null || echo failed`)).toMatch(/is incomplete.*failed$/s);
    await eventually(() => sh(`skein logs ${unsent} 2>&1 || echo failed`)).toMatch(/output is gone.*failed$/s);
  });

  it('passes on the results that only it has before it is removed, and then deletes the others’ data', async () => {
    await workOnBob('letter');
    const { sh, cwd } = await folder();
    const count = createdFilesLimits.fileCount + 1;
    // The results of such a job stay on the worker until somebody asks for them.
    const deferred = {
      cwd,
      on: 'bob',
      outputFolder: `${cwd}/many`,
      onlyNamed: true,
      fixedInputs: true,
      delivery: { defersLargeResults: true },
      apply: false,
    };
    const { job } = await machine().api.tasks.submit({ ...deferred, argv: ['sh', '-c', `seq ${count} | xargs touch`] });
    await sh(`skein wait ${job}`);
    await machine().api.swarm.revoke({ member: 'bob' });
    await eventually(() => sh('ls many | wc -l')).toBe(String(count));
    expect((await tasksOf(String(job)))[0]?.attempts).toHaveLength(1);
    await eventually(() => tracesOf('letter')).toEqual([]);
  });

  it('keeps its only copies if it was removed while it was off, and says where', async () => {
    await workOnBob('invoice');
    const { sh } = await folder();
    await sh('skein wait $(skein submit --on bob -- sh -c "echo invoice; seq 200000") >&2');
    await sh(`job=$(skein submit --only-named --on bob --state saved -- sh -c 'mkdir -p saved; echo invoice 16 > saved/step; sleep 600')
      eventually grep -rqs holders '${join(machine('bob').home, 'held')}'
      skein cancel $job >&2; skein wait $job >&2 || true`);
    await finishWithoutAda('echo invoice 17 > sent.txt');
    await machine('bob').kill();
    await machine().start();
    await expect(machine().api.swarm.revoke({ member: 'bob' })).rejects.toThrow('may have the only copy');
    await machine().api.swarm.revoke({ member: 'bob', force: true });
    await machine('bob').start();
    await eventually(async () => (await overviewOfBob()).message).toContain('.skein-undelivered. Pass them on');
    // It has passed the checkpoint on to ada.
    expect((await tracesOf('invoice')).map((path) => path.replace(/job-[\d.]+-(\w+)-[^/]+/, '$1')).sort()).toEqual([
      '.skein-undelivered/output/stdout',
      '.skein-undelivered/results/sent.txt',
    ]);
    await rm(join(machine('bob').home, '.skein-undelivered'), { recursive: true });
  });

  it('can leave again after it has joined again', async () => {
    const { sh } = await folder();
    await sh(`on bob skein run --on bob --output made -- touch made; on bob skein leave --yes >&2`);
    await rejoin();
    await sh('eventually on bob skein show last >&2');
    expect(await machine('bob').api.swarm.leave()).toEqual({ left: true });
  });

  it('keeps nothing of the others after leaving, and can still undo its own job', async () => {
    await workOnBob('salary');
    const { sh } = await folder({ 'mine.txt': 'draft\n' });
    await sh(`on bob skein here --on bob -- sh -c 'echo final > mine.txt; echo new > other.txt'`);
    expect(await machine('bob').api.swarm.leave()).toEqual({ left: true });
    expect(await tracesOf('salary')).toEqual([]);
    expect(await readdir(join(machine('bob').home, 'workspaces'))).toHaveLength(1);
    expect(await sh('on bob skein undo --yes >&2; ls; cat mine.txt')).toBe('mine.txt\ndraft');
    expect(await sh('on bob skein apply last >&2; ls; cat mine.txt')).toBe('mine.txt\nother.txt\nfinal');
    expect(await sh('on bob skein init alone >&2; on bob skein undo --yes >&2; ls; cat mine.txt')).toBe(
      'mine.txt\ndraft',
    );
    await machine('bob').api.swarm.leave();
  });
});
