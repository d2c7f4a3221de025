import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Answer } from '../../../../../../shared/contract/questions.ts';
import type { Submission } from '../../../../../../shared/contract/submission.ts';
import { toFailure } from '../../../../../../shared/domain/failure.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { runTool } from '../../../../../../src-main/adapters/process/local-tool.ts';
import { supportedLevel } from '../../../../../../src-main/core/levels/feature-levels.ts';
import { NameHashes } from '../../../../../../src-main/services/files/view/name-hashes.ts';
import { SentProject } from '../../../../../../src-main/services/files/view/sent-project.ts';
import { toViewPath } from '../../../../../../src-main/services/files/view/view-paths.ts';
import { filesOfPlan } from '../../../../../../src-main/services/jobs/submit/plan/planned-files.ts';
import type { SubmissionPlan } from '../../../../../../src-main/services/jobs/submit/plan/submission-plan.ts';
import type { OpenQuestionError } from '../../../../../../src-main/services/jobs/submit/questions/answers.ts';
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
    'work/id_rsa',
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
    ...node(),
    answers: { of: async () => answers, pathsOf: async () => [] },
    projectLogs: { deliveredIn: async () => new Set() },
    replica: { state: () => ({ levels: { level: supportedLevel }, inventory: { attributesOf } }) },
  });
}

const sentBy = (planned: SubmissionPlan): string[] => filesOfPlan(planned).map(({ path }) => path);
const node = () => ({ runTool, nodeHome: join(home, '.skein'), answers: { pathsOf: async () => [] } });
const sh = (script: string): string[] => ['sh', '-c', script];

describe('which jobs use a view', () => {
  it.each<[string, Partial<Submission>]>([
    ['--only-named', { onlyNamed: true }],
    ['--real-home', { realHome: true }],
    ['a service', { keepRunning: true }],
    ['a job for a machine without one', { on: 'there' }],
  ])('not %s', async (_name, options) => {
    expect(
      (await plan(['tool', 'a.txt'], { inputs: ['a.txt'], ...options }, { withView: ['n1'] })).view,
    ).toBeUndefined();
  });

  it('not a program that reads only what it names, unless that lies outside the folder', async () => {
    expect((await plan(['sort', 'a.txt'])).view).toBeUndefined();
    expect((await plan(['sort', 'a.txt', '-o', '../sorted.txt'])).view).toBeDefined();
  });
});

