import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FailureError, unwrapResult } from '../../../../../../shared/domain/failure.ts';
import { nodeId } from '../../../../../../shared/domain/ids.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { openContentStore } from '../../../../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../../../../src-main/adapters/system/system-clock.ts';
import { filesOf } from '../../../../../../src-main/formats/staged-entries.ts';
import { expandPlaceholders } from '../../../../../../src-main/services/common/placeholders.ts';
import { readManifest } from '../../../../../../src-main/services/files/manifests/manifest-codec.ts';
import { ManifestStore } from '../../../../../../src-main/services/files/manifests/manifest-store.ts';
import {
  longOutputsCollide,
  outputsCollide,
  perTaskOutputPatterns,
  taskFolderNames,
} from '../../../../../../src-main/services/files/results/placing/per-task-folders.ts';
import type { CheckedSubmission } from '../../../../../../shared/contract/submission.ts';
import { storePlan } from '../../../../../../src-main/services/jobs/submit/store/store-plan.ts';
import { packLines } from '../../../../../../src-main/services/files/manifests/long-list.ts';
import { planOnDisk } from '../plan-on-disk.ts';

describe('a submission', () => {
  let folder: string;

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skein-submission-'));
    await mkdir(join(folder, 'lib', 'deep'), { recursive: true });
    for (const name of ['b.txt', 'a.txt', 'c.md', 'photo[1].jpg', 'lib/one.js', 'lib/deep/two.js']) {
      await writeFile(join(folder, ...name.split('/')), name);
    }
  });

  afterEach(() => rm(folder, { recursive: true, force: true }));

  const submission = (change: Partial<CheckedSubmission>): CheckedSubmission => ({
    argv: ['true'],
    env: {},
    cwd: folder,
    inputs: [],
    each: { type: 'once' },
    outputs: [],
    retries: 0,
    policy: 'least-loaded',
    slots: 1,
    namedFiles: false,
    ...change,
  });
  const plan = (change: Partial<CheckedSubmission>) => planOnDisk(submission(change));
  const refusal = async (change: Partial<CheckedSubmission>): Promise<unknown> => {
    try {
      await plan(change);
      return null;
    } catch (error) {
      if (error instanceof FailureError) return `${error.failure.code}: ${english(error.failure.message)}`;
      throw error;
    }
  };

  it('makes one task per file, sorted, each with its own input', async () => {
    const planned = await plan({ argv: ['gzip', '{file}'], each: { type: 'files', globs: ['*.txt'] } });
    expect(planned.items.map((item) => item.file?.path)).toEqual(['a.txt', 'b.txt']);
    expect(planned.taskCount).toBe(2);
    expect(planned.inputBytes).toBe(10);
  });

  it('takes a name that exists literally before it takes it as a pattern', async () => {
    const planned = await plan({ each: { type: 'files', globs: ['photo[1].jpg'] } });
    expect(planned.items.map((item) => item.file?.path)).toEqual(['photo[1].jpg']);
  });

  it('takes whole folders as shared inputs', async () => {
    const planned = await plan({ inputs: ['lib', 'c.md', 'lib/one.js'] });
    expect(planned.shared.map((entry) => entry.path)).toEqual([
      'lib',
      'lib/deep',
      'lib/deep/two.js',
      'lib/one.js',
      'c.md',
    ]);
  });

  it('counts a range with its ends', async () => {
    const planned = await plan({ each: { type: 'range', from: 10, to: 20, step: 5 } });
    expect(planned.items.map((item) => item.index)).toEqual([10, 15, 20]);
  });

  const files: CheckedSubmission['each'] = { type: 'files', globs: ['*.txt', 'lib/one.js'] };
  const lines: CheckedSubmission['each'] = { type: 'lines', lines: ['x', 'y'] };
  /** Returns the commands of the first and the last task. */
  const commands = async (change: Partial<CheckedSubmission>): Promise<readonly string[]> => {
    const { spec, items } = await plan(change);
    return [items.at(0), items.at(-1)].map((item) =>
      spec.argv
        .map((part) =>
          expandPlaceholders(part, { index: 0, ...item, file: item?.file?.path, line: item?.line ?? undefined }),
        )
        .join(' '),
    );
  };

  it('takes {} for the element', async () => {
    expect(await commands({ argv: ['gzip', '{}'], each: files })).toEqual(['gzip a.txt', 'gzip lib/one.js']);
    expect(await commands({ argv: ['echo', '<{}>'], each: lines })).toEqual(['echo <x>', 'echo <y>']);
    expect(await commands({ argv: ['echo', '{}'], each: { type: 'numbers', numbers: [3, 9] } })).toEqual([
      'echo 3',
      'echo 9',
    ]);
    expect((await plan({ argv: ['gzip', '{}'], outputs: ['{}.gz'], each: files })).spec.outputs).toEqual(['{file}.gz']);
  });

  it('leaves {} alone in a command that uses the named placeholder of its element', async () => {
    const finding = { argv: ['find', '{file}', '-exec', 'cat', '{}', '+'], each: files };
    expect((await commands(finding))[0]).toBe('find a.txt -exec cat {} +');
    expect((await commands({ argv: ['cp', '{}', '{stem}'], each: files }))[0]).toBe('cp a.txt a');
    expect(await commands({ argv: ['find', '-exec', 'cat', '{}', '+'] })).toContain('find -exec cat {} +');
  });

  it('expands path placeholders, but not shell variables', async () => {
    expect(
      await commands({ argv: ['x', '{.}', '{noext}.js', '{dir}/{stem}', '${dir} ${file}', 'x{other}'], each: files }),
    ).toEqual(['x a a.js ./a ${dir} ${file} x{other}', 'x lib/one lib/one.js lib/one ${dir} ${file} x{other}']);
  });

  it('gives a command without placeholders its file or line as the last argument', async () => {
    expect(await commands({ argv: ['gzip', '-k'], outputs: ['{file}.gz'], each: files })).toContain('gzip -k a.txt');
    expect(await commands({ argv: ['echo'], each: lines })).toEqual(['echo x', 'echo y']);
    expect(await commands({ argv: ['./x'], env: { LINE: '{line}' }, each: lines })).toEqual(['./x', './x']);
    expect(await commands({ argv: ['./x'], each: { type: 'range', from: 1, to: 2, step: 1 } })).toEqual(['./x', './x']);
  });

  it('makes one task per row, whose cells are arguments whatever they hold', async () => {
    const text = 'Title\n\nname;full city\nAnna;$(rm) {name}\n;\nBob;"a;b"\n';
    const each = { type: 'rows', text } as const;
    const argv = ['echo', '{name}', '{full city}', '{2}', '${name}', '{nmae}'];
    const planned = await plan({ argv, each, asWritten: true });
    expect(planned.items.map(({ named }) => named)).toEqual([
      { name: 'Anna', 'full city': '$(rm) {name}', 2: '$(rm) {name}' },
      { name: 'Bob', 'full city': 'a;b', 2: 'a;b' },
    ]);
    expect((await commands({ argv, each, asWritten: true }))[0]).toBe(
      'echo Anna $(rm) {name} $(rm) {name} ${name} {nmae}',
    );
    expect(english(planned.remarks).join()).toContain('{nmae} is not a placeholder of this job');
    expect(await refusal({ argv: ['echo'], each })).toContain('bad-input: The command uses no column');
  });

  it('warns about spaces around a line', async () => {
    const { remarks } = await plan({ each: { type: 'lines', lines: ['two words', 'host '] } });
    expect(english(remarks)).toEqual(['Line 2 has spaces before or after a value: its task gets them, too.']);
  });

  it('warns about empty lines', async () => {
    const each: CheckedSubmission['each'] = { type: 'lines', lines: ['a', '', 'b'] };
    expect(english((await plan({ each })).remarks)).toEqual(['Line 2 is empty but still gets a task.']);
  });

  it('may ask for one of several machines', async () => {
    expect((await plan({ on: ['here'] })).spec).toMatchObject({ on: 'n1' });
    expect((await plan({ on: ['there', 'here', 'here'] })).spec).toMatchObject({ on: null, among: ['n1', 'n2'] });
    expect(await refusal({ on: ['here', 'nowhere'] })).toMatch(/^not-found: .*nowhere/);
  });

  it('is refused, naming what is wrong', async () => {
    expect(await refusal({ each: { type: 'files', globs: ['*.png'] } })).toContain('not-found: Nothing matches *.png');
    expect(await refusal({ inputs: ['../other'] })).toContain('not-found: Nothing matches ../other');
    await mkdir(join(folder, 'sub'));
    const cwd = join(folder, 'sub');
    expect((await plan({ cwd, inputs: ['.'] })).shared).toEqual([]);
    expect(await refusal({ each: { type: 'files', globs: ['su*'] } })).toContain('only folders');
    await writeFile(join(cwd, '.hidden'), '');
    expect(await refusal({ cwd, each: { type: 'files', globs: ['*'] } })).toContain('hidden files such as .hidden');
    expect(await refusal({ outputs: ['o'], outputFolder: 'a.txt/results' })).toMatch(
      /^bad-input: .*a\.txt is not a folder/,
    );
    expect(
      await refusal({
        cwd: join(folder, 'sub'),
        inputs: ['../a.txt'],
        each: { type: 'files', globs: ['../lib/../c.md', '../lib/*.js'] },
      }),
    ).toBeNull();
    await writeFile(join(folder, 'lib', 'a.txt'), 'another');
    expect(
      await refusal({
        cwd: join(folder, 'sub'),
        inputs: ['../a.txt'],
        each: { type: 'files', globs: ['../lib/a.txt'] },
      }),
    ).toMatch(/^bad-input: .* would have the same path a.txt in the task folder/);
    expect(await refusal({ argv: ['{line}'], each: { type: 'range', from: 1, to: 2, step: 1 } })).toContain(
      'bad-input: {line} has no value here',
    );
    expect(await refusal({ outputs: ['../x'] })).toContain('bad-input: The output ../x');
    expect(await refusal({ outputs: ['/etc/passwd'] })).toContain('bad-input: The output /etc/passwd');
    expect(await refusal({ cwd: 'relative' })).toContain('bad-input: The folder relative');
    expect(await refusal({ on: 'nowhere' })).toMatch(/^not-found: .*nowhere/);
    expect(await refusal({ each: { type: 'range', from: 2, to: 1, step: 1 } })).toContain(
      'bad-input: The range 2 to 1',
    );
    const numbersTo = (to: number) => ({ type: 'range', from: 1, to, step: 1 }) as const;
    expect(await refusal({ each: numbersTo(1_000_001) })).toContain('limit-reached: The job has 1000001 tasks');
    expect(await refusal({ each: numbersTo(1_000_000) })).toBeNull();
    expect(await refusal({ each: numbersTo(100_001), outputs: ['*.png'] })).toBeNull();
    expect(await refusal({ each: numbersTo(100_001), resultsTo: 'done' })).toContain(
      'limit-reached: The job has 100001 tasks: the limit is 100000. Larger jobs must be assigned by the coordinator',
    );
    expect(await refusal({ env: { BIG: 'x'.repeat(70_000) } })).toContain('limit-reached');
    expect(await refusal({ lock: 'a\u0000b' })).toContain('bad-input: A lock name');
  });

  it('stores its files and its manifest by hash', async () => {
    const store = unwrapResult(await openContentStore(join(folder, '.store')));
    const planned = await plan({ inputs: ['c.md'], each: { type: 'files', globs: ['*.txt'] }, on: 'here' });
    const staging = { hold: store.hold(), submitter: nodeId('me') };
    const place = { store, manifests: new ManifestStore(store), clock: systemClock };
    const { hash } = await storePlan(planned, place, staging);
    const manifest = await readManifest(store, hash);
    expect(await place.manifests.read(hash)).toEqual(manifest);
    expect(manifest.items.map((item) => [item.index, item.file, item.inputs.length])).toEqual([
      [0, 'a.txt', 1],
      [1, 'b.txt', 1],
    ]);
    const [first] = filesOf(manifest.items[0]?.inputs ?? []);
    expect(first === undefined ? null : await store.has(first.hash)).toBe(true);
    expect((await storePlan(planned, place, staging)).hash).not.toBe(hash);
  });

  it('stores the cells of rows in its manifest', async () => {
    const store = unwrapResult(await openContentStore(join(folder, '.store')));
    const planned = await plan({ argv: ['echo', '{b}'], each: { type: 'rows', text: 'a,b\n1,x\n2,y\n' } });
    const { hash } = await storePlan(
      planned,
      { store, manifests: new ManifestStore(store), clock: systemClock },
      {
        hold: store.hold(),
        submitter: nodeId('me'),
      },
    );
    expect((await readManifest(store, hash)).items.map(({ named }) => named)).toEqual([{ b: 'x' }, { b: 'y' }]);
  });

  it('gives tasks their own folders only when their outputs would collide', () => {
    const items = [
      { index: 0, file: 'a/x.txt' },
      { index: 1, file: 'b/x.txt' },
    ];
    expect(outputsCollide(['{file}.gz'], items)).toBe(false);
    expect(outputsCollide(['{name}.gz'], items)).toBe(true);
    expect(outputsCollide(['out.txt'], items)).toBe(true);
    expect(outputsCollide(['out.txt'], items.slice(0, 1))).toBe(false);
  });

  it('suggests patterns that let all results share one folder', () => {
    const files = ['a.txt', 'b.txt'].map((file, index) => ({ index, file }));
    const numbers = [1, 2].map((index) => ({ index }));
    expect(perTaskOutputPatterns(['*.gz', '{stem}.log'], files)).toEqual(['*{stem}*.gz', '{stem}.log']);
    expect(perTaskOutputPatterns(['out/frame*.png'], numbers)).toEqual(['out/frame*{index}*.png']);
    expect(perTaskOutputPatterns(['out.png'], numbers)).toBeNull();
    expect(perTaskOutputPatterns(['out/**'], numbers)).toBeNull();
    expect(perTaskOutputPatterns(['*.png'], [{ index: 0, line: 'https://a.org/' }])).toBeNull();
  });

  it('lets the tasks of a long job share a folder only if their results cannot have the same name', () => {
    const collide = (pattern: string, ...lines: string[]) => longOutputsCollide([pattern], packLines(lines)!);
    expect([collide('{line}.png', 'a', 'b'), collide('{index}.png', 'a', 'a')]).toEqual([false, false]);
    expect([collide('{line}.png', 'a', 'a'), collide('out.png', 'a', 'b')]).toEqual([true, true]);
  });

  it('names the folders of tasks by what distinguishes them', () => {
    const files = (...names: string[]) => taskFolderNames(names.map((file, index) => ({ index, file })));
    expect(files('x/a.txt', 'x/b.txt')).toEqual(['a', 'b']);
    expect(files('x/a.txt', 'x/a.md')).toEqual(['a-txt', 'a-md']);
    expect(files('x/a.txt', 'y/a.txt')).toEqual(['x-a', 'y-a']);
    expect(files('x/a.txt', 'x/a.md', 'y/a.md')).toEqual(['x-a-txt', 'x-a-md', 'y-a-md']);
    expect(files('a.txt', 'A.txt')).toEqual(['a.txt 0', 'A.txt 1']);
    expect(taskFolderNames([10, 15].map((index) => ({ index })))).toEqual(['10', '15']);
    const lines = ['https://a.org/?q=1', '..', 'con'].map((line, index) => ({ index, line }));
    expect(taskFolderNames(lines)).toEqual(['https-a.org-q=1', '-', '-con']);
    expect(taskFolderNames(['same', 'same'].map((line, index) => ({ index, line })))).toEqual(['same 0', 'same 1']);
  });
});
