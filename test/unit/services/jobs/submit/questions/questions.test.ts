import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Answer } from '../../../../../../shared/contract/questions.ts';
import { answersTo } from '../../../../../../shared/contract/subjects.ts';
import { submissionSchema, type Submission } from '../../../../../../shared/contract/submission.ts';
import { unwrapResult } from '../../../../../../shared/domain/failure.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { openContentStore } from '../../../../../../src-main/adapters/disk/file-content-store.ts';
import { runTool } from '../../../../../../src-main/adapters/process/local-tool.ts';
import { systemClock } from '../../../../../../src-main/adapters/system/system-clock.ts';
import type { ContentStore } from '../../../../../../src-main/ports/content-store.ts';
import type { PlaceholderValues } from '../../../../../../src-main/services/common/placeholders.ts';
import { openLedger } from '../../../../../../src-main/services/files/ledger/ledger.ts';
import type { PlacedResult } from '../../../../../../src-main/services/files/ledger/runs.ts';
import { emptyingOf } from '../../../../../../src-main/services/files/projects/emptied-workspaces.ts';
import { ProjectIndexes } from '../../../../../../src-main/services/files/projects/project-indexes.ts';
import { ProjectLogs } from '../../../../../../src-main/services/files/projects/project-logs.ts';
import { RememberedAnswers } from '../../../../../../src-main/services/files/projects/remembered-answers.ts';
import { Answers, OpenQuestionError } from '../../../../../../src-main/services/jobs/submit/questions/answers.ts';
import { answersForPlan } from '../../../../../../src-main/services/jobs/submit/questions/folder-answer.ts';
import { scopeOf } from '../../../../../../src-main/services/jobs/submit/questions/folder-question.ts';
import { stayingSecrets } from '../../../../../../src-main/services/jobs/submit/questions/secret-question.ts';
import { selectWholeFolder } from '../../../../../../src-main/services/jobs/submit/questions/whole-folder.ts';
import { selectInputs } from '../../../../../../src-main/services/jobs/submit/select/input-files.ts';
import { silentLogger } from '../../../fakes.ts';

let top: string;
let cwd: string;
let store: ContentStore;
let peer: ReturnType<typeof openPeer>;

function openPeer(home: string) {
  return {
    store,
    runTool,
    ledger: openLedger({ clock: systemClock, home, store, logger: silentLogger }),
    answers: new RememberedAnswers(home, silentLogger, systemClock),
    projectIndexes: new ProjectIndexes(store.statReader, systemClock),
    projectLogs: new ProjectLogs({ home, store, clock: systemClock }),
    jobUploads: { contains: () => false },
  };
}

beforeAll(async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-questions-'));
  store = unwrapResult(await openContentStore(home));
  return () => rm(home, { recursive: true, force: true });
});
beforeEach(async () => {
  top = await realpath(await mkdtemp(join(tmpdir(), 'skein-questions-')));
  cwd = join(top, 'work');
  await mkdir(cwd);
  await mkdir(join(top, 'home'), { mode: 0o700 });
  peer = openPeer(join(top, 'home'));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(top, { recursive: true, force: true });
});

async function write(files: string | Record<string, string>): Promise<void> {
  const entries = typeof files === 'string' ? files.split(' ').map((path) => [path, 'x']) : Object.entries(files);
  for (const [path = '', text = ''] of entries) {
    await mkdir(dirname(join(cwd, path)), { recursive: true });
    await writeFile(join(cwd, path), text);
  }
}

const submissionOf = (options: Partial<Submission>) => submissionSchema.parse({ argv: ['true'], cwd, ...options });
const resultAt = (path: string, wasInput = false) =>
  ({ wasInput, entry: { path }, run: { submittedAt: 1 } }) as PlacedResult;

/** The ledger lists these paths as results. */
function deliver(paths: readonly string[], wasInput = false): void {
  const results = paths.map((path) => resultAt(path, wasInput));
  vi.spyOn(peer.ledger.files, 'resultsAt').mockResolvedValue(
    new Map(results.map((result) => [join(cwd, result.entry.path), [result]])),
  );
}

