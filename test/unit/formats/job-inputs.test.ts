import { execFileSync, spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import { openContentStore } from '../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../src-main/adapters/system/system-clock.ts';
import type { FileStatReader } from '../../../src-main/ports/file-stats.ts';
import { isSecretName } from '../../../src-main/services/files/inputs/secret-files.ts';
import { readManifest } from '../../../src-main/services/files/manifests/manifest-codec.ts';
import { ManifestStore } from '../../../src-main/services/files/manifests/manifest-store.ts';
import { storePlan } from '../../../src-main/services/jobs/submit/store/store-plan.ts';
import { testFileStats } from '../services/fakes.ts';
import { planOnDisk } from '../services/jobs/submit/plan-on-disk.ts';

let root: string;
let cwd: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-inputs-'));
  cwd = join(root, 'here');
  await mkdir(cwd);
});

afterEach(() => rm(root, { recursive: true, force: true }));

async function write(files: readonly string[] | Readonly<Record<string, string | Buffer>>): Promise<void> {
  const contents = Array.isArray(files) ? files.map((name: string) => [name, 'x'] as const) : Object.entries(files);
  for (const [name, content] of contents) {
    await mkdir(dirname(join(cwd, name)), { recursive: true });
    await writeFile(join(cwd, name), content);
  }
}

type Change = Partial<CheckedSubmission>;

const plan = (change: Change, using: FileStatReader = testFileStats) =>
  planOnDisk({ argv: ['true'], cwd, onlyNamed: true, ...change }, using);

const sent = async (change: Change): Promise<readonly string[]> =>
  (await plan(change)).shared.flatMap(({ type, path }) => (type === 'folder' ? [] : [path])).sort();
const remarks = async (change: Change): Promise<readonly string[]> => english((await plan(change)).remarks);
const tasks = async (globs: string[], change: Change = {}) =>
  (await plan({ each: { type: 'files', globs }, ...change })).items.map(({ file }) => file?.path);