describe('where every machine has a view', () => {
  const wholeFolder = { subject: { type: 'folder' }, travels: true } as const;

  it('a script is not asked about, and only the named files go ahead, whatever is remembered', async () => {
    for (const answers of [[], [wholeFolder]]) {
      const planned = await plan(sh('python fit.py a.txt data *.txt ~/Exports/x ../other'), {}, { answers });
      expect(sentBy(planned)).toEqual(['fit.py', 'a.txt']);
      expect(planned).toMatchObject({ spec: { needsView: true }, unseen: undefined });
      expect(english(planned.remarks)).toEqual([expect.stringContaining('that the command names')]);
    }
  });

  it('a program that reads only what it names gets a view instead of a question', async () => {
    const planned = await plan(['cp', '-r', 'data', 'copy'], { canAsk: true }, { answers: [] });
    expect(planned.spec.needsView).toBe(true);
  });

  it('a project goes ahead without its secrets and ignored files, which stay for good only by an answer', async () => {
    const logs = { folder: '.', line: 'logs/' };
    const answers = [{ subject: { type: 'pattern', ...logs }, travels: false } as const];
    const planned = await plan(['tool', 'data', 'logs'], { cwd: join(home, 'project'), project: true }, { answers });
    expect(planned.view?.scope.typed).toEqual([join(home, 'project/data')]);
    expect(sentBy(planned).sort()).toEqual(['.gitignore', 'main.c']);
    expect(planned.workspace?.details.ignore.staying).toEqual([logs]);
  });

  it('a typed secret comes on demand unless the user has said no, and a typed key is asked about', async () => {
    const planned = await plan(['tool', '.env']);
    expect(sentBy(planned)).toEqual([]);
    expect(planned.view?.scope.typed).toEqual([join(home, 'work/.env')]);
    const answers = [{ subject: { type: 'secret', path: '.env' }, travels: false } as const];
    expect((await plan(['tool', '.env'], {}, { answers })).view?.scope.typed).toEqual([]);
    expect(await plan(['tool', 'id_rsa']).catch(toFailure)).toMatchObject({ code: 'needs-answer' });
  });

  it('"only the named files" holds for its program', async () => {
    const answers = [{ subject: { type: 'folder', program: 'tool' }, travels: false } as const];
    expect((await plan(['tool', 'a.txt'], {}, { answers })).view?.scope.isOnlyNamed).toBe(true);
    expect((await plan(['other', 'a.txt'], {}, { answers })).view?.scope.isOnlyNamed).toBe(false);
  });

  it('a stored plan keeps the answer with which it was stored', async () => {
    const whole = await plan(['python', 'fit.py'], { answers: [wholeFolder], exclude: ['.env', 'id_rsa'] });
    expect(sentBy(whole)).toContain('b.txt');
    const named = await plan(['python', 'fit.py'], { answers: [{ ...wholeFolder, travels: false }] });
    expect([named.view, named.spec.needsView]).toEqual([undefined, undefined]);
  });

  it('a typed file elsewhere is copied for a job in the background, and only named for one that is awaited', async () => {
    const argv = ['tool', '../other/c.csv', '../Exports/new.txt'];
    expect(await plan(argv)).toMatchObject({ inputBytes: 'other/c.csv'.length, view: { uncopied: [] } });
    expect(await plan(argv, { isAwaited: true })).toMatchObject({
      inputBytes: 0,
      view: { copies: [], uncopied: [join(home, 'other/c.csv')] },
    });
  });

  it('a task cannot ask if the caller waits without a terminal', async () => {
    const cannotAsk = async (options: Partial<Submission>) => (await plan(['tool'], options)).view?.scope.cannotAsk;
    expect(await cannotAsk({ isAwaited: true })).toBe(true);
    expect(await cannotAsk({ isFollowed: true, canAsk: true })).toBe(false);
    expect(await cannotAsk({})).toBe(false);
  });
});

