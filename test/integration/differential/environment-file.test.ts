/** An environment file gives on a worker what pip gives in the user's folder. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { localChannel } from '../environments/local-channel.ts';
import { household } from '../large-work/household.ts';

const probe = spawnSync('python3', ['-c', 'import pip, sys; print(sys.executable, sys.version)'], { encoding: 'utf8' });
const [python = '', version = '3'] = probe.status === 0 ? probe.stdout.split(' ') : [];
const makeVenv = `${python} -m venv --without-pip --system-site-packages`;
const backend = join(import.meta.dirname, 'wheel_backend.py');
const wheel = `${python} ${backend}`;
const tool = (release: string) => ({
  name: 'tool',
  version: release,
  files: { 'bin/tool': `#!/bin/sh\necho ${release}\n` },
});
const libraries = Array.from({ length: 101 }, (_, at) => `lib${at}`);
const channel = await localChannel([
  { name: 'python', version, files: { 'bin/.python-post-link.sh': `${makeVenv} "$PREFIX"\n` } },
  ...['pip', ...libraries].map((name) => ({ name, files: { [`share/${name}`]: name } })),
  ...['1.0', '2.0'].map(tool),
]);
const settings = mkdtempSync(join(tmpdir(), 'skein-environment-file-'));
const environment = { CONDARC: join(settings, '.condarc'), MAMBARC: '', HOME: settings };
writeFileSync(environment.CONDARC, `channel_alias: ${channel.address('all')}\n`);
afterAll(() => {
  channel.close();
  rmSync(settings, { recursive: true });
});

const project = (folder: string, name: string) => ({
  [`${folder}/pyproject.toml`]: '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n',
  [`${folder}/backend.py`]: readFileSync(backend, 'utf8'),
  [`${folder}/src/${name}.py`]: `value = "${name}"`,
});
const canRun = python !== '' && findSystemTool('micromamba') !== null && process.platform !== 'win32';

describe.skipIf(!canRun)('an environment file', { timeout: 300_000 }, () => {
  const { folder, machine } = household(['ada', 'bob'], {
    build: (name, home) => new NodeProcess({ name, home, environment, flags: ['--slots', '2'] }),
  });

  it('installs what pip installs from lists, links, wheels and projects, in and outside the folder', async () => {
    const lines = ['-r ../lists/main.txt', '-e ..', '../../other lib', '../dist/direct-1-py3-none-any.whl'];
    const { sh } = await folder({
      ...project('study', 'own'),
      ...project('other lib', 'other'),
      'study/.gitignore': 'dist\n',
      'study/envs/environment.yml': JSON.stringify({
        dependencies: [{ pip: lines }],
        variables: { A: '{index}', B: 'file' },
      }),
      'study/envs/local.txt': lines.join('\n'),
      'study/lists/main.txt': '--no-index --find-links="../../my wheels"\n-c limits.txt\nlinked \\\n >=1 # any\n',
      'study/lists/limits.txt': 'linked<2',
      'study/show.py':
        'import os, own, other, direct, linked\nprint(own.value, other.value, direct.value, linked.value, os.environ["A"], os.environ["B"])',
    });
    await sh(`${wheel} 'my wheels' linked 1 one; ${wheel} 'my wheels' linked 2 two; ${wheel} study/dist direct 1 direct
      ${makeVenv} venv; git init -q study; cd study/envs; ../../venv/bin/python -m pip install -r local.txt`);
    const local = () => sh('A={index} B=flag venv/bin/python -B study/show.py');
    expect(await local()).toBe('own other direct one {index} flag');
    const flags = '--on bob --env B=flag --with';
    expect(await sh(`cd study; skein run --only-named ${flags} envs/environment.yml -- python show.py`)).toBe(
      await local(),
    );
    const here = `cd study/lists; skein here ${flags} ../envs/environment.yml --setup 'python -Bc "import linked"; cat limits.txt # after pip' -- python -B ../show.py`;
    expect(await sh(here)).toBe(await local());
    await sh(`echo 'value = "edited"' > study/src/own.py`);
    const again = await sh(`${here} 2>&1`);
    expect(again).toContain(await local());
    expect(again).not.toContain('Successfully installed');
    expect(await sh(`${wheel} study/dist direct 1 rebuilt; ${here}`)).toContain('other rebuilt one');
    expect(await sh('find . -name ".skein-*"')).toBe('');
  });

  it('may be a requirements.txt, for many tasks and for the Executor, and changes no other job', async () => {
    const { sh, cwd } = await folder({
      'requirements.txt': '--no-index\n-f wheels\nlinked\n',
      'broken.txt': '--no-index\nnosuch\n',
      'main.py': `import pathlib, skein
with skein.Executor(1, packages=pathlib.Path("requirements.txt"), on="bob") as pool:
    print(pool.submit(eval, "__import__('linked').value").result())`,
    });
    const submit = `skein submit --only-named --wait --new-only --on bob --array 1-2 --with requirements.txt --stdout {index}.out -- python -c 'import linked; print(linked.value)'`;
    expect(await sh(`${wheel} wheels linked 1 one; ${submit} >&2; cat *.out`)).toBe('one\none');
    expect(await sh(`${submit} 2>&1`)).toContain('Nothing is new');
    expect(await sh(`PYTHONPATH=${join(import.meta.dirname, '../../../python')} ${python} -B main.py`)).toBe('one');
    expect(await sh('! skein run --only-named --on bob --with python,pip -- python -c "import linked" 2>&1')).toContain(
      'No module',
    );
    expect(await sh('! skein run --only-named --on bob --with broken.txt --setup "true; true" -- true 2>&1')).toContain(
      'nosuch',
    );

    const accept = `skein --home ${machine('bob').home} accept commands --from everyone`;
    await sh(`${accept} --ask`);
    const { job } = await machine().api.tasks.submit({ argv: ['true'], cwd, with: ['requirements.txt'], on: 'bob' });
    await expect
      .poll(async () => (await machine('bob').api.swarm.overview()).view.questions, { timeout: 20_000 })
      .toMatchObject([{ command: expect.stringContaining('python -m pip install') }]);
    await sh(`skein cancel ${job}; ${accept} --no-ask`);
  });

  it('may be a whole export from another system, and what is not honoured is named', async () => {
    const dependencies = [...libraries, 'tool=1.0=h2bbff1b_0', 'vc=14.2=h21ff451_1', { 'sel(win)': 'nosuch' }];
    const { sh } = await folder({
      'export.yml': JSON.stringify({ channels: ['bioconda'], dependencies, prefix: 'C:\\envs\\a' }),
      'needs.yml': 'channels: [bioconda]\ndependencies: [samtools]',
      'windows.yml': 'platforms: [win-64]\ndependencies: [tool]',
    });
    expect(await sh('skein run --only-named --with export.yml -- tool 2>notices')).toBe('1.0');
    expect(await sh('cat notices')).toMatch(/not used: bioconda.*export.yml: prefix.*anew: tool, vc/s);
    expect(await sh('! skein run --only-named --with needs.yml -- true 2>&1')).toMatch(
      /“samtools”.*not from bioconda/s,
    );
    expect(await sh('! skein run --only-named --with windows.yml -- tool 2>&1')).toContain(
      'platforms of the environment file',
    );
    expect(await sh('skein submit --only-named --dry-run --gpus 1 --with tool -- tool 2>&1 || true')).toContain(
      'lack CUDA',
    );
    expect(await sh('! skein run --only-named --with "tool>=>1" -- tool 2>&1')).toContain('Examples: ffmpeg');
    expect([...channel.asked]).toEqual(['conda-forge']);
  });

  it('is refused if a folder of wheels cannot be listed', async () => {
    const { sh } = await folder({ 'requirements.txt': '--no-index\n--find-links wheels\nlinked', wheels: '' });
    expect(await sh('! skein submit --with requirements.txt -- true 2>&1')).toMatch(/wheels.*not a directory/);
  });

  it('keeps its versions, which `show` lists, until it is solved again', async () => {
    const { sh } = await folder();
    const shown = (flag = '') => sh(`skein show $(skein submit --wait --on bob --with tool ${flag} -- tool)`);
    channel.unlisted.add('tool-2.0-0.conda');
    expect(await shown('--solve-again')).toContain('tool=1.0');
    channel.unlisted.clear();
    expect(await shown()).toContain('tool=1.0');
    expect(await shown('--solve-again')).toContain('tool=2.0');
    channel.offline.add('all');
    expect(await sh('! skein run --with tool --solve-again -- tool 2>&1')).toContain('no machine could download');
    expect(await shown()).toContain('tool=2.0');
  });
});
