import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { submissionSchema, type Submission } from '../../../../../../shared/contract/submission.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { supportedLevel } from '../../../../../../src-main/core/levels/feature-levels.ts';
import { openQuestions } from '../../../../../../src-main/services/jobs/open-questions.ts';
import { locateSubmission } from '../../../../../../src-main/services/jobs/submit/stages/resolve-submission.ts';
import { peerOnDisk, planOnDisk } from '../plan-on-disk.ts';

let root: string;
let cwd: string;

beforeEach(async () => {
  root = await realpath(await mkdtemp(join(tmpdir(), 'skein-travels-')));
  cwd = join(root, 'work');
  await mkdir(cwd);
});

afterEach(() => rm(root, { recursive: true, force: true }));

async function write(...paths: string[]): Promise<void> {
  for (const path of paths) {
    await mkdir(dirname(join(cwd, path)), { recursive: true });
    await writeFile(join(cwd, path), 'x');
  }
}

type Change = Partial<Submission>;

const plan = (script: string, change: Change = {}) => planOnDisk({ argv: ['sh', '-c', script], cwd, ...change });
const sent = async (script: string, change?: Change): Promise<string[]> =>
  (await plan(script, change)).shared.flatMap(({ type, path }) => (type === 'file' ? path : [])).sort();

it.each<[Change, boolean]>([
  [{}, true],
  [{ outputs: ['a'] }, true],
  [{ outputFolder: '.' }, true],
  [{ apply: false }, false],
  [{ outputFolder: 'elsewhere' }, false],
  [{ outputFolder: 'elsewhere', apply: true }, true],
  [{ noOutput: true }, false],
  [{ keepRunning: true }, false],
  [{ interactive: 'pipe', createdFiles: false }, false],
])('a job with %j changes the folder: %s', async (change, apply) => {
  expect((await plan('true', change)).job.rules.apply).toBe(apply);
});

describe('what a command names', () => {
  it('is sent, also if it is the declared result', async () => {
    await write('a.db', 'other');
    expect(await sent('sqlite3 a.db vacuum', { outputs: ['a.db'], onlyNamed: true })).toEqual(['a.db']);
  });

  it('includes its folders and the matches of its wildcards, once the user has chosen to send only that', async () => {
    await write('a.csv', 'b.csv', 'scans/deep/one', 'private');
    await expect(plan('cat *.csv')).rejects.toMatchObject({ failure: { code: 'needs-answer' } });
    expect(await sent('cat *.csv', { onlyNamed: true })).toEqual(['a.csv', 'b.csv']);
    expect(await sent('tar cf - scans', { onlyNamed: true })).toEqual(['scans/deep/one']);
  });

  it('needs no question if the folder holds nothing else', async () => {
    await write('a.csv', 'b.csv', 'scans/one');
    expect(await sent('tar cf - scans *.csv')).toEqual(['a.csv', 'b.csv', 'scans/one']);
  });

  it('may be an absolute path, also through a link', async () => {
    await write('in/a.txt', 'other');
    await symlink(cwd, join(root, 'link'), 'junction');
    for (const folder of [cwd, join(root, 'link')]) {
      const { shared, job } = await plan('', { argv: ['cat', join(folder, 'in', 'a.txt')] });
      expect(shared.map(({ path }) => path)).toEqual(['in/a.txt']);
      expect(job.selecting.roots).toEqual([...new Set([cwd, folder])]);
    }
  });
});

