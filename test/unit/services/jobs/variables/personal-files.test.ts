/** What a job takes from the user's profile and personal folders. */
import { mkdir, mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { submissionSchema } from '../../../../../shared/contract/submission.ts';
import { mentionsOf } from '../../../../../src-main/services/jobs/named-variables.ts';
import { inheritedVariables } from '../../../../../src-main/services/jobs/variables/inherited-variables.ts';
import {
  describeOwnPrograms,
  findOwnPrograms,
  findReplacedProgram,
  mentionedOwnPrograms,
} from '../../../../../src-main/services/jobs/variables/own-programs.ts';

/** Makes a new folder the home. */
async function homeWith(files: Record<string, string>): Promise<string> {
  const home = await realpath(await mkdtemp(join(tmpdir(), 'personal-')));
  for (const name of ['HOME', 'USERPROFILE']) vi.stubEnv(name, home);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(home, { recursive: true });
  });
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(home, name)), { recursive: true });
    await writeFile(join(home, name), text);
  }
  return home;
}

describe('of the variables of a profile', () => {
  const profile: Record<string, string> = { RATE: '19', WIFI: 'hunter2', API_TOKEN: 'abcdefgh', JAVA_HOME: '/jdk' };
  const login = { read: async () => (name: string) => profile[name] };
  const unanswered = async () => () => undefined;
  const unrelated = { '.profile': 'export WIFI', 'backup.sh': '$WIFI', 'work/node_modules/a/a.js': 'WIFI' };
  const mentions = async (files: Record<string, string>, folder: string, command: string) => {
    const cwd = join(await homeWith({ ...unrelated, ...files }), folder);
    return mentionsOf(submissionSchema.parse({ argv: command.split(' '), cwd }), undefined);
  };

  it.each([
    ['a sourced script', 'work', 'sh a.sh', { 'work/a.sh': '. ./b.sh', 'work/b.sh': '$RATE $JAVA_HOME' }],
    ['a module', 'work', 'python a.py', { 'work/a.py': 'import lib', 'work/lib/deep/b.py': 'environ["RATE"]' }],
    ['a Makefile', 'work', 'make', { 'work/Makefile': '$(RATE) $(WIFI_NAME)' }],
    ['the repository', 'work/a', 'npm test', { 'work/.git/HEAD': '', 'work/a/b': '', 'work/package.json': '$RATE' }],
    ['a module in the home', '.', 'python a.py', { 'a.py': 'import rates', 'rates.py': 'RATE' }],
    ['a script’s neighbour', 'work', 'sh ../lib/a.sh', { 'lib/a.sh': '. b.sh', 'lib/b.sh': 'RATE', 'lib/c': 'WIFI' }],
  ])('only that travels which %s names', async (_what, folder, command, files) => {
    const found = await mentions(files, folder, command);
    const { env, optionalEnv, ofLogin } = await inheritedVariables(profile, found, {}, login, unanswered);
    expect({ ...env, ...optionalEnv, ...ofLogin }).toEqual({ RATE: '19' });
  });

  it('a secret that only a module names stays, and is reported', async () => {
    const found = await mentions({ 'work/lib.py': 'API_TOKEN' }, 'work', 'make');
    const { optionalEnv, namedSecrets, secretsInFiles } = await inheritedVariables(
      profile,
      found,
      {},
      login,
      unanswered,
    );
    expect([optionalEnv, namedSecrets, secretsInFiles]).toEqual([{}, {}, ['API_TOKEN']]);
  });

  it.each([true, false])(
    'a secret that a module in a search path names is reported if that travels: %s',
    async (travels) => {
      const found = await mentions(
        { 'work/a.py': 'import api', 'lib/deep/api.py': 'API_TOKEN' },
        'work',
        'python a.py',
      );
      const caller = { ...profile, PYTHONPATH: ['missing', join('..', 'lib')].join(delimiter) };
      const whole = { read: async () => (name: string) => Object.entries(caller).find(([key]) => key === name)?.[1] };
      const consent = async () => (name: string) => (name === 'PYTHONPATH' ? travels : undefined);
      const { secretsInFiles } = await inheritedVariables(caller, found, {}, whole, consent);
      expect(secretsInFiles).toEqual(travels ? ['API_TOKEN'] : []);
    },
  );

  it('those with an answer need no search', async () => {
    const found = { words: new Set(['WIFI']), inFiles: () => expect.unreachable() };
    const inherited = await inheritedVariables(profile, found, {}, login, async () => (name) => name === 'RATE');
    expect(inherited).toMatchObject({ ofLogin: {}, kept: ['WIFI'], unanswered: [] });
    expect([inherited.optionalEnv, inherited.ofLogin]).toEqual([{ RATE: '19' }, {}]);
    expect(inherited.loginNames).toEqual(['API_TOKEN', 'JAVA_HOME', 'RATE', 'WIFI']);
  });

  it('none travels with a program that runs no file of the folder', async () => {
    const found = await mentions({ 'work/lib.py': 'RATE' }, 'work', 'gzip lib.py');
    expect((await inheritedVariables(profile, found, {}, login, unanswered)).ofLogin).toEqual({});
  });
});