describe('files that a command names', () => {
  beforeEach(() => write(['f.h', 'in.txt', 'out.txt', 'a b.txt', 'build.sh', 'build.bat', 'make', 'sub/x.py']));

  it.each([
    [['cat', 'f.h', 'absent', './f.h'], ['f.h']],
    [['./build.sh'], ['build.sh']],
    [['build.bat'], ['build.bat']],
    [['make', 'all'], []],
    [['curl', '-d@in.txt'], ['in.txt']],
    [['curl', '--data-urlencode', 'doc@in.txt'], ['in.txt']],
    [['curl', '-F', 'f=@a b.txt;type=text/plain'], ['a b.txt']],
    [['curl', '-sTin.txt'], ['in.txt']],
    [
      ['tool', '--files=f.h,sub/x.py'],
      ['f.h', 'sub/x.py'],
    ],
    [['tool', 'old-in.txt', 'in.txt.bak', 'http://localhost/in.txt', 'print(sub)'], []],
    [['python3', 'sub/x.py::test'], ['sub/x.py']],
    [
      ['tool', '--config=f.h', 'key=@in.txt', '@out.txt', '-fbuild.sh'],
      ['build.sh', 'f.h', 'in.txt', 'out.txt'],
    ],
    [['echo', 'cat f.h', 'x'.repeat(5_000), `sub/${'x'.repeat(5_000)}`, 'f.h/x'], []],
    [
      ['sh', '-c', 'cat f.h|wc <in.txt >out.txt 2>> make'],
      ['f.h', 'in.txt', 'make', 'out.txt'],
    ],
    [
      ['bash', '-ec', `make && X=1 ./build.sh "a b.txt" # f.h`],
      ['a b.txt', 'build.sh'],
    ],
    [['env', 'A=1', '/bin/sh', '-c', 'if make; then\n make a\\ b.txt; fi'], ['a b.txt']],
    [
      ['sh', '-c', 'echo "$(cat f.h)" "$1"', 'sh', 'in.txt'],
      ['f.h', 'in.txt'],
    ],
    [
      ['sh', '-c', 'cat - f.h <<END\nsee in.txt\nEND\nwc out.txt'],
      ['f.h', 'out.txt'],
    ],
    [
      ['sh', '-c', `timeout 5 sh -c 'cat f.h > out.txt'`],
      ['f.h', 'out.txt'],
    ],
    [
      ['sh', 'build.sh', '-c', 'f.h'],
      ['build.sh', 'f.h'],
    ],
    [
      ['cmd', '/c', 'type "a b.txt" > out.txt'],
      ['a b.txt', 'out.txt'],
    ],
    [
      ['cmd.exe', '/C', 'type', 'a b.txt', '>', 'out.txt'],
      ['a b.txt', 'out.txt'],
    ],
    [['pwsh', '-Command', "Get-Content 'f.h' | sort"], ['f.h']],
  ])('are found in %j', async (argv, files) => {
    expect(await sent({ argv })).toEqual(files);
  });

  it('are reported, and are not sent for a caller that did not ask for it', async () => {
    const planned = await plan({ argv: ['cat', 'f.h', 'in.txt', 'out.txt'], inputs: ['out.txt'] });
    expect(english(planned.remarks)).toEqual(['Sending 2 B that the command names: f.h, in.txt.']);
    expect(planned.shared.map(({ path, reason }) => `${path}: ${reason}`)).toEqual([
      'out.txt: declared',
      'f.h: named',
      'in.txt: named',
    ]);
    expect(planned.inputBytes).toBe(3);
    expect(await sent({ argv: ['cat', 'f.h'], namedFiles: false })).toEqual([]);
  });

  it('go only to the task whose line, cell, number or file names them', async () => {
    await write(['1.dat', 'f.c']);
    const store = unwrapResult(await openContentStore(join(root, 'store')));
    const inputsOf = async (change: Change) => {
      const options = { hold: store.hold(), submitter: nodeId('n1') };
      const { hash } = await storePlan(
        await plan(change),
        { store, manifests: new ManifestStore(store), clock: systemClock },
        options,
      );
      return (await readManifest(store, hash)).items.map(({ inputs }) => inputs.map(({ path }) => path).join());
    };
    const lines = (...all: string[]): Change => ({ each: { type: 'lines', lines: all } });
    expect(await inputsOf({ argv: ['gzip'], ...lines('a b.txt', 'none', 'f.h') })).toEqual(['a b.txt', '', 'f.h']);
    expect(await inputsOf({ argv: ['sh', '-c', '{}'], ...lines('wc f.h > out.txt') })).toEqual(['f.h,out.txt']);
    const rows = { type: 'rows', text: 'from,to\nf.h,new\n' } as const;
    expect(await inputsOf({ argv: ['sh', '-c', 'cp {from} {to}'], each: rows })).toEqual(['f.h']);
    const numbers: Change['each'] = { type: 'numbers', numbers: [1, 2] };
    expect(await inputsOf({ argv: ['cat', '{index}.dat'], each: numbers })).toEqual(['1.dat', '']);
    const files: Change = { argv: ['cc', './{file}', '{stem}.h'], each: { type: 'files', globs: ['*.c'] } };
    expect(await inputsOf(files)).toEqual(['f.c,f.h']);
    expect(await inputsOf({ ...files, outputs: ['{stem}.h'] })).toEqual(['f.c,f.h']);
    expect(await inputsOf({ ...files, outputs: ['{stem}.h'], uses: ['cc'] })).toEqual(['f.c']);
  });

  it.each<[string, Change, string]>([
    ['sub', { inputs: ['make'] }, 'it is a folder: sub. To send it: --input sub'],
    ['.env', { answers: [] }, 'it looks like a secret: .env. To send it: --input .env'],
    ['deploy', { answers: [] }, 'it looks like a secret'],
    ['to-secret', { answers: [] }, 'it looks like a secret'],
    ['out.txt', { outputs: ['out.txt'], uses: ['cat'] }, '--output names it'],
    ['./out.txt', { outputs: ['*.txt'], uses: ['cat'] }, '--output names it'],
    ['sub/x.py', { outputs: ['sub/'], uses: ['cat'] }, '--output names it'],
    ['sub/x.py', { exclude: ['sub'] }, 'it is excluded'],
    ['../far', { fixedInputs: true }, 'it is outside this folder'],
    ['sub/../../far', { fixedInputs: true }, 'it is outside this folder'],
    ['to-far', {}, 'a link leads out'],
    ['up/far', {}, 'a link leads out'],
    ['*.txt', { inputs: ['make'] }, `it is a pattern: *.txt. To send what it matches: --input '*.txt'`],
  ])('are withheld with a hint: %s %j', async (word, change, hint) => {
    await write({ '.env': 'A=1', deploy: '-----BEGIN OPENSSH PRIVATE KEY-----\nmade up', '../far': 'x' });
    await symlink('.env', join(cwd, 'to-secret'));
    await symlink('../far', join(cwd, 'to-far'));
    await symlink('..', join(cwd, 'up'));
    const planned = await plan({ argv: ['sh', '-c', `cat ${word}`], ...change });
    expect(planned.shared.filter(({ reason }) => reason !== 'declared')).toEqual([]);
    expect(english(planned.remarks)).toEqual([expect.stringContaining(hint)]);
  });

  it('get no hint for system paths or files that are sent anyway', async () => {
    expect(await remarks({ argv: ['/bin/cat', '/etc/hosts', '/dev/null', '.', '..', '/'] })).toEqual([]);
    expect(await remarks({ argv: ['sh', '-c', 'ls sub sub/x.py *.txt'], inputs: ['.'] })).toEqual([]);
  });

  it('are sent although an output matches everything', async () => {
    expect(await sent({ argv: ['./build.sh', 'f.h'], outputs: ['*'] })).toEqual(['build.sh', 'f.h']);
  });
});