async function questionOf(work: Promise<unknown>): Promise<OpenQuestionError> {
  const error = await work.catch((thrown: unknown) => thrown);
  return error instanceof OpenQuestionError ? error : expect.unreachable(`no question, but ${String(error)}`);
}

describe('the project, or only what is named', () => {
  const wordsOf = (line: string) => (line.startsWith('$ ') ? ['sh', '-c', line.slice(2)] : line.split(' '));
  const scope = (line: string, options: Partial<Submission> = {}, tasks: PlaceholderValues[] = [{ index: 0 }]) =>
    scopeOf(peer, submissionOf({ argv: wordsOf(line), ...options }), {
      argv: wordsOf(line),
      tasks,
      paths: () => tasks.flatMap(({ file }) => file ?? []),
    });
  const clutter = 'run.sh fit.py tool/__main__.py prog.awk paper.tex a.csv b.csv taxes.txt letters/a.txt';

  it.each([
    'uname -s',
    'cat letters/a.txt',
    'gzip run.sh',
    'grep python fit.py',
    'echo letters',
    'jq . a.csv',
    '$ sort a.csv > b.csv',
    '$ mkdir -p letters; cp a.csv letters/b.txt',
  ])('asks nothing about a program that reads only the files that it names: %s', async (line) => {
    await write(clutter);
    expect(await scope(line)).toBe('assumed');
  });

  it.each([
    'make',
    'pandoc a.csv',
    'python3 -c pass a.csv',
    './run.sh',
    'sh run.sh',
    'bash -e run.sh',
    'python3.12 -u fit.py a.csv',
    'python3 -m fit',
    'python3 -m tool',
    'python3 -m pytest fit.py',
    'env A=1 nice -n 5 python3 fit.py',
    'timeout 5 ./run.sh',
    'uv run fit.py',
    'awk -f prog.awk a.csv',
    'pdflatex paper.tex',
    'tar cf - .',
    'du -s letters',
    'tool --data=letters/',
    'zip all.zip *.csv',
    '$ cat [ab].csv | wc -l',
    '$ echo letters/*',
    '$ true && . ./run.sh',
    '$ sh < run.sh',
  ])('asks about any other command, and one that has a folder or a wildcard: %s', async (line) => {
    await write(clutter);
    const { question, failure } = await questionOf(scope(line));
    expect(question).toMatchObject({ kind: 'folder', folder: cwd, items: [{ files: 9, bytes: 9, canTravel: true }] });
    expect(english(failure.hint ?? '')).toMatch(/--project.*--only-named/);
  });

  it('looks at absolute paths, and at the values of placeholders', async () => {
    await write(clutter);
    await questionOf(scope(`sh ${cwd}/run.sh`));
    const lines = ['none', 'letters'].map((line, index) => ({ index, line }));
    await questionOf(scope('du {line}', {}, lines));
    expect(await scope('gzip {file}', {}, [{ index: 0, file: 'letters/a.txt' }])).toBe('assumed');
  });

  it.each<Partial<Submission>>([
    { inputs: ['a.csv'] },
    { onlyNamed: true },
    { namedFiles: false },
    { isHarmless: true },
    { repeatable: true, interactive: 'pipe' },
    { recipe: { name: 'r', title: 'R', values: {} }, uses: ['ffmpeg'] },
  ])('asks nothing if the inputs are declared: %j', async (options) => {
    await write(clutter);
    expect(await scope('./run.sh', options)).toBe('named');
  });

  it('asks about a command that the user calls repeatable', async () => {
    await write(clutter);
    expect((await questionOf(scope('./run.sh', { repeatable: true }))).question.kind).toBe('folder');
  });

  it('asks nothing if the folder holds nothing else that a task could miss', async () => {
    await write('run.sh a.csv 1.raw .DS_Store __pycache__/a.pyc node_modules/a.js .git/HEAD old.bak skein.yaml');
    const options: Partial<Submission> = { each: { type: 'files', globs: ['*.raw'] }, exclude: ['*.bak'] };
    const tasks = [{ index: 0, file: '1.raw' }];
    expect(await scope('./run.sh a.csv {file}', options, tasks)).toBe('complete');
    await write('1.gain');
    const { question } = await questionOf(scope('./run.sh a.csv {file}', options, tasks));
    expect(question.items[0]?.examples).toEqual(['1.gain']);
  });

  it('follows the remembered answer, unless a flag or a stored plan has its own', async () => {
    await write(clutter);
    const given = (travels: boolean): Answer[] => [{ subject: { type: 'folder' }, travels }];
    await peer.answers.add(cwd, given(true));
    expect(await scope('./run.sh')).toBe('project');
    expect(await scope('make')).toBe('project');
    expect(await scope('make', { answers: [] })).toBe('assumed');
    expect(await scope('./run.sh', { inputs: ['a.csv'] })).toBe('project');
    expect(await scope('./run.sh', { inputs: ['a.csv'], answers: [] })).toBe('named');
    expect(await scope('./run.sh', { onlyNamed: true })).toBe('named');
    expect(await scope('./run.sh', { answers: given(false) })).toBe('named');
    await peer.answers.forget(cwd);
    await questionOf(scope('./run.sh'));
  });

  const wholeFolder: Answer = { subject: { type: 'folder' }, travels: true };
  const eachFile: Partial<Submission> = { each: { type: 'files', globs: ['a.csv'] } };

  async function answer(line: string, travels: boolean): Promise<void> {
    const { question } = await questionOf(scope(line));
    await peer.answers.add(
      question.folder,
      answersTo(question.items, () => travels),
    );
  }

  it('gives the project to a job over files too, but not to a program that reads only what it names', async () => {
    await write(clutter);
    await answer('./run.sh', true);
    expect(await scope('black {file}', eachFile)).toBe('project');
    expect(await scope('gzip {file}', eachFile)).toBe('assumed');
    expect(await scope('$ sort a.csv | uniq')).toBe('assumed');
    expect(await scope('gzip -r letters')).toBe('project');
    expect(await scope('cat a.csv', { setup: 'make' })).toBe('project');
  });

  it.each([
    ['tar cf a.tar letters', '$ tar c letters | gzip', 'zip -r a.zip letters', 'tar'],
    ['./run.sh', 'nice sh run.sh a.csv', 'python3 fit.py', './run.sh'],
    ['timeout 5 du letters', 'du letters', 'timeout 5 tree letters', 'du'],
    ['python3 -m zipfile -c a letters', 'python3 -m zipfile letters', 'python3 -m black letters', 'python zipfile'],
    ['$ cat *.csv', 'cat letters', '$ cat *.csv | pandoc', 'cat'],
  ])('remembers only the named files for %s and %s, but not for %s', async (line, same, other, program) => {
    await write(clutter);
    await answer(line, false);
    expect(await peer.answers.of(cwd)).toMatchObject([{ subject: { type: 'folder', program }, travels: false }]);
    expect([await scope(line), await scope(same)]).toEqual(['named', 'named']);
    await answer(other, true);
    expect(await peer.answers.of(cwd)).toMatchObject([wholeFolder]);
  });

  it('asks again if only the named files were chosen for no program, unless a plan runs', async () => {
    await write(clutter);
    await peer.answers.add(cwd, [{ ...wholeFolder, travels: false }]);
    expect(english((await questionOf(scope('sh run.sh'))).failure.hint ?? '')).toContain('--only-named ./run.sh');
    expect(await scope('sh run.sh', { answers: [] })).toBe('named');
  });

  it('stores a plan with the answer for its own command, and leaves an older plan what it had', async () => {
    await write(clutter);
    const stored = async (argv: string[]) => {
      const submission = submissionOf({ argv });
      return answersForPlan(await Answers.for(peer, submission), submission);
    };
    await peer.answers.add(cwd, [{ ...wholeFolder, travels: false }]);
    await answer('./run.sh', false);
    expect(await stored(['pandoc'])).toEqual([]);
    expect(await stored(['./run.sh'])).toEqual([{ subject: { type: 'folder', program: './run.sh' }, travels: false }]);

    await peer.answers.add(cwd, [wholeFolder]);
    const answers = await stored(['black']);
    await peer.answers.forget(cwd);
    expect(await scope('black {file}', { ...eachFile, answers })).toBe('project');
    expect(await scope('black {file}', { ...eachFile, answers: [wholeFolder] })).toBe('assumed');
    expect(await scope('cat a.csv', { answers: [wholeFolder] })).toBe('project');
  });

  it('does not remember that a wide folder travels, and disregards such an answer, except in a plan', async () => {
    cwd = join(top, 'Documents');
    await write(clutter);
    await peer.answers.add(cwd, [wholeFolder, { subject: { type: 'git' }, travels: true }]);
    vi.stubEnv('HOME', top);
    vi.stubEnv('USERPROFILE', top);
    expect(await peer.answers.all()).toMatchObject([{ answers: [{ subject: { type: 'git' } }] }]);
    await questionOf(scope('make'));
    const { question, failure } = await questionOf(scope('./run.sh'));
    expect(question).toMatchObject({ isWide: true, items: [{ canTravel: true }] });
    expect(english(failure.hint ?? '')).not.toContain('--send');
    await expect(answer('./run.sh', true)).rejects.toMatchObject({ failure: { code: 'precondition-failed' } });
    expect(await scope('./run.sh', { answers: [wholeFolder] })).toBe('project');
  });

  it('gives a stored plan its own results without a question, but asks about other new files', async () => {
    await write('run.sh count.txt');
    deliver(['count.txt']);
    expect(await scope('./run.sh', { answers: [] })).toBe('project');
    await write('new.txt');
    await questionOf(scope('./run.sh', { answers: [] }));
  });

  it('does not ask a watch about the files that it has already handled', async () => {
    await write('run.sh inbox/a.pdf inbox/b.pdf');
    const options: Partial<Submission> = {
      each: { type: 'files', globs: ['inbox/b.pdf'] },
      origin: { watch: 'inbox/*' },
      answers: [],
    };
    expect(await scope('./run.sh {file}', options, [{ index: 0, file: 'inbox/b.pdf' }])).toBe('complete');
  });

  it('asks if the command names a file of the repository above its own folder', async () => {
    await write('.git/HEAD a.csv src/main.c');
    expect((await questionOf(scope('wc ../a.csv', { cwd: join(cwd, 'src') }))).question.folder).toBe(cwd);
  });

  it('never offers a home folder', async () => {
    await write(clutter);
    await peer.answers.add(cwd, [wholeFolder]);
    vi.stubEnv('HOME', cwd);
    vi.stubEnv('USERPROFILE', cwd);
    expect((await questionOf(scope('./run.sh'))).question.items).toMatchObject([{ canTravel: false }]);
  });
});

