import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { nameFromBytes } from '../../../../../../shared/domain/file-name-encoding.ts';
import { unwrapResult } from '../../../../../../shared/domain/failure.ts';
import type { StagedEntry } from '../../../../../../shared/domain/task.ts';
import { expandPattern } from '../../../../../../src-main/services/common/placeholders.ts';
import { partitionRequestedOutputs } from '../../../../../../src-main/services/files/results/transport/requested-outputs.ts';
import { selectFiles } from '../../../../../../src-main/services/files/inputs/file-selection.ts';
import { testFileStats } from '../../../fakes.ts';
import { toFsPath } from '../../../../../../src-main/os/fs-path.ts';

const file = process.platform === 'linux' ? `d/a[1](2)${nameFromBytes(Uint8Array.of(0xe9))}.txt` : 'd/a[1](2).txt';
const item = { index: 3, file, inputs: [] };
const link = (path: string): StagedEntry => ({ type: 'link', path, target: 'x' });

let work: string;
beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'skein-asked-'));
  for (const path of [file, `${file}.gz`, 'out/.hidden/x', 'out/b/c.log', 'Top.LOG', '.rc', '3.csv']) {
    await mkdir(toFsPath(dirname(join(work, path))), { recursive: true });
    await writeFile(toFsPath(join(work, path)), path);
  }
});
afterAll(() => rm(work, { recursive: true }));

it.each([
  '*',
  '**',
  '.',
  './out/',
  'out/**',
  'out/*',
  '**/*.log',
  '{file}.gz',
  'd/{stem}*',
  '{index}.csv',
  'out//b',
  '{T,t}op.*',
  '.rc',
])('accepts every file that a worker selects with %s', async (pattern) => {
  const options = { statReader: testFileStats, cwd: work, includesFolderContents: true, filesMax: 100 };
  const { entries } = unwrapResult(await selectFiles([expandPattern(pattern, item)], options));
  const links = entries.map(({ path }) => link(path));
  expect(links.length).toBeGreaterThan(0);
  expect(partitionRequestedOutputs(links, [pattern], item)).toEqual({ requested: links, unrequested: [] });
});

it.each([
  [['{index}.csv'], ['3.csv'], ['.bashrc', '4.csv']],
  [['out'], ['out/x'], ['outer/x', 'in/out/x']],
  [
    ['*.txt', 'b*'],
    ['a.txt', 'b/c'],
    ['a.txt.exe', '.b'],
  ],
])('rejects files that %j does not match', (patterns, wanted, others) => {
  const { requested, unrequested } = partitionRequestedOutputs([...others, ...wanted].map(link), patterns, item);
  expect(requested.map(({ path }) => path)).toEqual(wanted);
  expect(unrequested.map(({ path }) => path)).toEqual(others);
});
