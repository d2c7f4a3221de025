/** What reaches a worker's disk, in a swarm in which only some machines have a view. */
import { mkdirSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { household } from '../large-work/household.ts';
import { hasFuse } from './has-fuse.ts';

vi.setConfig({ testTimeout: 120_000 });

describe.skipIf(!hasFuse() || findSystemTool('bwrap') === null)('a worker', () => {
  const build = (name: string, home: string) => {
    const HOME = `${home}-owner`;
    mkdirSync(HOME, { recursive: true });
    const environment = name === 'ada' ? {} : { HOME, SKEIN_VIEW: name === 'bob' ? 'on' : 'off' };
    return new NodeProcess({ name, home, flags: ['--slots', '2'], environment });
  };
  const { folder, machine } = household(['ada', 'bob', 'cy'], { keepsSandbox: true, build });
  /** Prints the words that are anywhere in the machine's home. */
  const foundOn = (name: string, pattern: string): string =>
    `{ grep -rahoE --exclude-dir='*view*' '${pattern}' ${machine(name).home} || true; } | sort -u | xargs`;

  it('gets nothing of a file that has left the project since an earlier job', async () => {
    const { sh } = await folder({ a: 'word-kept\n', b: 'word-ignored\n', c: 'word-deleted\n', d: 'word-edited\n' });
    await sh('sleep 0.2; skein here --on ada -- true; echo b > .skeinignore; rm c; echo new > d');
    await sh('skein here --on cy -- true');
    expect(await sh(foundOn('cy', 'word-[a-z]+'))).toBe('word-kept');
  });

  describe.each([true, false])('with a view, whose sandbox is on: %s', (on) => {
    const project = {
      'install.sh': 'cat lib/part.txt > lib/made.txt; echo lib/* >> lib/made.txt\n',
      'task.sh': 'cat lib/made.txt; echo result > lib/out.txt\n',
      'lib/part.txt': 'part\n',
      'lib/skipped.txt': '',
      '.skeinignore': 'skipped.txt\n',
      'letters/one.txt': 'letter-private\n',
    };
    // Only cy lacks a view. The job may run there, and prefers bob.
    const run = (options: string): string => `skein run --not-on ada --prefer bob ${options} -- sh task.sh`;
    const answered = async () => {
      await machine('bob').api.sandbox.set({ on, network: false });
      const { sh } = await folder(project);
      await sh('skein answers --send .');
      return sh;
    };

    it('gets only what the set-up and the task open of a folder that was answered to travel', async () => {
      const sh = await answered();
      expect(await sh(run(`--setup 'sh install.sh'`))).toBe('part\nlib/made.txt lib/part.txt');
      expect(await sh('skein show last')).toContain('bob');
      expect(await sh('cat lib/out.txt; ls lib | xargs')).toBe('result\nout.txt part.txt skipped.txt');
      expect(await sh(foundOn('bob', 'letter-[a-z]+'))).toBe('');
    });

    it('fails if the set-up changes a file that it has to fetch, and says how to send it', async () => {
      const sh = await answered();
      await sh(`sed -i '1i echo more >> lib/part.txt' install.sh`);
      expect(await sh(`! ${run(`--setup 'sh install.sh'`)} 2>&1`)).toMatch(/set-up changed.*--input lib\/part\.txt/s);
      expect(await sh(run(`--setup 'sh install.sh' --input lib/part.txt`))).toMatch(/^part\nmore\n/);
    });
  });
});