describe('a job that may run on a member without a view', () => {
  afterEach(() => vi.unstubAllEnvs());

  /** A swarm without views, with the folder's remembered answer. */
  function swarmWith(travels?: boolean) {
    const members = ['here', 'there'].map((name) => ({ id: name, name }));
    const inventory = { attributesOf: () => ({ os: 'linux' }) };
    return {
      self: 'here',
      membership: {
        members: () => members,
        member: (id: string) => members.find((member) => member.id === id),
        formerMembers: () => [],
        onceNamed: () => [],
      },
      replica: { state: () => ({ levels: { level: supportedLevel }, inventory }) },
      jobs: { view: { workers: () => [] } },
      answers: {
        of: async () =>
          travels === undefined
            ? []
            : [{ subject: { type: 'folder', ...(!travels && { program: 'pandoc' }) }, travels }],
      },
    };
  }

  const planWith = (change: Change = {}, travels?: boolean) =>
    planOnDisk({ argv: ['pandoc', 'a'], cwd, ...change }, undefined, undefined, swarmWith(travels));

  const sentWith = async (change?: Change, travels?: boolean) =>
    (await planWith(change, travels)).shared.map(({ path }) => path);

  async function questionsOfPlan(change: Change) {
    const peer = peerOnDisk(undefined, undefined, swarmWith()) as Parameters<typeof openQuestions>[0];
    const questions = await openQuestions(peer, submissionSchema.parse({ argv: ['pandoc', 'a'], cwd, ...change }));
    return questions.map(({ kind }) => kind);
  }

  it('raises the folder question unless the folder holds nothing else', async () => {
    await write('a', '.DS_Store', 'node_modules/x/y', '__pycache__/a.pyc');
    expect(await sentWith()).toEqual(['a']);
    await write('b');
    await expect(planWith()).rejects.toMatchObject({ question: { kind: 'folder', folder: cwd } });
  });

  it('raises it for a script whose folder holds only the files of its tasks', async () => {
    await write('tool.py', 'a.csv', 'b.csv');
    const change: Change = { argv: ['python3', 'tool.py', '{file}'], each: { type: 'files', globs: ['*.csv'] } };
    await expect(planWith(change)).rejects.toMatchObject({ question: { kind: 'folder' } });
  });

  it.each<Change>([
    { inputs: ['a'] },
    { onlyNamed: true },
    { realHome: true },
    { interactive: 'pipe', createdFiles: false, inputs: ['a'] },
    { answers: [] },
  ])('raises no question with %j, and gets only the named files', async (change) => {
    await write('a', 'b');
    expect(await sentWith(change)).toEqual(['a']);
  });

  it('raises no question in the home folder, unless the command gets one of its files', async () => {
    await write('a', 'b');
    await expect(planWith({ argv: ['hostnamectl'] })).rejects.toMatchObject({ question: { kind: 'folder' } });
    vi.stubEnv('HOME', cwd);
    vi.stubEnv('USERPROFILE', cwd);
    expect(await sentWith({ argv: ['hostnamectl'] })).toEqual([]);
    await expect(planWith()).rejects.toMatchObject({ question: { kind: 'folder' } });
  });

  it('raises no question for a command without files on each machine', async () => {
    await write('a', 'b');
    expect(await questionsOfPlan({ argv: ['hostnamectl'], each: { type: 'machines' } })).toEqual([]);
  });

  it('raises it for a job whose files do not exist yet', async () => {
    await write('b');
    const later: Change = { argv: ['pandoc', '{file}'], each: { type: 'files', globs: ['*.csv'] } };
    expect(await questionsOfPlan(later)).toEqual(['folder']);
  });

  it('lets a stored watch go on whose folder holds only its script and its items', async () => {
    await write('tool.py', 'a.csv', 'b.csv');
    const change: Change = { argv: ['python3', 'tool.py', '{file}'], each: { type: 'files', globs: ['*.csv'] } };
    expect(await sentWith({ ...change, answers: [] })).toEqual(['tool.py']);
  });

  it('raises none once the user has answered that the named files are enough', async () => {
    await write('a', 'b');
    expect(await sentWith({}, false)).toEqual(['a']);
  });

  it('gets the project if that is the answer, also for a job over files', async () => {
    await write('a', 'b');
    const change: Change = { argv: ['pandoc', '{file}'], each: { type: 'files', globs: ['a'] } };
    expect((await planWith(change, true)).job.mode.sendsFolder).toBe(true);
  });

  it.each([undefined, true])(
    'needs neither a question nor the folder for gzip, with the answer %s',
    async (travels) => {
      await write('a', 'b');
      const argv = ['gzip', 'a'];
      expect(await sentWith({ argv }, travels)).toEqual(['a']);
    },
  );

  it('raises the question for another program than the one that was answered for', async () => {
    await write('a', 'b');
    await expect(planWith({ argv: ['black', 'a'] }, false)).rejects.toMatchObject({
      question: { kind: 'folder' },
    });
  });

  describe('among the machines of a job on every machine', () => {
    const onAll = (argv: string[], travels?: boolean) => {
      const swarm = swarmWith(travels);
      const programQueries = {
        askSandboxed: async () =>
          new Map([
            ['here', false],
            ['there', true],
          ]),
      };
      return planOnDisk({ argv, cwd, each: { type: 'machines' } }, undefined, undefined, { ...swarm, programQueries });
    };
    const sentToAll = async (argv: string[], travels?: boolean) =>
      (await onAll(argv, travels)).shared.flatMap(({ type, path }) => (type === 'file' ? path : [])).sort();

    it('gets the named files and folders without a question, but no secret', async () => {
      await write('install.sh', 'conf/a', '.env', 'taxes');
      expect(await sentToAll(['sh', 'install.sh', 'conf', '.env'])).toEqual(['conf/a', 'install.sh']);
    });

    it('gets no folder and no wildcard’s matches from a wide folder', async () => {
      cwd = join(root, 'Downloads');
      await write('letter.pdf', 'scans/a', 'list');
      expect(await sentToAll(['sh', '-c', 'du -s *.pdf scans list'])).toEqual(['list']);
    });

    it.each([undefined, true])('gets nothing for an absolute path, with the answer %s', async (travels) => {
      await write('backup.log', 'logs/a', 'taxes');
      const { shared, job, remarks } = await onAll(['du', join(cwd, 'backup.log'), join(cwd, 'logs')], travels);
      expect([shared, job.selecting.roots]).toEqual([[], []]);
      expect(remarks.map((text) => english(text)).filter((text) => !text.includes('offline'))).toEqual([
        expect.stringMatching(/^On there the command runs in a sandbox/),
      ]);
    });
  });
});