async function select(options: Partial<Submission> = {}) {
  const submission = submissionOf({ project: { workdir: '.' }, ...options });
  const named = await selectInputs(submission.inputs, 'shared', { cwd, statReader: peer.store.statReader });
  const folder = await selectWholeFolder(peer, submission, named.entries);
  const files = [...folder.entries, ...named.entries].filter((entry) => entry.type === 'file');
  const secrets = await stayingSecrets(peer, submission, files, new Set());
  const sent = files.filter(({ absolute }) => !secrets.paths.has(absolute)).map(({ path }) => path);
  return {
    ...folder,
    sent: [...new Set(sent)].filter((path) => path !== '.gitignore').sort(),
    staying: folder.ignore.staying?.map(({ line }) => line).sort(),
    remarks: [...folder.remarks, ...secrets.remarks].map((text) => english(text)),
  };
}

describe('which ignored patterns travel', () => {
  const pattern = (line: string, travels: boolean): Answer => ({
    subject: { type: 'pattern', folder: '.', line },
    travels,
  });
  beforeEach(async () => {
    unwrapResult(await runTool(['git', 'init', '-q'], { cwd }));
    await write({ '.gitignore': 'data/\n*.log\nbuild/\nnode_modules/\n.env\n', 'main.c': 'x' });
  });

  it('asks about the patterns that have files of the user, and offers .git with them', async () => {
    await write('data/a.csv data/deep/b.csv run.log');
    const { question, failure } = await questionOf(select());
    expect(question.items).toMatchObject([
      { label: 'data/', files: 2, bytes: 2, examples: ['data/a.csv', 'data/deep/b.csv'] },
      { label: '*.log', files: 1 },
      { label: '.git' },
    ]);
    expect(english(failure.hint ?? '')).toMatch(/--gitignore.*--input data --input run\.log.*--input \.git/);
  });

  it('never asks for .git alone, nor for dependencies, caches and the files of the system', async () => {
    await write('node_modules/a.js env/pyvenv.cfg __pycache__/a.pyc .cache/CACHEDIR.TAG build/.DS_Store');
    const { remarks, ...folder } = await select();
    expect(folder).toMatchObject({ sent: ['main.c'], staying: [], lacksGit: true });
    expect([remarks, folder.dependencies]).toEqual([[], ['env', 'node_modules']]);
    expect((await select({ setup: 'npm ci' })).dependencies).toEqual([]);
  });

  it('sends what Skein has delivered, and asks once about what the user has added to it', async () => {
    await peer.projectLogs.recordArriving(cwd, [{ type: 'link', path: 'build/latest', target: 'a.o' }]);
    await write('build/a.o run.log');
    await symlink('a.o', join(cwd, 'build/latest'));
    deliver(['run.log', 'build/a.o']);
    await write({ 'build/a.o': 'rebuilt here' });
    expect((await select()).sent).toEqual(['build/a.o', 'main.c', 'run.log']);

    await write('build/patients.csv');
    const { items } = (await questionOf(select())).question;
    expect(items).toMatchObject([{ label: 'build/' }, { label: '.git' }]);
    await peer.answers.add(
      cwd,
      items.map(({ subject }) => ({ subject, travels: subject.type === 'pattern' })),
    );
    await write('build/local.o');
    expect((await select()).sent).toContain('build/local.o');
  });

  it('does not count a file as delivered that a task has only edited', async () => {
    await write('run.log');
    deliver(['run.log'], true);
    expect((await questionOf(select())).question.kind).toBe('ignored');
  });

  it.each<[Partial<Submission>, string[], string[] | undefined]>([
    [{ inputs: ['data'] }, ['data/a.csv', 'data/b.csv'], ['*.log']],
    [{ inputs: ['data/*'] }, ['data/a.csv', 'data/b.csv'], ['*.log']],
    [{ inputs: ['data/a.csv'] }, ['data/a.csv'], ['*.log', 'data/']],
    [{ gitignore: true }, [], ['*.log', '.env', 'build/', 'data/', 'node_modules/']],
    [{ gitignore: true, inputs: ['run.log'] }, ['run.log'], ['.env', 'build/', 'data/', 'node_modules/']],
    [{ exclude: ['data', '*.log'] }, [], []],
    [{ answers: [pattern('data/', false), pattern('*.log', true)] }, ['run.log'], ['data/']],
    [{ inputs: ['data'], answers: [pattern('build/', false)] }, ['data/a.csv', 'data/b.csv'], ['*.log', 'build/']],
    [{ fixedInputs: true }, [], ['*.log', '.env', 'build/', 'data/', 'node_modules/']],
  ])('takes %j as an answer', async (options, sent, staying) => {
    vi.stubEnv('XDG_CONFIG_HOME', top);
    await write('data/a.csv data/b.csv run.log');
    expect(await select(options)).toMatchObject({ sent: [...sent, 'main.c'].sort(), staying });
  });

  it('remembers answers for each pattern and for .git, and asks about a new pattern', async () => {
    await write('data/a.csv data/node_modules/a.js');
    await peer.answers.add(cwd, [pattern('data/', true), { subject: { type: 'git' }, travels: true }]);
    expect(await select()).toMatchObject({ sent: ['data/a.csv', 'main.c'], gitFolders: ['.git'], lacksGit: false });
    expect(await select({ gitignore: true })).toMatchObject({ sent: ['main.c'], gitFolders: [], lacksGit: true });
    expect(await select({ exclude: ['.git'] })).toMatchObject({ gitFolders: [], lacksGit: false });
    await write('run.log');
    expect((await questionOf(select())).question.items).toMatchObject([{ label: '*.log' }]);
  });

  it('asks only once about an ignored secret', async () => {
    await write('.env');
    expect((await questionOf(select())).question.kind).toBe('secrets');
    expect((await select({ gitignore: true })).sent).toEqual(['main.c']);
    expect((await select({ inputs: ['.env'] })).sent).toEqual(['.env', 'main.c']);
  });
});

