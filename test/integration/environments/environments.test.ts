import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { macVersionForLinux, testedMicromamba } from '../../../scripts/package/bundled-micromamba.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { installerFiles } from '../../../src-main/services/environments/micromamba-release.ts';
import { matchesPin } from '../../../src-main/services/environments/package-cache.ts';
import { ownPlatform } from '../../../src-main/services/environments/package-downloader.ts';
import { household } from '../large-work/household.ts';
import { localChannel } from './local-channel.ts';

const micromamba = findSystemTool('micromamba');
const [pinned] = installerFiles[ownPlatform ?? 'linux-64'];
const isPinned = pinned !== undefined && (await matchesPin(micromamba, pinned));
const hasSandbox = spawnSync('bwrap', ['--unshare-all', '--ro-bind', '/', '/', 'true']).status === 0;
const outside = mkdtempSync(join(tmpdir(), 'skein-environments-'));
const script = (text: string) => `#!/bin/sh\n${text}\n`;
const program = (name: string, text = `echo ${name}`) => ({ name, files: { [`bin/${name}`]: script(text) } });
const withScript = (name: string, text: string) => ({
  name,
  files: { ...program(name).files, [`bin/.${name}-post-link.sh`]: script(text) },
});

const channel = await localChannel([
  { name: 'words', files: { 'etc/conda/activate.d/words.sh': 'export GREETING=hello\n' } },
  { ...program('greet', 'echo "$GREETING 1 $*"'), depends: ['words'] },
  { ...program('greet', 'echo "$GREETING 2 $*"'), depends: ['words'], version: '2.0' },
  withScript('counted', `echo "$PREFIX" >> ${outside}/installs`),
  withScript(
    'slow',
    `touch "$PREFIX/half"; [ -e ${outside}/go ] || { touch ${outside}/installing; sleep 100; }; rm "$PREFIX/half"`,
  ),
  withScript('nosy', `touch ${outside}/escaped; true`),
  program('unloadable', 'echo "libmissing.so: cannot open shared object file" >&2; exit 127'),
  program('picky', '[ "${HOME#*/cy/}" = "$HOME" ] || exit 127; echo picky'),
  ...['relayed', 'replaced', 'guarded', 'unreached', 'retried', 'moved'].map((name) => program(name)),
  program('tesseract', `[ "$1" != --list-langs ] && echo downloaded || printf 'eng\\ndeu\\n'`),
]);

/** ada has an old Tesseract, and bob the micromamba of a Mac. cy has no micromamba, if the others can give it theirs. */
function build(name: string, home: string) {
  const user = join(outside, name);
  mkdirSync(join(user, 'bin'), { recursive: true });
  writeFileSync(join(user, '.condarc'), `channel_alias: ${channel.address(name)}\n`);
  for (const tool of [
    'sh',
    'bash',
    'cat',
    'touch',
    'rm',
    'sleep',
    'bwrap',
    'nsenter',
    'grep',
    ...(name === 'cy' && isPinned ? [] : ['micromamba']),
  ])
    symlinkSync(
      (name === 'bob' && tool === 'micromamba' ? testedMicromamba(macVersionForLinux) : null) ??
        findSystemTool(tool) ??
        'missing',
      join(user, 'bin', tool),
    );
  if (name === 'ada')
    writeFileSync(join(user, 'bin', 'tesseract'), script('[ "$1" != --list-langs ] && echo installed || echo eng'), {
      mode: 0o755,
    });
  const environment = {
    HOME: user,
    PATH: join(user, 'bin'),
    CONDARC: '',
    MAMBARC: '',
    SKEIN_MICROMAMBA_RELEASES: channel.address(name),
  };
  return new NodeProcess({ name, home, environment, flags: ['--slots', '2'] });
}

afterAll(() => {
  channel.close();
  rmSync(outside, { recursive: true, force: true });
});