describe('where only some machines have a view', () => {
  const mixed = { withView: ['n1'] };

  it('the user is asked, and a script uses those machines and names the others', async () => {
    const asked = await plan(['python', 'fit.py'], { canAsk: true }, mixed).catch(toFailure);
    expect(asked).toMatchObject({ code: 'needs-answer' });
    const planned = await plan(['python', 'fit.py'], {}, mixed);
    expect(planned.spec.needsView).toBe(true);
    expect(english(planned.remarks)[0]).toMatch(/left out: there/);
  });

  it('an answer sends the project only to the others, and --project sends it to all', async () => {
    const answers = [{ subject: { type: 'folder' }, travels: true } as const];
    const options = { exclude: ['.env', 'id_rsa'] };
    const argv = ['python', 'fit.py', 'data'];
    for (const planned of [
      await plan(argv, options, { ...mixed, answers }),
      await plan(argv, { ...options, project: true, isProjectAnswered: true }, mixed),
    ]) {
      expect(sentBy(planned)).toContain('b.txt');
      expect(planned.view?.ahead?.toSorted()).toEqual(['data', 'data/one.csv', 'fit.py']);
    }
    const { view } = await plan(argv, { ...options, project: true }, { ...mixed, answers });
    expect([view !== undefined, view?.ahead]).toEqual([true, undefined]);
  });

  it('a path that only a view can serve is neither asked about nor refused', async () => {
    const planned = await plan(['python', 'fit.py', '../other/c.csv'], { canAsk: true }, mixed);
    expect(planned.spec.needsView).toBe(true);
  });

  const stays = (workers?: Answer['workers']): Answer[] => [
    { subject: { type: 'folder', program: 'tool' }, travels: false, ...(workers && { workers }) },
  ];
  const tool = ['tool', 'a.txt'];

  it('the question offers to use only those machines, if one of them may run the job', async () => {
    const questionOf = async (options: Partial<Submission>) =>
      ((await plan(tool, { canAsk: true, ...options }, mixed).catch((error: unknown) => error)) as OpenQuestionError)
        .question;
    expect((await questionOf({})).offersOnDemand).toBe(true);
    expect((await questionOf({ on: 'there' })).offersOnDemand).toBeUndefined();
  });

  it('that answer leaves the others out, also for a stored plan, and does not make the folder wide', async () => {
    const answers = stays('on-demand');
    for (const planned of [
      await plan(tool, { canAsk: true }, { ...mixed, answers }),
      await plan(tool, { answers }, mixed),
    ]) {
      expect(planned).toMatchObject({ spec: { needsView: true }, view: { scope: { isOnlyNamed: false } } });
      expect(english(planned.remarks)[0]).toMatch(/left out: there/);
    }
  });

  it('that answer never sends only the named files to another machine', async () => {
    const answers = stays('on-demand');
    for (const options of [{ on: 'there' }, { on: 'there', answers }])
      expect(await plan(tool, options, { ...mixed, answers }).catch(toFailure)).toMatchObject({ code: 'needs-answer' });
  });

  it('"only the named files" lets the others take part only if the user has preferred it to that answer', async () => {
    const forLackOfViews = await plan(tool, { canAsk: true }, { ...mixed, answers: stays() });
    expect(forLackOfViews.spec.needsView).toBe(true);
    const { spec } = await plan(tool, { canAsk: true }, { ...mixed, answers: stays('all') });
    expect([spec.needsView, spec.prefer]).toEqual([undefined, ['n1']]);
  });

  it('--input does not say that a program reads nothing else', async () => {
    const needsView = async (argv: string[], options: Partial<Submission> = {}) =>
      (await plan(argv, { inputs: ['b.txt'], canAsk: true, ...options }, mixed)).spec.needsView;
    expect(await needsView(tool)).toBe(true);
    expect(await needsView(tool, { onlyNamed: true })).toBeUndefined();
    expect(await needsView(tool, { on: 'there' })).toBeUndefined();
    expect(await needsView(['sort', 'a.txt'])).toBeUndefined();
  });

  it('a path above the project is refused for another machine before any question', async () => {
    const refusal = await plan([...tool, '../other'], { on: 'there', canAsk: true }, mixed).catch(toFailure);
    expect(refusal).toMatchObject({ code: 'bad-input' });
  });

  it.each([
    [sh('for f in *.txt; do tool $f; done'), 'tool', /^tool may read other files in this folder/],
    [['find', '.'], 'find', /^The command names the folder “\.”/],
    [['zip', '-r', 'all.zip', 'data'], 'zip', /^zip may read other files in this folder/],
  ])('the question about %j names its program, and examples that fit', async (argv, program, reason) => {
    const { question } = (await plan(argv, { canAsk: true }, mixed).catch(
      (error: unknown) => error,
    )) as OpenQuestionError;
    expect(question.items[0]?.subject).toEqual({ type: 'folder', program });
    expect(english(question.reason)).toMatch(reason);
  });

  it('any other program is asked about, and uses the views if nobody is there, as a stored plan does', async () => {
    const argv = ['tool', 'a.txt'];
    expect(await plan(argv, { canAsk: true }, mixed).catch(toFailure)).toMatchObject({ code: 'needs-answer' });
    for (const options of [{}, { answers: [] }, { canAsk: true, notOn: 'there' }])
      expect((await plan(argv, options, mixed)).spec.needsView).toBe(true);
  });

  it('a result in the home is refused with a word about --into if the job asks for another machine', async () => {
    const argv = ['sort', 'a.txt', '-o', join(home, 'Exports/a.txt')];
    const refusal = await plan(argv, { on: 'there' }, mixed).catch(toFailure);
    expect(english(refusal)).toMatchObject({ hint: expect.stringContaining('--into') });
  });
});

