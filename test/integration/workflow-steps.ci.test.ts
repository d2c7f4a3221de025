import { mkdir, mkdtemp, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';
import type { PlanRun } from '../../shared/contract/plans.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import { earlierDelivery } from '../../src-main/formats/stored-submission.ts';

const earlierRules = { onlyNamed: true, fixedInputs: true, delivery: earlierDelivery };

const waitMs = 60_000;
let swarm: LocalSwarm;
let node: NodeProcess;
beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada'] });
  node = swarm.nodes[0] ?? expect.unreachable('a machine');
}, 60_000);
afterAll(() => swarm.dispose(), 30_000);

/** Creates a working folder with `files`, and returns helpers that submit jobs from it as the CLI would. */
async function folderWith(files: Record<string, string>) {
  const cwd = await mkdtemp(join(node.home, 'work-'));
  const write = async (more: Record<string, string>): Promise<void> => {
    for (const [name, text] of Object.entries(more)) {
      await mkdir(dirname(join(cwd, name)), { recursive: true });
      await writeFile(join(cwd, name), text);
    }
  };
  await write(files);
  const start = (asked: Omit<Submission, 'cwd'>) => node.api.tasks.submit({ ...asked, cwd });
  return {
    cwd,
    write,
    start,
    read: (name: string) => readFile(join(cwd, name), 'utf8'),
    remove: (name: string) => rm(join(cwd, name)),
    names: async () => (await readdir(cwd)).sort(),
    submit: async (asked: Omit<Submission, 'cwd'>) => {
      const submitted = await start(asked);
      await ended(submitted.job);
      return submitted;
    },
    /** Runs the workflow steps given as YAML, and returns each step's run with its final state. */
    steps: async (text: string): Promise<PlanRun[]> => {
      const read = await node.api.jobFiles.read({ text: `steps:${text}`, folder: cwd, name: `${cwd}.yaml` });
      const steps = read.steps;
      const { plans } = await node.api.plans.follow({ name: read.name, steps });
      const runs: PlanRun[] = [];
      for (const { id } of plans) {
        const run = await until(`plan ${id}`, waitMs, async () => {
          const [last] = (await node.api.plans.show({ selector: String(id) })).plan.runs;
          return last === undefined || last.state === 'submitting' ? null : last;
        });
        runs.push(run.job === null ? run : { ...run, state: await ended(run.job) });
      }
      return runs;
    },
  };
}

const ended = (id: number): Promise<'succeeded' | 'failed'> =>
  until(`job ${id}`, waitMs, async () => {
    const { job } = (await node.api.tasks.show({ selector: String(id) })).view;
    if (job.endedAt === null || (job.delivery?.pending ?? 0) > 0) return null;
    return job.state === 'succeeded' ? job.state : 'failed';
  });

const sh = (script: string): string[] => ['sh', '-c', script];
const eachFile = (glob: string) => ({ type: 'files' as const, globs: [glob] });

