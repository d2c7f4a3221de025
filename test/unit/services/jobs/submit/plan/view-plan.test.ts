import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Answer } from '../../../../../../shared/contract/questions.ts';
import type { Submission } from '../../../../../../shared/contract/submission.ts';
import { runTool } from '../../../../../../src-main/adapters/process/local-tool.ts';
import { supportedLevel } from '../../../../../../src-main/core/levels/feature-levels.ts';
import { NameHashes } from '../../../../../../src-main/services/files/view/name-hashes.ts';
import { toViewPath } from '../../../../../../src-main/services/files/view/view-paths.ts';
import { viewDetailsOf } from '../../../../../../src-main/services/jobs/submit/store/view-details.ts';
import { testFileStats } from '../../../fakes.ts';
import { planOnDisk } from '../plan-on-disk.ts';

let home: string;

beforeAll(async () => {
  home = await realpath(await mkdtemp(join(tmpdir(), 'skein-view-plan-')));
  vi.stubEnv('HOME', home);
  vi.stubEnv('USERPROFILE', home);
  const files = [
    'work/a.txt',
    'work/b.txt',
    'work/fit.py',
    'work/.env',
    'work/data/one.csv',
    'other/c.csv',
    'other/prod.env',
    'Exports/old.txt',
    '.config/tool/settings',
    '.local/bin/tool',
    '.fonts/a.ttf',
    'project/main.c',
    'project/.env',
    'project/data/big.bin',
    'project/logs/old.log',
  ];
  for (const path of files) {
    await mkdir(dirname(join(home, path)), { recursive: true });
    await writeFile(join(home, path), path);
  }
  await writeFile(join(home, 'project/.gitignore'), 'data/\nlogs/\n');
});

afterAll(async () => {
  vi.unstubAllEnvs();
  await rm(home, { recursive: true, force: true });
});

interface Swarm {
  readonly withView?: readonly string[];
  readonly answers?: readonly Answer[];
}

/** Plans in `~/work`, for the machines `n1` and `n2`. */
function plan(argv: readonly string[], options: Partial<Submission> = {}, swarm: Swarm = {}) {
  const { withView = ['n1', 'n2'], answers = [] } = swarm;
  const attributesOf = (node: string) => ({ os: 'linux', arch: 'x64', hasView: withView.includes(node) });
  return planOnDisk({ argv: [...argv], cwd: join(home, 'work'), ...options }, testFileStats, supportedLevel, {
    self: 'n1',
    membership: {
      members: () => [
        { id: 'n1', name: 'here' },
        { id: 'n2', name: 'there' },
      ],
      member: (id: string) => ({ id, name: id === 'n1' ? 'here' : 'there' }),
      formerMembers: () => [],
      onceNamed: () => [],
    },
    jobs: { view: { workers: () => [] } },
    answers: { of: async () => answers },
    projectLogs: { deliveredIn: async () => new Set() },
    replica: { state: () => ({ levels: { level: supportedLevel }, inventory: { attributesOf } }) },
  });
}

describe('which jobs use a view', () => {
  it.each<[string, Partial<Submission>]>([
    ['--only-named', { onlyNamed: true }],
    ['--real-home', { realHome: true }],
    ['a service', { keepRunning: true }],
    ['a job for a machine without one', { on: 'there' }],
  ])('not %s', async (_name, options) => {
    expect((await plan(['tool', 'a.txt'], options, { withView: ['n1'] })).view).toBeUndefined();
  });

  it('not a program that reads only what it names, unless that lies outside the folder', async () => {
    expect((await plan(['sort', 'a.txt'])).view).toBeUndefined();
    expect((await plan(['sort', 'a.txt', '-o', '../sorted.txt'])).view).toBeDefined();
  });
});

describe.skipIf(process.platform === 'win32')('the details for a worker', () => {
  it('name the folders, and tell which names are missing around them', async () => {
    const { view } = await plan(['tool', 'a.txt', join(home, 'work/b.txt')]);
    const details = await viewDetailsOf({ runTool, nodeHome: join(home, '.skein') }, view!);
    const inHome = (path: string): string => toViewPath(join(home, path));
    expect(details).toMatchObject({ folder: inHome('work'), home: inHome(''), fonts: [inHome('.fonts')] });
    expect(details.typed.map(({ spelling }) => relative(home, spelling))).toEqual(['work', '']);
    const hashes = new NameHashes(details.names!);
    const lacking = ['work/b.txt', 'work/a.srt', 'Exports', '.editorconfig'].filter((path) =>
      hashes.lacks(inHome(path)),
    );
    expect(lacking).toEqual(['work/a.srt', '.editorconfig']);
  });

  it('leave a program that a typed link leads to to the worker', async () => {
    await symlink('/bin/sh', join(home, 'other/shell'));
    const { view } = await plan(['tool', 'a.txt']);
    const scope = { ...view!.scope, typed: [join(home, 'other/shell')] };
    const { reached } = await viewDetailsOf({ runTool, nodeHome: join(home, '.skein') }, { scope, spellings: [] });
    expect(reached.filter((path) => !path.startsWith(toViewPath(home)))).toEqual([]);
  });
});