describe.skipIf(process.platform === 'win32')('the typed paths outside the folder', () => {
  async function typedOutside(argv: readonly string[], options: Partial<Submission> = {}): Promise<string[]> {
    const spelled = argv.map((word) => word.replace(/(?<!\$)HOME/, home));
    const { view } = await plan(spelled, options);
    const outside = (view?.scope.typed ?? []).filter((path) => !path.startsWith(join(home, 'work')));
    return outside.map((path) => path.replace(home, '~'));
  }

  it.each<[string[], string[]]>([
    [
      ['tool', '../other/c.csv', '--out=HOME/Exports/new.txt'],
      ['~/other/c.csv', '~/Exports/new.txt'],
    ],
    [sh('tool > ~/Exports/new.txt; ../other/run.sh'), ['~/Exports/new.txt', '~/other/run.sh']],
    [sh('tool ../other/*'), ['~/other', '~/other/c.csv']],
    [sh('tool ../*.csv ~/*.txt /*'), []],
    [['tool', 'HOME/.config/tool/settings', 'HOME/.cache/new'], ['~/.config/tool/settings']],
    [
      ['tool', 'HOME/R/plot.pdf', 'HOME/.config/tool/new', 'HOME/.venv/bin'],
      ['~/R/plot.pdf', '~/.config/tool/new'],
    ],
    [['HOME/.local/bin/tool', '/etc/hosts', '/dev/null', '/usr/bin/env', '/no-such-folder/a'], []],
    [['tool', '..', '/', '~', '../..', 's/../../'], []],
    [sh('echo ../other ~/Exports | tool'), []],
    [['awk', 'HOME/other/', 'a.txt'], []],
    [['grep', '-r', 'x', 'HOME/other'], ['~/other']],
  ])('of %j are %j', async (argv, expected) => {
    expect(await typedOutside(argv)).toEqual(expected);
  });

  it('include the values of placeholders and variables', async () => {
    const options = {
      each: { type: 'lines', lines: ['c.csv'] },
      env: { OUT: '../Exports' },
    } satisfies Partial<Submission>;
    expect(await typedOutside(['tool', '../other/{}'], options)).toEqual(['~/other/c.csv', '~/Exports']);
  });
});

describe.skipIf(process.platform === 'win32')('the details for a worker', () => {
  it('name the folders, and tell which names are missing around them', async () => {
    const { view } = await plan(['tool', 'a.txt', join(home, 'work/b.txt')]);
    const details = await viewDetailsOf(node(), view!);
    const inHome = (path: string): string => toViewPath(join(home, path));
    expect(details).toMatchObject({ folder: inHome('work'), home: inHome(''), fonts: [inHome('.fonts')] });
    expect(details.typed.map(({ spelling }) => relative(home, spelling))).toEqual(['work', '']);
    const hashes = new NameHashes(details.names!);
    const lacking = ['work/b.txt', 'work/a.srt', 'Exports', '.editorconfig'].filter((path) =>
      hashes.lacks(inHome(path)),
    );
    expect(lacking).toEqual(['work/a.srt', '.editorconfig']);
  });

  it('tell what else lies in the folders of a project, but not inside what stays here', async () => {
    const { view, shared } = await plan(['make'], { cwd: join(home, 'project'), project: true, exclude: ['logs'] });
    const { folder, unsent } = await viewDetailsOf(node(), view!, shared);
    const project = new SentProject(folder, unsent!);
    const names = project.entriesOf(folder)?.map(({ name }) => name);
    expect(names?.sort()).toEqual(['.env', 'data']);
    expect(project.entryAt(`${folder}/Makefile`)).toBeNull();
    expect(project.entryAt(`${folder}/data/big.bin`)).toBeUndefined();
    expect(project.entryAt(`${folder}-2/main.c`)).toBeUndefined();
  });

  it('leave a program that a typed link leads to to the worker', async () => {
    await symlink('/bin/sh', join(home, 'other/shell'));
    const { view } = await plan(['tool', 'a.txt']);
    const scope = { ...view!.scope, typed: [join(home, 'other/shell')] };
    const { reached } = await viewDetailsOf(node(), { scope, spellings: [] });
    expect(reached.filter((path) => !path.startsWith(toViewPath(home)))).toEqual([]);
  });
});