describe.concurrent('a step', { timeout: 120_000 }, () => {
  it('gets the results of earlier steps however it selects the file', async ({ expect }) => {
    const folder = await folderWith({ 'site/page.txt': 'old', 'site/logo.txt': 'logo', 'list.txt': 'old\n' });
    await folder.steps(`
  write: { command: "sh -c 'mkdir site; printf new > site/page.txt; echo new > list.txt'", output: [site/page.txt, list.txt] }
  file: { after: write, input: site/page.txt, command: "sh -c 'cat site/* > file'" }
  folder: { after: write, input: site, command: "sh -c 'cat site/* > folder'" }
  glob: { after: write, input: 'site/p*', command: "sh -c 'cat site/* > glob'" }
  each: { after: write, each-file: 'site/p*', command: "sh -c 'cat {file} > each-{stem}'" }
  line: { after: write, each-line: list.txt, command: "sh -c 'printf {line} > line'" }
  gathered: { gather: write, input: site, command: "sh -c 'cat site/* > gathered'" }
  inline: { after: write, each-line: [x], command: "sh -c 'printf {line} > inline'" }
  named: { after: file, command: cp site/page.txt named }`);
    const names = ['file', 'folder', 'glob', 'each-page', 'line', 'gathered', 'named', 'site/page.txt', 'inline'];
    const texts = await Promise.all(names.map(folder.read));
    expect(texts).toEqual(['new', 'logonew', 'new', 'new', 'new', 'logonew', 'new', 'new', 'x']);
  });

  it.for([
    ['after', "input: whole, output: 'piece-*'"],
    ['gather', "input: whole, output: 'piece-*'"],
    ['after', "input: ., output: 'piece-*'"],
    ['after', 'input: whole'],
  ])('ignores leftovers of the previous run (%s; %s)', async ([link, files], { expect }) => {
    const folder = await folderWith({ whole: '1\n2\n3\n' });
    const text = `
  cut: { command: split -l 1 whole piece-, ${files} }
  work: { ${link}: cut, each-file: 'piece-*', command: 'cp {file} done-{name}', output: 'done-{name}' }
  join: { after: work, input: 'done-*', command: "sh -c 'cat done-* > all'", output: all }`;
    await folder.steps(text);
    await folder.write({ whole: '1\n5\n' });
    const [, work] = await folder.steps(text);
    expect(await folder.read('all')).toBe('1\n5\n');
    expect(work?.warnings).toContain('Not used as input, because it is left from an earlier run: piece-ac.');
  });

  it('is refused when the previous step did not create a file that it needs', async ({ expect }) => {
    const folder = await folderWith({ 'page.txt': 'old' });
    const [, publish] = await folder.steps(`
  write: { command: 'false', output: page.txt }
  publish: { after: 'write:ended', input: page.txt, command: cat page.txt }`);
    expect(publish).toMatchObject({ state: 'refused', reason: expect.stringContaining('did not make page.txt') });
  });

  it('gathers in natural order, and does not treat its previous result as an input', async ({ expect }) => {
    const folder = await folderWith({ '10.txt': 'c', '2.txt': 'b', '1.txt': 'a' });
    const text = `
  copy: { each-file: '*.txt', command: 'cp {file} {stem}.part', output: '{stem}.part' }
  join: { gather: copy, command: "sh -c 'cat {results} > all.txt'", output: all.txt }`;
    await folder.steps(text);
    await folder.steps(text);
    expect(await folder.read('all.txt')).toBe('abc');
  });

  it('that is a job submitted after another gets its results, or is refused while they are pending', async ({
    expect,
  }) => {
    const folder = await folderWith({ 'page.txt': 'old' });
    const outside = await folderWith({});
    const gate = join(outside.cwd, 'gate');
    const { job } = await folder.start({
      argv: sh(`until [ -e ${gate} ]; do sleep 0.1; done; printf new > page.txt`),
      outputs: ['page.txt'],
    });
    const publish = { argv: ['cp', 'page.txt', 'published'], after: [String(job)] };
    await expect(folder.start(publish)).rejects.toThrow(`Job ${job} may still change files`);
    const unrelated = { argv: ['true'], after: [String(job)] };
    await expect(folder.start(unrelated)).rejects.toThrow(`Job ${job} may still change files`);
    const between = await outside.start(unrelated);
    await expect(folder.start({ ...publish, after: [String(between.job)] })).rejects.toThrow(`Job ${job} may still`);
    expect((await outside.start(unrelated)).warnings?.join()).toContain(`Job ${between.job} already waits`);
    await outside.write({ gate: '' });
    await ended(job);
    await folder.submit({ ...publish, after: [String(between.job)] });
    expect(await folder.read('published')).toBe('new');
  });
});

