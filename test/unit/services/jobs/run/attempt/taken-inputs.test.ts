import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { StagedFile } from '../../../../../../shared/domain/task.ts';
import { Inotify } from '../../../../../../src-main/os/inotify.ts';
import type { SelectedFile } from '../../../../../../src-main/services/files/inputs/folder-walk.ts';
import { TakenInputs } from '../../../../../../src-main/services/jobs/run/attempt/taken-inputs.ts';

const inputs = { 'a.pdf': 'invoice', 'scans/b.pdf': 'delivery note', lock: '', '.git/refs/old': 'hash' };

/** Runs a script among the inputs, and returns those of them that it may have put elsewhere. */
async function takenBy(script: string): Promise<string[]> {
  const top = await mkdtemp(join(tmpdir(), 'skein-taken-'));
  onTestFinished(() => rm(top, { recursive: true, force: true }));
  const cwd = join(top, 'work');
  for (const [path, text] of Object.entries(inputs)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  const fileAt = (path: string) => ({ type: 'file', path, bytes: statSync(join(cwd, path)).size });
  const shared = Object.keys(inputs).map(fileAt) as StagedFile[];

  using taken = new TakenInputs(cwd, { argv: ['sh', '-c', script], shared, own: [], taskCount: 1 });
  execFileSync('sh', ['-ec', script], { cwd });
  taken[Symbol.dispose]();

  const deleted = Object.keys(inputs).filter((path) => !existsSync(join(cwd, path)));
  const isNew = (path: string) => !(path in inputs) && statSync(join(cwd, path)).isFile();
  const created = globSync('**', { cwd }).filter(isNew).map(fileAt) as SelectedFile[];
  return taken.among({ deleted, created, edited: [] }).map(({ path }) => path);
}

describe.runIf(process.platform === 'linux')('the inputs that a task may have put elsewhere', () => {
  it.each<[string, string[]]>([
    ['mv a.pdf ..', ['a.pdf']],
    ['cp a.pdf ..; rm a.pdf scans/b.pdf', ['a.pdf']],
    ['tar cf ../all.tar scans; rm -r scans', ['scans/b.pdf']],
    ['mv scans ..', ['scans/b.pdf']],
    ['mv a.pdf scans/new; mv scans/new ..', ['a.pdf']],
    ['mv a.pdf new; cp new ..; rm new', ['a.pdf']],
    ['mv a.pdf ..; echo moved > archive.log', ['a.pdf']],
    ['cp a.pdf ..; rm a.pdf; touch done', ['a.pdf']],
  ])('are found after %s', async (script, paths) => expect(await takenBy(script)).toEqual(paths));

  it.each([
    'rm a.pdf; rm -r scans',
    'ls -lR; find . -name "*.pdf" -size +0 -delete',
    'cat a.pdf; rm scans/b.pdf',
    'gzip a.pdf',
    'cat a.pdf scans/b.pdf > all; rm -r a.pdf scans',
    'mv a.pdf c.pdf; echo more >> c.pdf',
    'mkdir done; mv a.pdf done/1.pdf',
    'mkdir done; mv a.pdf done; gzip done/a.pdf',
    'cat lock .git/refs/old; rm lock .git/refs/old',
  ])('are none after %s', async (script) => expect(await takenBy(script)).toEqual([]));

  it('are all that it has deleted for nothing, where reading cannot be observed, unless the command only deletes', async () => {
    const add = vi.spyOn(Inotify.prototype, 'add').mockReturnValue(-1);
    onTestFinished(() => add.mockRestore());
    expect(await takenBy('ls; rm a.pdf')).toEqual(['a.pdf']);
    expect(await takenBy('rm *.pdf')).toEqual([]);
    expect(await takenBy('gzip a.pdf')).toEqual([]);
  });
});