describe('skein.yaml', () => {
  const locate = async (yaml: string, change: Change) => {
    await write('.git/HEAD', 'src/a');
    await writeFile(join(cwd, 'skein.yaml'), yaml);
    return locateSubmission(submissionSchema.parse({ argv: [], cwd: join(cwd, 'src'), ...change }));
  };
  const defaults = 'command: make\nretries: 2\non: there\nsetup: npm ci\noutput: dist\nenv: { A: file, B: file }\n';

  it('gives a project its defaults, and the fields of the submission win', async () => {
    const located = await locate(defaults, { project: true, retries: 0, outputs: ['a.o'], env: { B: 'flag' } });
    expect(located).toMatchObject({
      cwd,
      argv: ['make'],
      retries: 0,
      on: 'there',
      outputs: ['dist', 'src/a.o'],
      env: { A: 'file', B: 'flag' },
      project: { workdir: 'src', setupDir: '.' },
    });
    expect(await locateSubmission(located)).toEqual(located);
  });

  it('only answers the question about the folder for any other job', async () => {
    const argv = ['./test'];
    expect(await locate(defaults, { argv })).not.toHaveProperty('on');
    expect(await locate(`${defaults}only-named: true`, { argv })).toMatchObject({ onlyNamed: true, outputs: [] });
    expect(await locate(`${defaults}project: true`, { argv })).toMatchObject({ on: 'there', project: {} });
    expect(await locate('project: true', { argv, onlyNamed: true })).not.toHaveProperty('project');
  });

  it('gives no defaults if it describes several runs', async () => {
    expect(await locate(`${defaults}array: 1-3`, { argv: ['x'], project: true })).not.toHaveProperty('on');
  });

  it('may use the count of shards', async () => {
    expect(await locate('command: test {index}/{count}', { project: true, shards: 3 })).toMatchObject({
      argv: ['test', '{index}/3'],
      each: { type: 'range', from: 1, to: 3 },
    });
  });
});