describe.concurrent('new-only', { timeout: 120_000 }, () => {
  it.for([
    ['names of their own', "command: 'cp {file} {stem}.part', output: '{stem}.part'"],
    ['one name', "command: 'cp {file} part', output: part"],
    ['no pattern', "command: 'cp {file} {stem}.part'"],
  ])('gives a gathering step one result for each current input (%s)', async ([, command], { expect }) => {
    const folder = await folderWith({ 'a.txt': 'a', 'b.txt': 'b' });
    const run = async (): Promise<[number | undefined, string]> => {
      await rm(join(folder.cwd, 'all'), { force: true });
      const [parts] = await folder.steps(`
  parts: { each-file: '*.txt', new-only: true, ${command} }
  join: { gather: parts, command: "sh -c 'cat {results} > all'", output: all }`);
      const shown = parts?.job ? await node.api.tasks.show({ selector: String(parts.job) }) : null;
      return [shown?.view.job.taskCount, await folder.read('all')];
    };
    expect(await run()).toEqual([2, 'ab']);
    await folder.write({ 'c.txt': 'c', 'a.txt': 'AA' });
    expect(await run()).toEqual([2, 'AAbc']);
    await folder.remove('b.txt');
    expect(await run()).toEqual([undefined, 'AAc']);
  });

  it('recreates a result that was deleted or replaced, or whose input has changed back', async ({ expect }) => {
    const folder = await folderWith({ 'a.jpg': 'a', 'b.jpg': 'b' });
    const shrink = (size: string) => ({
      argv: sh(`(cat {file}; printf ${size}) > {stem}-small.jpg`),
      each: eachFile('*.jpg'),
      outputs: ['{stem}-small.jpg'],
      newOnly: true,
    });
    const count = async (size = '8'): Promise<number> => (await folder.submit(shrink(size))).taskCount;
    expect(await count()).toBe(2);
    await expect(count()).rejects.toThrow('Nothing is new: all 2 tasks');
    await folder.remove('b-small.jpg');
    expect(await count()).toBe(1);
    for (const text of ['other', 'a']) {
      await folder.write({ 'a.jpg': text });
      expect([await count(), await folder.read('a-small.jpg')]).toEqual([1, `${text}8`]);
    }
    expect([await count('4'), await count('8'), await folder.read('b-small.jpg')]).toEqual([2, 2, 'b8']);
    await folder.write({ 'a-small.jpg': 'retouched' });
    await expect(count()).rejects.toThrow('Nothing is new: all 2 tasks');
  });

  it('skips a file that the job changed in place, but reruns when a file named in the command changes', async ({
    expect,
  }) => {
    const folder = await folderWith({ 'a.txt': 'a', 'a.note': '1' });
    const append = {
      argv: sh('cat {stem}.note >> {file}'),
      each: eachFile('*.txt'),
      outputs: ['{file}'],
      newOnly: true,
    };
    await folder.submit(append);
    await expect(folder.submit(append)).rejects.toThrow('Nothing is new');
    await folder.write({ 'a.note': '22' });
    await folder.submit(append);
    expect(await folder.read('a.txt')).toBe('a122');
  });

  it('is not needed to keep a schedule from processing its own results', async ({ expect }) => {
    const folder = await folderWith({ 'a.jpg': 'a' });
    const submission = {
      argv: ['cp', '{file}', '{stem}-copy.jpg'],
      each: eachFile('*.jpg'),
      cwd: folder.cwd,
    };
    const when = { type: 'every' as const, text: 'day at 02:00', timeZone: 'UTC' };
    const { plan } = await node.api.plans.add({ submission, when });
    for (let run = 0; run < 2; run++) await ended((await node.api.plans.now({ selector: String(plan.id) })).job);
    expect(await folder.names()).toEqual(['a-copy.jpg', 'a.jpg']);
  });
});