it('distinguishes the file names of secrets from similar harmless names', () => {
  const secrets = ['.env.local', 'prod.env', 'a/id_ed25519_default', 'TLS.KEY', 'example.pem', '.aws/credentials'];
  const others = ['.env.example', '.environment', 'env', 'id_rsa.pub', 'keys.c', 'monkey', '.ssh/known_hosts'];
  const more = ['.npmrc', '_netrc', 'mine.kdbx', '.ssh/work', '.kube/config'];
  expect([...secrets, ...others, ...more].filter(isSecretName)).toEqual([...secrets, ...more]);
});

describe('a folder as input', () => {
  it('is sent whole, with a warning about usually ignored folders that names the flag to exclude them', async () => {
    await write(['.env.example', 'id_rsa.pub', 'node_modules/x/index.js', '.git/HEAD']);
    await write({ 'talk.key': Buffer.alloc(100_000), 'target/small': '' });
    expect(await sent({ inputs: ['.'] })).toHaveLength(6);
    expect(await remarks({ inputs: ['.'] })).toEqual([
      'Sending folders that are usually ignored: .git (1 B), node_modules (1 B). To leave them out: --exclude .git --exclude node_modules',
    ]);
    await write({ '.gitignore': 'node_modules\nout/', 'out/big': Buffer.alloc(2 * 1_024 ** 2) });
    expect(await remarks({ inputs: ['.'] })).toEqual([expect.stringMatching(/out \(2\.0 MiB\).*: --gitignore$/)]);
    await rm(join(cwd, '.git'), { recursive: true });
    expect(await remarks({ inputs: ['.'], gitignore: true })).toEqual([]);
    expect(await remarks({ inputs: ['node_modules/x/index.js', 'out'] })).toEqual([]);
  });

  it('needs an answer for a secret that no option names', async () => {
    await write(['.env', 'keys/a.pem']);
    const question = { failure: { code: 'needs-answer' } };
    await expect(plan({ inputs: ['.'] })).rejects.toMatchObject(question);
    await expect(plan({ each: { type: 'files', globs: ['keys/*'] } })).rejects.toMatchObject(question);
    expect(await sent({ inputs: ['.env', 'keys/*.pem'] })).toEqual(['.env', 'keys/a.pem']);
  });

  it('omits files that match --exclude, given as a .gitignore pattern or as a path', async () => {
    await write(['a.log', 'keep.log', 'A.LOG2', 'build/x', 'sub/build/y', 'sub/b.log', '#draft#', 'c']);
    const exclude = ['*.log', '!keep.log', './build', '#draft#', join(cwd, 'c')];
    expect(await sent({ inputs: ['.'], exclude })).toEqual(['A.LOG2', 'keep.log', 'sub/build/y']);
    expect(await sent({ inputs: ['a.log', 'c'], exclude: ['*.log'] })).toEqual(['c']);
    expect(await sent({ inputs: ['a.log'], exclude: ['*.log'] })).toEqual(['a.log']);
  });

  it('follows nested .skeinignore files, including those in Windows encodings', async () => {
    await write(['a.log', 'b.tmp', 'sub/c.log', 'sub/d', 'd']);
    await write({
      '.skeinignore': '\uFEFF*.log\r\n*.tmp\r\n.skeinignore\r\n',
      'sub/.skeinignore': Buffer.from('\uFEFF!c.log\r\n/d\r\n', 'utf16le'),
      'other/.skeinignore': Buffer.from('\uFEFFe\r\n', 'utf16le').swap16(),
      'other/e': '',
    });
    expect(await sent({ inputs: ['.'] })).toEqual(['d', 'sub/c.log']);
    expect(await tasks(['**/*'])).toEqual(['d', 'sub/c.log']);
  });

  it.skipIf(spawnSync('git', ['--version']).status !== 0)(
    'contains exactly the files that git would add, with --gitignore',
    async () => {
      const git = (...words: string[]): string =>
        execFileSync('git', ['-c', 'core.excludesFile=', ...words], { cwd, encoding: 'utf8' });
      git('init', '-q', root);
      await write(['a.o', 'top', 'private', 'build/x', 'sub/top', 'sub/build/y', 'sub/build/z.o', 'sub/keep.o']);
      await write(['logs/a', 'logs/keep', 'cache/keep', 'odd [1]/a.o', 'odd [1]/b', 'file/build']);
      await write({
        '../.git/info/exclude': 'private',
        '../.gitignore': '*.o\nbuild/\n/here/top',
        '.gitignore': 'logs/*\n!logs/keep\ncache\n!cache/keep',
        'sub/.gitignore': '!build/\n!keep.o',
        'odd [1]/.gitignore': '/b',
      });
      const expected = git('ls-files', '-z', '--others', '--exclude-standard').split('\0').slice(0, -1).sort();
      expect(expected).toContain('sub/build/y');
      expect(await sent({ inputs: ['.'], gitignore: true })).toEqual(expected);
      expect((await tasks(['**/*', '**/.gitignore'], { gitignore: true })).sort()).toEqual(expected);
    },
  );

  it('includes explicitly named files even if they are ignored, and does not walk other ignored folders', async () => {
    await write({ '.gitignore': '.*\ndist\nnode_modules\n*.map' });
    await write(['.env', 'dist/a.js', 'dist/a.map', 'node_modules/x/y', 'main.c']);
    const inputs = ['.', 'dist', '.env'];
    expect(await sent({ inputs, gitignore: true })).toEqual(['.env', 'dist/a.js', 'main.c']);
    const listed: string[] = [];
    const list: FileStatReader['list'] = (folder, most) => (listed.push(folder), testFileStats.list(folder, most));
    await plan({ inputs, gitignore: true }, { stat: (paths) => testFileStats.stat(paths), list });
    expect(listed.filter((folder) => folder.includes('node_modules'))).toEqual([]);
  });

  it('follows the ignore rules of a project in another folder', async () => {
    await write({ '../other/.gitignore': '.*' });
    await write(['../other/.env', '../other/.git/HEAD', '../other/a', '../other/docs/b']);
    expect(await sent({ inputs: ['../other'], gitignore: true, exclude: ['other/docs'] })).toEqual(['other/a']);
  });
});