describe('whether secrets travel', () => {
  /** File times come from a coarser clock than the answer's. */
  const fileClockTickMs = 50;
  const key = '-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n';

  it.each([
    ['.env', 'A=1'],
    ['Chrome Passwords.csv', 'bank,x'],
    ['export/bitwarden_export_2026.json', '{}'],
    ['api_key.txt', 'x'],
    ['deploy', key],
    ['server.pem', key],
    ['nightly.yaml', 'command: make\nwebhook: https://chat.invalid/s3cret'],
    ['.npmrc', '//registry.example.org/:_authToken=x'],
  ])('asks about %s, unless --input names that very file', async (path, text) => {
    await write({ [path]: text });
    expect((await questionOf(select())).question).toMatchObject({ kind: 'secrets', items: [{ label: path }] });
    await questionOf(select({ inputs: ['.'] }));
    expect((await select({ inputs: [path] })).sent).toEqual([path]);
    expect((await select({ exclude: [path] })).sent).toEqual([]);
  });

  it.each([
    ['.env.example', 'A='],
    ['nightly.yaml', "command: make\nwebhook: '{address}'"],
    ['passwords.py', 'x'],
    ['authority.pem', '-----BEGIN CERTIFICATE-----\n'],
    ['.npmrc', 'engine-strict=true'],
  ])('does not ask about %s', async (path, text) => {
    await write({ [path]: text });
    expect((await select()).sent).toEqual([path]);
  });

  it('leaves one here that appears after the answer, and names it', async () => {
    await write('.env');
    await peer.answers.add(cwd, [{ subject: { type: 'secret', path: '.env' }, travels: true }]);
    expect(await select()).toMatchObject({ sent: ['.env'], remarks: [] });
    await setTimeout(fileClockTickMs);
    await write('id_rsa');
    expect(await select()).toMatchObject({ sent: ['.env'], remarks: [expect.stringContaining('--input id_rsa')] });
  });

  it('still asks about one that was there when the user answered for another', async () => {
    await write('.env');
    await setTimeout(fileClockTickMs);
    await peer.answers.add(cwd, [{ subject: { type: 'secret', path: 'other.key' }, travels: true }]);
    expect((await questionOf(select())).question.items).toMatchObject([{ label: '.env' }]);
  });

  it('does not take a file that a watch has found for one that the user has named', async () => {
    await write('inbox/id_rsa');
    const options: Partial<Submission> = { each: { type: 'files', globs: ['inbox/id_rsa'] }, answers: [] };
    expect((await select(options)).sent).toEqual(['inbox/id_rsa']);
    expect((await select({ ...options, origin: { watch: 'inbox/*' } })).sent).toEqual([]);
  });

  it('lets a later answer withdraw one from a stored plan, but add none to a plan of release 0.8', async () => {
    const answer = (travels: boolean): Answer[] => [{ subject: { type: 'secret', path: '.env' }, travels }];
    await write('.env');
    await peer.answers.add(cwd, answer(false));
    expect((await select({ answers: answer(true) })).sent).toEqual([]);
    await peer.answers.add(cwd, answer(true));
    expect((await select({ fixedInputs: true })).sent).toEqual([]);
  });

  it('never asks for a stored plan', async () => {
    await write('.env');
    expect(await select({ answers: [] })).toMatchObject({ sent: [], remarks: [expect.stringContaining('.env')] });
    expect((await select({ fixedInputs: true })).sent).toEqual([]);
    expect((await select({ sendsSecrets: true })).sent).toEqual(['.env']);
  });
});

describe('when workspaces are emptied', () => {
  it('is once for --fresh', async () => {
    const emptiedAt = async (isFresh: boolean) => (await emptyingOf(peer, { root: cwd, isFresh }))?.emptiedAt;
    expect(await emptiedAt(false)).toBeUndefined();
    const first = await emptiedAt(true);
    expect(first).toBeGreaterThan(0);
    expect(await emptiedAt(false)).toBe(first);
    expect(await emptiedAt(true)).toBeGreaterThan(first ?? Infinity);
  });
});