describe.concurrent('a command that is run again', { timeout: 120_000 }, () => {
  // Like ffmpeg, it refuses to write a file that exists.
  const convert = (from: string, to: string) => sh(`test ! -e ${to} && cp ${from} ${to}`);

  it('sees its own earlier output, as it would locally', async ({ expect }) => {
    const folder = await folderWith({ 'a.mov': '1' });
    const asked = { argv: convert('a.mov', 'a.mp4') };
    await folder.submit(asked);
    await folder.write({ 'a.mov': '22' });
    expect(await ended((await folder.start(asked)).job)).toBe('failed');
    expect(await folder.read('a.mp4')).toBe('1');
  });

  it('is not sent that output if an earlier release has stored it, unless the output was edited', async ({
    expect,
  }) => {
    const folder = await folderWith({ 'a.mov': '1' });
    const asked = { argv: convert('a.mov', 'a.mp4'), apply: false, ...earlierRules };
    await folder.submit(asked);
    await folder.write({ 'a.mov': '22' });
    expect((await folder.submit(asked)).warnings).toEqual([
      'Sending 2 B that the command names: a.mov.',
      'Not sent, because an earlier run made it: a.mp4. If the command reads it: --input a.mp4',
    ]);
    expect(await folder.read('a.mp4')).toBe('22');
    await folder.write({ 'a.mp4': '333' });
    expect((await folder.submit(asked)).inputBytes).toBe(5);
  });

  it('runs again with new-only if the user has edited a result that another row reads', async ({ expect }) => {
    const folder = await folderWith({ a: 'text' });
    const copy = (rows: string) =>
      folder.submit({
        argv: ['cp', '{from}', '{to}'],
        each: { type: 'rows', text: `from,to\n${rows}\n` },
        newOnly: true,
      });
    await copy('a,b');
    await copy('a,b\nb,c');
    await folder.write({ b: 'edited' });
    expect((await copy('a,b\nb,c')).taskCount).toBe(1);
    expect([await folder.read('b'), await folder.read('c')]).toEqual(['edited', 'edited']);
  });

  it('makes no task for its own results with new-only', async ({ expect }) => {
    const folder = await folderWith({ 'a.txt': 'a' });
    const asked = { argv: convert('{file}', '{stem}-2.txt'), each: eachFile('*.txt'), onlyNamed: true };
    await folder.submit(asked);
    await expect(folder.start({ ...asked, newOnly: true })).rejects.toThrow('its one task has succeeded');
  });
});

it('a retry names the inputs of failed tasks that have changed since', async () => {
  const folder = await folderWith({ 'good.txt': 'yes', 'bad.txt': 'no', 'lib/one': '1' });
  const { job } = await folder.submit({ argv: ['grep', 'yes', '{file}'], each: eachFile('*.txt'), inputs: ['lib'] });
  const retry = async () => {
    const { changedInputs } = await node.api.tasks.retry({ selector: String(job) });
    await ended(job);
    return changedInputs;
  };
  await folder.write({ 'good.txt': 'yes!', 'bad.txt': 'no' });
  expect(await retry()).toBeUndefined();
  await folder.write({ 'bad.txt': 'yes', 'lib/two': '2' });
  await folder.remove('lib/one');
  expect(await retry()).toEqual({ paths: ['lib/two', 'bad.txt', 'lib/one'], count: 3 });
}, 120_000);