it('a personal program counts as the command’s if a script or a Makefile names it', async () => {
  const programs = { 'bin/fmt-money': '1', '.local/bin/tax': '2', 'bin/unused': '3' };
  const home = await homeWith({ ...programs, 'work/a.sh': 'fmt-money; make', 'work/Makefile': 'tax un-unused' });
  const found = await mentionsOf(submissionSchema.parse({ argv: ['sh', 'a.sh'], cwd: join(home, 'work') }), undefined);
  const PATH = ['bin', '.local/bin'].map((folder) => join(home, folder)).join(delimiter);
  expect(await mentionedOwnPrograms(found, { PATH })).toEqual(['fmt-money', 'tax']);
});

it.each([
  ['bin', '#!/bin/sh\n1', 'bin', '#!/bin/sh\n2', true],
  ['.local/bin', '#!/bin/sh\n1', '.opt', '\0', true],
  ['bin', '\0one', 'bin', '\0other', true],
  ['bin', '#!/bin/sh\n1', 'scripts', '#!/bin/sh\n1', false],
  ['bin', '\0one', '.opt', '\0other', false],
  ['jdk/bin', '\0one', 'jdk/bin', '\0other', false],
  ['venv/bin', '#!/a/python', 'venv/bin', '#!/b/python', false],
  ['.local/bin', "#!/a/python\nsys.argv[0] = sys.argv[0].removesuffix('.exe')", '.local/bin', '#!/b/python', false],
])(
  'for ~/%s/tool with %j, a worker’s ~/%s/tool with %j is refused: %s',
  async (mine, text, theirs, other, expected) => {
    const cwd = await homeWith({ [`${mine}/tool`]: text, 'venv/pyvenv.cfg': '' });
    const submission = submissionSchema.parse({ argv: ['tool'], cwd });
    const programs = await describeOwnPrograms(await findOwnPrograms(['tool'], submission, { PATH: join(cwd, mine) }));
    const worker = await homeWith({ [`${theirs}/tool`]: other });
    const PATH = [join(worker, 'missing'), join(worker, theirs)].join(delimiter);
    expect((await findReplacedProgram(programs ?? [], { PATH }, false)) !== undefined).toBe(expected);
  },
);

it.each([
  [{ on: 'all' }, undefined],
  [{ on: 'ALL' }, undefined],
  [{ on: 'all', each: { type: 'lines', lines: ['a'] } }, { tool: 'bin/tool' }],
])('a job with %j uses these programs of the submitter: %j', async (options, expected) => {
  const cwd = await homeWith({ 'bin/tool': '#!/bin/sh' });
  const submission = submissionSchema.parse({ argv: ['tool'], cwd, ...options });
  expect(await findOwnPrograms(['tool'], submission, { PATH: join(cwd, 'bin') })).toEqual(expected);
});
