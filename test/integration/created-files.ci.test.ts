import { execFile } from 'node:child_process';
import { chmod, chown, mkdir, mkdtemp, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';
import type { Job } from '../../shared/contract/job-views.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import { createdFilesLimits, deferredMs } from '../../shared/domain/created-files.ts';
import { launcher } from '../launcher.ts';

let swarm: LocalSwarm;
let ada: NodeProcess;
let ben: NodeProcess;
let cwd: string;
let folders = 0;

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'] });
  [ada, ben] = swarm.nodes as [NodeProcess, NodeProcess];
}, 60_000);
afterAll(() => swarm.dispose(), 30_000);
beforeEach(async () => {
  cwd = join(ada.home, `work-${(folders += 1)}`);
  await mkdir(cwd);
});

const settled = (job: number): Promise<Job> =>
  until(`job ${job}`, 90_000, async () => {
    const { view } = await ada.api.tasks.show({ selector: String(job) });
    return view.job.endedAt !== null && (view.job.delivery?.pending ?? 0) === 0 ? view.job : null;
  });

async function run(script: string, more: Partial<Submission> = {}): Promise<Job> {
  const asked = { argv: ['sh', '-c', script], cwd, on: 'ben', createdFiles: true, umask: 0o022, ...more };
  return settled((await ada.api.tasks.submit(asked)).job);
}

const listing = async (): Promise<string[]> => (await readdir(cwd, { recursive: true })).sort();
const read = (name: string): Promise<string> => readFile(join(cwd, name), 'utf8');
const modeOf = async (name: string): Promise<number> => (await stat(join(cwd, name))).mode & 0o777;

describe('without output patterns', { timeout: 60_000 }, () => {
  it('created files come back beside their inputs, and unchanged inputs do not', async () => {
    await mkdir(join(cwd, 'sub'));
    for (const name of ['a.txt', 'sub/b.txt']) await writeFile(join(cwd, name), name);
    const job = await run('cp {file} {file}.copy', { each: { type: 'files', globs: ['**/*.txt'] } });
    expect(job.delivery).toMatchObject({ delivered: 2, remarks: [] });
    expect(await listing()).toEqual(['a.txt', 'a.txt.copy', 'sub', 'sub/b.txt', 'sub/b.txt.copy']);
  });

  it('nothing comes back with noOutput, with createdFiles turned off, or when nothing was created', async () => {
    const jobs = [
      await run('echo > made', { noOutput: true }),
      await run('echo > made', { createdFiles: false }),
      await run('true'),
    ];
    expect(jobs.map(({ state, delivery }) => [state, delivery])).toEqual(Array(3).fill(['succeeded', null]));
    expect(await listing()).toEqual([]);
    await expect(run('true', { noOutput: true, outputs: ['x'] })).rejects.toThrow('cannot be used together');
  });

  it('a changed input comes back even with its mtime restored, and a file that was not sent stays and fails the job', async () => {
    await writeFile(join(cwd, 'mine'), 'mine');
    await writeFile(join(cwd, 'input'), 'old');
    const script = 'echo new > mine; touch -r input date; printf new > input; touch -r date input; rm date';
    const { id, state, reason } = await run(script, { inputs: ['input'], namedFiles: false });
    expect(await Promise.all(['mine', `mine (from job ${id})`, 'input'].map(read))).toEqual(['mine', 'new\n', 'new']);
    expect([state, reason]).toEqual(['failed', expect.stringContaining('did not see mine, so yours was kept')]);
    await ada.api.results.apply({ selector: String(id), force: true });
    expect([await listing(), await read('mine')]).toEqual([['input', 'mine'], 'new\n']);
  });

  it('a job that waits for another does not start if that could not make its changes', async () => {
    await writeFile(join(cwd, 'mine'), 'mine');
    const first = await ada.api.tasks.submit({
      argv: ['sh', '-c', 'sleep 2; echo new > mine'],
      cwd,
      namedFiles: false,
    });
    const second = await run('echo > started', {
      after: [String(first.job)],
      cwd: await mkdtemp(`${cwd}-other-`),
      outputFolder: cwd,
    });
    expect([second.state, await listing()]).toEqual(['cancelled', ['mine', `mine (from job ${first.job})`]]);
  });

  it('tasks that create the same name lose nothing, even with overwrite', async () => {
    await writeFile(join(cwd, 'out'), 'old');
    await run('echo {index} > out', { each: { type: 'range', from: 1, to: 6 }, overwrite: true });
    const results = await Promise.all((await listing()).map(read));
    expect(results.sort().join('')).toBe('1\n2\n3\n4\n5\n6\n');
  });

  it('a worker cannot add a hook to a repository, and symlinks out of the folder are not followed', async () => {
    await mkdir(join(cwd, '.git'));
    const { id, delivery } = await run(`mkdir .git; echo > .git/hook; echo > .done; ln -s '${ben.home}' home`);
    expect(await listing()).toEqual(['.done', '.git', `.git (from job ${id})`, `.git (from job ${id})/hook`]);
    expect(delivery?.remarks).toContain('home is a link that points outside its folder and was skipped.');
  });

  it('the files of a failed task go to a folder marked as failed', async () => {
    const { id } = await run('echo > report; exit 1');
    expect(await listing()).toEqual([`job ${id} (failed)`, `job ${id} (failed)/report`]);
  });

  it('large results of a job from before 0.9 stay on the worker, across its restart, until they are fetched', async () => {
    const count = createdFilesLimits.fileCount + 1;
    const { id, delivery, endedAt } = await run(`seq ${count} | xargs touch`, {
      onlyNamed: true,
      fixedInputs: true,
      delivery: { defersLargeResults: true },
      apply: false,
    });
    expect(delivery).toMatchObject({ delivered: 0, deferred: { tasks: 1, on: [{ name: 'ben' }] } });
    expect(delivery?.deferred?.expiresAt).toBe((endedAt ?? 0) + deferredMs);
    expect(await listing()).toEqual([]);

    const selector = String(id);
    for (const link of [{ after: [selector] }, { gather: [selector] }])
      await expect(run('ls', link)).rejects.toThrow('still on their workers');
    await ben.stop();
    await expect(ada.api.results.fetch({ selector })).rejects.toThrow('ben, which is offline');
    await ben.start();
    await swarm.settled();
    await expect(ben.api.results.fetch({ selector })).rejects.toThrow('go to ada');
    expect(await ada.api.results.fetch({ selector })).toEqual({ job: id, tasks: 1 });
    expect((await settled(id)).delivery).toEqual({ delivered: 1, pending: 0, folder: cwd, error: '', remarks: [] });
    expect(await listing()).toHaveLength(count);
    expect(await ada.api.results.fetch({ selector })).toEqual({ job: id, tasks: 0 });
  }, 180_000);
});