describe('after the jobs, their blobs and their swarm are gone', { timeout: 120_000 }, () => {
  const copy = { argv: ['cp', '{file}', '{stem}.out.txt'], each: eachFile('*.txt'), newOnly: true };
  const upload = { argv: ['cat', '{file}'], each: eachFile('*.txt') };
  const create = {
    argv: ['sh', '-c', 'test ! -e "$0" && cat in > "$0"', 'made'],
    inputs: ['in'],
    apply: false,
    ...earlierRules,
  };
  const workflow = `
    parts: { command: 'cp {file} {stem}.part', each-file: '*.txt', output: '{stem}.part', new-only: true }
    join: { gather: parts, command: "sh -c 'cat {results} > all'", output: all, overwrite: true }`;
  const twoFiles = { 'a.txt': 'a', 'b.txt': 'b' };
  let folders: Record<'created' | 'copied' | 'uploaded' | 'joined', Awaited<ReturnType<typeof folderWith>>>;

  async function newSwarm(): Promise<void> {
    await node.api.swarm.leave({ force: true });
    await node.api.swarm.create({ name: 'another' });
    await swarm.settled();
    await node.api.disk.free();
  }

  beforeAll(async () => {
    await newSwarm();
    folders = {
      created: await folderWith({ in: 'first' }),
      copied: await folderWith(twoFiles),
      uploaded: await folderWith(twoFiles),
      joined: await folderWith(twoFiles),
    };
    await folders.created.submit(create);
    await node.api.tasks.remove({ selector: String((await folders.copied.submit(copy)).job) });
    await folders.joined.steps(workflow);
    await folders.uploaded.submit(upload);
    await newSwarm();
  }, 120_000);

  it('an earlier result is not sent, and gives way to the new one, even of a job with the same number', async () => {
    const { write, submit, read } = folders.created;
    await write({ in: 'second' });
    expect((await submit(create)).job).toBe(1);
    expect([await read('made'), await read('made (from job 1)')]).toEqual(['second', 'first']);
  });

  it('new-only compares inputs by content, takes no result for an input, and notices a missing one', async () => {
    const { cwd, submit, remove, names } = folders.copied;
    await utimes(join(cwd, 'b.txt'), 1, 1);
    await expect(submit(copy)).rejects.toThrow('Nothing is new: all 2 tasks');
    await remove('a.out.txt');
    expect((await submit(copy)).taskCount).toBe(1);
    expect(await names()).toEqual(['a.out.txt', 'a.txt', 'b.out.txt', 'b.txt']);
  });

  it('new-only skips tasks that had no results', async () => {
    await folders.uploaded.write({ 'b.txt': 'changed' });
    expect((await folders.uploaded.submit({ ...upload, newOnly: true })).taskCount).toBe(1);
  });

  it('a step gathers the results that new-only reuses', async () => {
    const { steps, write, read } = folders.joined;
    expect(await steps(workflow)).toMatchObject([{ job: null }, { state: 'succeeded' }]);
    await write({ 'c.txt': 'c' });
    await steps(workflow);
    expect(await read('all')).toBe('abc');
  });
});