describe('the glob of --each-file', () => {
  it('orders numbers by their value', async () => {
    const pages = ['p1.png', 'p02.png', 'p2.png', 'p10.png', 'p9007199254740992.png', 'p9007199254740993.png'];
    await write(pages);
    expect(await tasks(['*.png'])).toEqual(pages);
  });

  it('matches either case after (?i)', async () => {
    await write(['a.JPG', 'b.Jpeg', 'Sub/c.png', 'Sub/Ü.PNG', 'd.txt']);
    expect(await tasks(['(?i)**/*.{jpg,jpeg,png}'])).toEqual(['Sub/c.png', 'Sub/Ü.PNG', 'a.JPG', 'b.Jpeg']);
    expect(await tasks(['(?i)Sub/[A-Cü].png'])).toEqual(['Sub/c.png', 'Sub/Ü.PNG']);
  });

  it('reports excluded files, even when none is left', async () => {
    await write(['a.jpg', 'a-small.jpg']);
    const each: Change['each'] = { type: 'files', globs: ['*.jpg'] };
    expect(await remarks({ each, exclude: ['*-small.*'] })).toEqual([
      'Left out by --exclude or an ignore file: a-small.jpg.',
    ]);
    await expect(plan({ each, exclude: ['*.jpg'] })).rejects.toThrow(/jpg is left out by --exclude/);
  });
});