describe('results behave as the files of a local command', { timeout: 60_000 }, () => {
  it('new files and folders get the umask of the submitter; an existing folder keeps its mode', async () => {
    await mkdir(join(cwd, 'old'), 0o755);
    await run('umask 022; mkdir -p new old; echo > new/a; echo > old/b; echo > tool; chmod 755 tool', { umask: 0o077 });
    const names = ['new', 'new/a', 'old', 'old/b', 'tool'];
    expect(await Promise.all(names.map(modeOf))).toEqual([0o700, 0o600, 0o755, 0o600, 0o700]);
  });

  it('a replaced file keeps its permissions and owner, unless the task changed them', async () => {
    const isRoot = process.getuid?.() === 0;
    for (const name of ['report', 'script']) {
      await writeFile(join(cwd, name), 'old');
      await chmod(join(cwd, name), 0o660);
      if (isRoot) await chown(join(cwd, name), 1234, 5678);
    }
    const asked = { inputs: ['script'], outputs: ['report', 'script'], overwrite: true };
    await run('umask 022; echo new > report; chmod u+x script', asked);
    expect([await read('report'), await modeOf('report'), await modeOf('script')]).toEqual(['new\n', 0o660, 0o760]);
    if (isRoot) expect(await stat(join(cwd, 'report'))).toMatchObject({ uid: 1234, gid: 5678 });
  });
});

it('a dry run lists every task with its command and files, and submits nothing', async () => {
  for (const name of ['a b.txt', 'c.txt', 'shared']) await writeFile(join(cwd, name), 'four');
  const jobs = async (): Promise<number> => (await ada.api.tasks.list()).view.jobs.length;
  const before = await jobs();
  const each = { type: 'files' as const, globs: ['*.txt'] };
  expect(await ada.api.tasks.dryRun({ argv: ['wc'], cwd, each, inputs: ['shared'], createdFiles: true })).toEqual({
    taskCount: 2,
    inputBytes: 12,
    warnings: [],
    resultsFolder: cwd,
    files: [{ path: 'shared', bytes: 4 }],
    tasks: ['a b.txt', 'c.txt'].map((path) => ({ label: path, argv: ['wc', path], files: [{ path, bytes: 4 }] })),
  });
  expect(await jobs()).toBe(before);
});

it.skipIf(process.platform === 'win32')(
  'run exits when its job ends while a new file on standard input is still settling',
  async () => {
    const script =
      '(for n in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15; do echo $n; sleep 0.1; done) > list & "$@" < list; wait';
    await writeFile(join(cwd, 'list'), '');
    const command = [process.execPath, launcher, '--home', ada.home, 'run', '--', 'echo', 'done'];
    const { stdout } = await promisify(execFile)('sh', ['-c', script, 'sh', ...command], { cwd });
    expect(stdout).toBe('done\n');
  },
);