describe.skipIf(micromamba === null || process.platform === 'win32')('a job with packages', { timeout: 60_000 }, () => {
  const { folder, machine, tasksOf } = household(['ada', 'bob', 'cy'], { build });
  const sh = async (text: string, files = {}) => (await folder(files)).sh(text);
  const failing = (command: string) => sh(`if ${command} 2>&1; then exit 1; fi`);
  const downloadsOf = (name: string) => channel.downloads.filter((line) => line.includes(` ${name}-`));
  const environmentsOn = async (name: string) =>
    (await machine(name).api.disk.kept()).workspaces?.map(({ packages }) => packages?.join(' '));
  afterEach(() => {
    channel.offline.clear();
    channel.answers.clear();
  });

  it('runs on machines without internet or micromamba, after one download, and leaves their users’ files alone', async () => {
    channel.offline.add('bob').add('cy');
    for (const name of ['ada', 'bob', 'cy'])
      expect(await sh(`skein run --on ${name} --with greet -- greet ${name}`)).toBe(`hello 2 ${name}`);
    channel.offline.add('ada');
    expect(await sh('skein run --on cy --with greet -- sh -c "greet again"')).toBe('hello 2 again');
    channel.offline.clear();
    expect(await sh(`skein --home ${machine('bob').home} run --on cy --with greet -- greet`)).toBe('hello 2');
    expect([...downloadsOf('greet'), ...downloadsOf('words')]).toEqual([
      'ada greet-2.0-0.conda',
      'ada words-1.0-0.conda',
    ]);
    for (const name of ['ada', 'bob', 'cy'])
      expect(readdirSync(join(outside, name)).sort()).toEqual(['.condarc', 'bin']);
  });

  it('takes versions and environment files, in a project and with a set-up', async () => {
    const files = {
      'environment.yml': '\ufeffchannels: [conda-forge]\r\ndependencies:\r\n  - Greet = 1.0\r\n',
      'sub/a': '',
    };
    const command = `skein here --on bob --with ../environment.yml --setup 'greet > "$CONDA_PREFIX/made"' -- sh -c 'cat "$CONDA_PREFIX/made"'`;
    const { sh: inProject } = await folder(files);
    expect(await inProject(`git init -q; cd sub; ${command}`)).toBe('hello 1');
    expect(
      await sh(`skein run --on bob --with greet=1.0 --env GREETING=hi -- sh -c 'greet; [ ! -e "$CONDA_PREFIX/made" ]'`),
    ).toBe('hi 1');
  });

  it('is installed once when tasks arrive together, and separately for each submitter', async () => {
    await sh(
      `skein submit --wait --on bob --array 1-8 --with counted -- sh -c 'counted; rm -f "$CONDA_PREFIX/x"; touch "$CONDA_PREFIX/changed"'`,
    );
    await sh(
      `skein --home ${machine('cy').home} run --on bob --with counted -- sh -c '[ ! -e "$CONDA_PREFIX/changed" ]'`,
    );
    const prefixes = readFileSync(join(outside, 'installs'), 'utf8').trim().split('\n');
    expect([prefixes.length, new Set(prefixes).size]).toEqual([2, 2]);
  });

  it('is downloaded by a member for a submitter that has no internet, unless the submitter distrusts it', async () => {
    channel.offline.add('ada').add('cy');
    await machine('ada').api.policy.set({ accepts: { from: 'nobody' } });
    expect(await failing('skein run --with relayed -- relayed')).toContain('no machine could download the packages');
    await machine('ada').api.policy.set({ accepts: { from: 'everyone' } });
    expect(await sh('skein run --on cy --with relayed -- relayed')).toBe('relayed');
    expect(downloadsOf('relayed')).toEqual(['bob relayed-1.0-0.conda']);
  });

  it('is downloaded by the next member if one gets a login page and another a damaged file', async () => {
    const submit = `skein --home ${machine('bob').home} run --on bob --with retried -- retried`;
    for (const name of ['ada', 'bob', 'cy']) channel.answers.set(name, (response) => response.end('<html>Log in'));
    expect(await failing(submit)).toContain('the server sent something other than retried-1.0-0.conda');
    channel.answers.set('bob', (response, archive) => response.end(archive.with(10, 7))).delete('cy');
    expect(await sh(submit)).toBe('retried');
    expect(downloadsOf('retried')).toEqual(['cy retried-1.0-0.conda']);
  });

  it('comes from another mirror as soon as the settings name it', async () => {
    const submit = 'skein run --on ada --with moved -- moved';
    const use = (name: string) =>
      writeFileSync(join(outside, 'ada', '.condarc'), `channel_alias: ${channel.address(name)}\n`);
    onTestFinished(() => use('ada'));
    for (const name of ['ada', 'bob', 'cy']) channel.answers.set(name, (response) => response.writeHead(401).end());
    expect(await failing(submit)).toContain('Put NAME:PASSWORD@');
    use('other');
    expect(await sh(submit)).toBe('moved');
  });

  it('is refused before anything runs if a package is unknown, replaced or out of reach', async () => {
    const jobs = async () => (await machine().api.tasks.list()).view.jobs.length;
    const before = await jobs();
    expect(await failing('skein run --with nosuch -- true')).toContain('conda-forge has no package “nosuch” for');
    expect(await failing('skein run --with greet=9 -- true')).toContain('conda-forge has no package “greet =9”');
    expect(await failing('skein run --with bioconda::samtools -- true')).toContain('not from bioconda');
    channel.archives.get('noarch/replaced-1.0-0.conda')?.fill(7, 10, 12);
    expect(await failing('skein run --with replaced -- true')).toContain(
      'replaced-1.0-0.conda does not have its pinned SHA-256',
    );
    channel.offline.add('ada').add('bob').add('cy');
    expect(await failing('skein run --with unreached -- true')).toContain('no machine could download the packages');
    expect(await jobs()).toBe(before);
  });

  it('leaves out a machine on which the packages do not start, and fails with the cause if that is all of them', async () => {
    const job = await sh('skein submit --wait --array 1-12 --policy round-robin --with picky -- picky');
    const tasks = await tasksOf(job);
    expect(tasks.map(({ attempts }) => attempts.at(-1)?.node.name)).not.toContain('cy');
    expect(await sh(`skein explain ${job}`)).toContain('could not install picky');
    expect(await failing('skein run --with unloadable -- unloadable')).toContain('libmissing.so: cannot open');
    for (const name of ['ada', 'bob', 'cy']) expect(await environmentsOn(name)).not.toContain('unloadable');
  });

  it('never uses an installation that was interrupted', async () => {
    const job = await sh(`skein submit --on bob --with slow -- sh -c 'slow; [ ! -e "$CONDA_PREFIX/half" ]'`);
    await expect.poll(() => existsSync(join(outside, 'installing')), { timeout: 30_000 }).toBe(true);
    await expect.poll(async () => (await tasksOf(job))[0]?.reason, { timeout: 10_000 }).toBe('installing slow on bob');
    for (const name of ['ada', 'bob', 'cy'])
      await expect
        .poll(async () => (await machine(name).api.tasks.show({ selector: job })).view.job.status, { timeout: 10_000 })
        .toMatchObject({ kind: 'installing', text: 'Installing slow on bob', counts: { running: 0, starting: 1 } });
    await machine('bob').kill();
    writeFileSync(join(outside, 'go'), '');
    await machine('bob').start();
    expect(await sh(`skein wait ${job} >/dev/null; skein logs ${job}`)).toBe('slow');
  });

  it('is not installed where the owner allows only some programs, and waits where the owner wants to be asked', async () => {
    const asBob = `skein --home ${machine('bob').home}`;
    await sh(`${asBob} accept commands --from everyone --only guarded`);
    const submission = { argv: ['guarded'], cwd: outside, onlyNamed: true, with: ['guarded'], on: 'bob' };
    const bob = async () =>
      (await machine().api.tasks.preview(submission)).machines.find(({ node }) => node.name === 'bob');
    await expect.poll(bob).toMatchObject({ able: false, reason: expect.stringContaining('only') });
    await sh(`${asBob} accept commands --from everyone --only any --ask`);
    const { job } = await machine().api.tasks.submit(submission);
    const questions = async () => (await machine('bob').api.swarm.overview()).view.questions;
    await expect
      .poll(questions, { timeout: 10_000 })
      .toMatchObject([{ command: 'micromamba install guarded && guarded' }]);
    expect(await environmentsOn('bob')).not.toContain('guarded');
    await sh(`${asBob} accept commands --from everyone --no-ask`);
    expect(await sh(`skein wait ${job} >/dev/null; skein logs ${job}`)).toBe('guarded');
  });

  it.skipIf(!hasSandbox)('is installed and run in the sandbox', async () => {
    await machine('bob').api.sandbox.set({ on: true });
    expect(await sh('skein run --on bob --with nosy,greet -- greet boxed')).toBe('hello 2 boxed');
    await machine('bob').api.sandbox.set({ on: false });
    expect(existsSync(join(outside, 'escaped'))).toBe(false);
  });

  it('uses a suitable installed program, and downloads one only when asked to', async () => {
    const preview = (uses: string) =>
      machine().api.tasks.preview({ argv: ['tesseract'], cwd: outside, onlyNamed: true, uses: [uses] });
    const german = await preview('tesseract[eng+deu]');
    expect(Object.fromEntries(german.machines.map(({ node, missing }) => [node.name, missing]))).toEqual({
      ada: ['tesseract[deu]'],
      bob: ['tesseract'],
      cy: ['tesseract'],
    });
    expect(german.offer).toMatchObject({ name: 'Tesseract', isRequired: true });
    expect((await preview('tesseract[eng]')).offer).toMatchObject({ isRequired: false });
    expect(await sh('skein run --uses "tesseract[eng]" -- tesseract x')).toBe('installed');
    expect(await failing('skein submit --wait --yes --on bob --uses tesseract -- tesseract x')).toContain('--download');
    expect(downloadsOf('tesseract')).toEqual([]);

    expect(await sh('skein run --on bob --download -- tesseract x')).toBe('downloaded');
    expect(await sh('skein run --on ada --uses "tesseract[deu]" -- tesseract x')).toBe('downloaded');
    const job = await sh('skein submit --wait --on all --uses "tesseract[eng]" -- tesseract x');
    expect((await sh(`skein logs ${job}`)).match(/installed|downloaded/g)?.sort()).toEqual([
      'downloaded',
      'downloaded',
      'installed',
    ]);
    expect((await preview('tesseract[deu]')).offer).toBeUndefined();
    expect(downloadsOf('tesseract')).toHaveLength(1);
  });

  it('runs on the machines that have a program if there is no build for the others', async () => {
    writeFileSync(join(outside, 'ada', 'bin', 'qpdf'), script('echo own'), { mode: 0o755 });
    const output = await sh('skein run --download -- qpdf x 2>&1');
    expect(output).toContain('bob is left out');
    expect(output).toMatch(/^own$/m);
    expect(await failing('skein run --on bob --download -- qpdf x')).toContain('has no package “qpdf”');
  });

  it('counts against the quota, and can be removed and installed again', async () => {
    await sh('skein run --on cy --with greet -- greet');
    expect(await sh(`skein --home ${machine('cy').home} keep`)).toMatch(/programs: greet +\d/);
    await expect.poll(async () => (await machine('cy').api.disk.free()).workspaces, { timeout: 10_000 }).toEqual([]);
    expect(await sh('skein run --on cy --with greet -- greet')).toBe('hello 2');
  });
});