describe('--new-only', { timeout: 60_000 }, () => {
  it('notices an edit that keeps the size and the modification time', async () => {
    const folder = await folderWith({});
    for (const text of ['abc', 'ABC']) {
      await folder.write({ 'a.in': text });
      await utimes(join(folder.cwd, 'a.in'), 1_000, 1_000);
      await folder.submit({
        argv: ['cp', '{file}', '{stem}.out'],
        each: eachFile('*.in'),
        newOnly: true,
        overwrite: true,
      });
    }
    expect(await folder.read('a.out')).toBe('ABC');
  });

  it('keeps the results of equally named inputs apart', async () => {
    const folder = await folderWith({ 'x/a.in': 'x', 'y/a.in': 'y' });
    const job = {
      argv: ['cp', '{file}', '{stem}.out'],
      each: eachFile('*/*.in'),
      newOnly: true,
      overwrite: true,
      outputs: ['{stem}.out'],
    };
    await folder.submit(job);
    for (const name of ['x', 'y']) {
      await folder.write({ [`${name}/a.in`]: `new ${name}` });
      await folder.submit(job);
    }
    const results = (await readdir(folder.cwd, { recursive: true })).filter((name) => name.endsWith('.out'));
    expect(await Promise.all(results.map(folder.read))).toEqual(expect.arrayContaining(['new x', 'new y']));
  });

  it('writes nothing for a preview or a dry run', async () => {
    const folder = await folderWith({ 'a.in': 'a', 'b.in': 'b', 'requirements.txt': 'a-made-up-package\n' });
    const job = { argv: ['cp', '{file}', '{stem}.out'], each: eachFile('*.in'), cwd: folder.cwd };
    await folder.submit(job);
    await folder.write({ 'c.in': 'c' });
    const sizes = async (): Promise<string[]> => {
      const entries = await readdir(node.home, { recursive: true, withFileTypes: true });
      const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
      const stored = paths.filter((path) => /[\\/](blobs|submissions|\.skein-(ledger|followed))[\\/]/.test(path));
      // The node also adds to the records of earlier jobs by itself, so only a new record counts.
      const sizeOf = async (path: string) =>
        /[\\/]submissions[\\/]/.test(path) ? '' : (await stat(path).catch(() => null))?.size;
      return Promise.all(stored.sort().map(async (path) => `${path} ${await sizeOf(path)}`));
    };
    // A dry run waits until the ledger has the job that has just ended.
    await node.api.tasks.dryRun({ ...job, each: eachFile('c.in'), newOnly: true });
    const before = await sizes();
    expect(before.join()).toContain('.skein-ledger');

    expect((await node.api.tasks.dryRun({ ...job, newOnly: true })).taskCount).toBe(1);
    await node.api.tasks.preview({ ...job, project: true, fresh: true });
    await node.api.tasks.dryRun({ ...job, with: ['requirements.txt'] });
    expect((await sizes()).filter((file) => !before.includes(file))).toEqual([]);
  });

  it('replaces the result of another command, also if an input has its name', async () => {
    const folder = await folderWith({ 'out.txt': 'old' });
    const job = { inputs: ['out.txt'], outputFolder: join(folder.cwd, 'into'), newOnly: true, overwrite: true };
    for (const text of ['a', 'b', 'a']) await folder.submit({ ...job, argv: sh(`printf ${text} >out.txt`) });
    expect(await folder.read('into/out.txt')).toBe('a');
  });
});

it('plans know the outcome and the results of jobs that have left the log', { timeout: 300_000 }, async () => {
  const folder = await folderWith({});
  const failed = String((await folder.submit({ argv: ['false'] })).job);
  const made = String((await folder.submit({ argv: sh('head -c 600000 /dev/zero >big') })).job);
  const count = { cwd: folder.cwd, argv: sh('wc -c <big >count'), gather: [made] };
  const { plan } = await node.api.plans.add({
    submission: { ...count, gather: ['last'] },
    when: { type: 'at', text: 'tomorrow 23:00', timeZone: 'UTC' },
  });
  const { plans } = await node.api.plans.follow({
    name: '',
    steps: [{ name: '', after: [], submission: { ...count, after: [failed] } }],
  });
  for (let round = 0; round < 101; round++)
    await Promise.all(Array.from({ length: 10 }, () => folder.start({ argv: ['true'] })));
  await expect(node.api.tasks.show({ selector: failed })).rejects.toThrow('no job');
  await ended((await node.api.plans.now({ selector: String(plan.id) })).job);
  expect(await folder.read('count')).toBe('600000\n');
  const { runs } = (await node.api.plans.show({ selector: String(plans[0]?.id) })).plan;
  expect(runs.map(({ state }) => state)).toEqual(['left-out']);
});

it('a machine does not leave while results cannot be written to their folder', { timeout: 60_000 }, async () => {
  const folder = await folderWith({});
  const into = join((await folderWith({})).cwd, 'into');
  const { job } = await folder.start({ argv: sh(`rm -rf "${into}"; touch "${into}" result`), outputFolder: into });
  await until(
    'the error',
    waitMs,
    async () => (await node.api.tasks.show({ selector: String(job) })).view.job.delivery?.error || null,
  );
  await expect(node.api.swarm.leave({})).rejects.toThrow('are not in their folder');
});
