import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { IgnorePattern } from '../../../../../shared/domain/task.ts';
import { TreeIndex } from '../../../../../src-main/services/files/workspaces/tree-index.ts';
import { temporaryStore } from '../../temporary-store.ts';

async function project(files: Record<string, string>) {
  const { root, store, select } = await temporaryStore();
  const write = (path: string, content = '') => select(`p/${path}`, content);
  for (const [path, content] of Object.entries(files)) await write(path, content);
  const index = new TreeIndex(join(root, 'p'), store.statReader);
  const scan = (staying?: readonly IgnorePattern[]) => index.scan({ ignore: { exclude: [], git: ['*.swp'], staying } });
  return { scan, write };
}

const files = {
  '.gitignore': 'build/\n*.o\n',
  'a.o': '',
  'a.swp': '',
  'build/b.o': '',
  'src/.gitignore': '/gen\n',
  'src/c.o': '',
  'src/gen/d': '',
};

it('names the line that ignores a path, with the folder of its file', async () => {
  const { verdicts } = await (await project(files)).scan();
  expect(Object.fromEntries([...verdicts].map(([path, { pattern }]) => [path, pattern]))).toEqual({
    'a.o': { folder: '.', line: '*.o' },
    'a.swp': { folder: '.', line: '*.swp' },
    build: { folder: '.', line: 'build/' },
    'src/c.o': { folder: '.', line: '*.o' },
    'src/gen': { folder: 'src', line: '/gen' },
  });
});

it("leaves out only the patterns that stay, and lets a folder's pattern decide about its contents", async () => {
  const { ignored, verdicts } = await (await project(files)).scan([{ folder: '.', line: '*.o' }]);
  expect([...ignored.keys()]).toEqual(['a.o', 'src/c.o']);
  expect(verdicts.get('build/b.o')).toEqual({ excludedBy: null, pattern: { folder: '.', line: 'build/' } });
});

it("leaves out dependencies, caches and the system's files, also in a folder that travels", async () => {
  const staying = ['.DS_Store', '.ruff/CACHEDIR.TAG', 'build/node_modules/a', 'env/pyvenv.cfg', 'src/__pycache__/a'];
  const paths = [...staying, 'target/CACHEDIR.TAG', 'venv/notes.txt'];
  const { scan, write } = await project({ '.gitignore': 'build', ...Object.fromEntries(paths.map((p) => [p, ''])) });
  const { ignored } = await scan([]);
  expect([...ignored.keys()]).toEqual(['.DS_Store', '.ruff', 'env', 'build/node_modules', 'src/__pycache__']);

  await write('venv/conda-meta/history');
  expect((await scan([])).verdicts.get('venv')).toEqual({ excludedBy: 'dependencies' });
});
