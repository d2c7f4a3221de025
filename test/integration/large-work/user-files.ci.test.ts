import { spawnSync } from 'node:child_process';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lookalikes, plant, filesIn } from '../../user-files.ts';
import { UserShell } from '../docs/user-shell.ts';
import { systemdUnit } from '../../../src-main/hosts/cli/daemon/autostart.ts';

const start = 'skein daemon start --listen 127.0.0.1 --no-mdns';

/** A user whose home has a space in its path, so that workspaces go to the cache folder. */
async function user() {
  const shell = await UserShell.create();
  const cwd = await shell.folderWith({ 'in/a.txt': 'a\nb\n', '../bin/systemctl': '#!/bin/sh\nexit 1' });
  const home = join(shell.home, 'big disk');
  const sh = (script: string) => shell.run(script, cwd, home);
  onTestFinished(async () => {
    await sh('skein daemon stop || true; on other skein daemon stop || true');
    await rm(shell.home, { recursive: true, force: true });
  });
  return { sh, cwd, home, userHome: shell.home };
}

describe.runIf(process.platform === 'linux')('a home among the user’s files', () => {
  it.each(['before', 'after'])('no clean-up changes files that were put there %s the first start', async (when) => {
    const { sh, cwd, home, userHome } = await user();
    const checks = when === 'before' ? [await plant(home, lookalikes)] : [];
    // The link above the task's folder fails the job.
    const work = `skein submit --wait --only-named --each-file 'in/*.txt' --into out --on-end true -- sh -c 'cp $0 copy; ln -s "$1" ../link' {} "/.$PWD" || test $? = 10
      skein here -- cat in/a.txt`;
    await sh(`${start}; skein init own; ${work}; skein submit --every 1d -- true`);
    const caches = join(userHome, '.cache', 'skein');
    const [cache = ''] = await readdir(caches);
    if (when === 'after') checks.push(await plant(home, lookalikes));
    checks.push(
      await plant(caches, ['notes.txt', `${cache}/project/notes.txt`]),
      await plant(cwd, ['in/.mine', 'out/mine/notes.md', 'beside.md']),
      await plant(userHome, ['big disk.old/content/notes.txt', '.cache/other/notes.txt']),
    );
    for (const step of [
      `skein daemon stop; ${start}; ${work}`,
      'skein keep --free',
      'skein remove 1',
      'skein recover new-swarm second --yes',
      'for swarm in 3 4 5 6; do skein leave --yes; skein init $swarm; done',
      `${work}; skein daemon stop; ${start}; skein plans | grep -i paused`,
      'skein uninstall',
      'skein uninstall --delete-data',
    ]) {
      await sh(step);
      for (const check of checks) await check();
    }
    expect(await filesIn(home)).toEqual(lookalikes.toSorted());
    expect(await filesIn(caches)).toEqual(['notes.txt', `${cache}/project/notes.txt`]);
  });

  it('a folder that was avoided stays the user’s, even if it looks like Skein’s', async () => {
    const { sh, home } = await user();
    const names = [
      'attempts/1.0.1/stderr',
      'attempts/1.0.1/stdout',
      'attempts/1.0.1/work/a',
      `content/ab/${'ab'.repeat(32)}`,
    ];
    await plant(home, names);
    await sh(`${start}; skein init own; skein daemon stop; ${start}; skein keep --free; skein uninstall --delete-data`);
    expect(await filesIn(home)).toEqual(names);
  });

  it('Skein’s own files are no inputs, and the user’s files among them are', async () => {
    const { sh, home } = await user();
    await sh(`${start}; skein init own; skein run -- cat in/a.txt`);
    await plant(home, lookalikes);
    for (const command of ['here', 'run --input .']) {
      const sent = await sh(`cd "$SKEIN_HOME"; skein ${command} -- find . -type f -printf '%P\\n'`);
      expect(sent.trim().split('\n').sort()).toEqual(lookalikes.toSorted());
    }
    await expect(sh(`cd; skein submit --each-file '**/stdout' --exclude 'logs-*' -- true`)).rejects.toThrow(
      'Nothing matches',
    );
  });

  it('uninstalling one home leaves another’s start at login', async () => {
    const { sh, home } = await user();
    const unit = '~/.config/systemd/user/skein.service';
    await sh(`printf '#!/bin/sh\\n' > ~/bin/systemctl; ${start}; mkdir -p "$(dirname ${unit})"
      cat > ${unit} <<'END'\n${systemdUnit(['node', '--home', home], {})}END`);
    expect(await sh(`on other skein uninstall 2>&1; test -e ${unit}`)).toContain(home);
    await sh(`skein uninstall; test ! -e ${unit}`);
  });

  it.runIf(spawnSync('unshare', ['-rm', 'true']).status === 0)(
    'a file that a full disk cut short is no result',
    async () => {
      const { sh, cwd } = await user();
      const said = await sh(`unshare -rm bash -e <<'END'
      mkdir ~/small; mount -t tmpfs -o size=600m disk ~/small; export SKEIN_HOME=~/small/home
      { ${start}; skein init own
      skein submit --once --wait --output song -- sh -c 'cat /dev/zero >fill 2>&-; echo la >song; sleep .2; rm fill' || true
      skein show 1; skein daemon stop; } < /dev/null\nEND`);
      expect(said).toContain('the disk filled up while the task ran');
      expect(await readdir(cwd)).not.toContain('song');
    },
  );

  it.runIf(spawnSync('unshare', ['-rm', 'true']).status === 0)(
    'a schedule’s results wait for their disk, and a mount in a workspace is spared',
    async () => {
      const { sh, cwd } = await user();
      const said = await sh(`export -f eventually; unshare -rm bash -ex <<'END'
      mkdir ~/disk ~/usb; mount -t tmpfs disk ~/disk; mount --bind ~/disk ~/usb
      { ${start}; skein init own; skein submit --every 1d --into ~/usb/out -- cp in/a.txt copy
      umount ~/usb; skein plan now 1; eventually sh -c 'skein show 1 2>&1 | grep "is missing"'; test ! -e ~/usb/out
      mount --bind ~/disk ~/usb; skein wait 1; cmp in/a.txt ~/disk/out/copy
      skein here --real-home -- sh -c 'mkdir lib; mount --bind ~/disk lib'; rm -r lib; ! skein here --real-home -- true 2>&1
      skein uninstall --delete-data; cp ~/disk/out/copy kept; } < /dev/null\nEND`);
      expect(said).toContain('Unmount it');
      expect(await readdir(cwd)).toContain('kept');
    },
  );

  it('files to which a task has linked stay where they are', async () => {
    const { sh, userHome } = await user();
    await sh(`mkdir ~/data; head -c 5000000 /dev/urandom > ~/data/film; ${start}; skein init own
      skein run --real-home --into ~/results --output 'out/*' -- sh -c 'ln -s ~/data out'
      cmp ~/data/film ~/results/out/film
      skein run --real-home --no-output --input in -- sh -c 'cd ..; rm -r work; ln -s ~/data work'
      skein here --real-home --no-apply -- sh -c 'copy=$PWD; cd ..; rm -r "$copy"; ln -s ~/data "$copy"'
      skein here -- cat in/a.txt
      skein uninstall --delete-data`);
    expect(await readdir(join(userHome, 'data'))).toEqual(['film']);
  });

  it('a file with one of Skein’s names is refused before anything is touched', async () => {
    const { sh, home } = await user();
    for (const names of [
      ['node.lock', 'node.log'],
      ['identity.key', 'reserve', 'table.json'],
    ]) {
      const check = await plant(home, names);
      for (const command of [start, 'skein daemon run']) {
        const said = await sh(`! ${command} 2>&1`);
        for (const name of names) expect(said).toContain(name);
      }
      await sh('! skein uninstall --delete-data');
      await check();
      expect(await filesIn(home)).toEqual(names);
      await rm(home, { recursive: true });
    }
  });

  it('the only admin’s key is guarded whether or not its node runs', async () => {
    const { sh, home } = await user();
    await sh(`${start}; on other ${start} --name other; skein init own
      on other skein join "$(skein invite --yes | grep -o 'skein://[^ ]*')"`);
    // If it ran when the admin stops, it might get the vote, and be needed for that.
    await sh('on other skein daemon stop');
    const refusal = /exit code 6.*only admin.*--force/s;
    await expect(sh('skein uninstall --delete-data')).rejects.toThrow(refusal);
    expect(await sh('skein uninstall 2>&1')).toContain('only admin');
    await expect(sh('skein uninstall --delete-data')).rejects.toThrow(refusal);
    expect(await readdir(home)).toContain('identity.key');
    expect(await sh('skein uninstall --delete-data --force 2>&1')).toContain('only admin');
    await expect(readdir(home)).rejects.toThrow('ENOENT');

    await sh(`mkdir -p ~/other/kept-results; echo '{"kind":"results"}' > ~/other/kept-results/1.0.1.7`);
    await expect(sh('on other skein uninstall --delete-data')).rejects.toThrow(/exit code 6.*only copy/s);
  });

  it('the jobs of an earlier swarm are not confused with those of the next', async () => {
    const { sh } = await user();
    const deploy = (flag: string) =>
      `skein submit --real-home --wait ${flag} --input conf -- sh -c 'cat conf > ~/deployed'`;
    await sh(`${start}; skein init old; skein submit --wait -- sh -c 'echo x > old.log'; mv old.log old.away
      skein submit --name report --every 1d --gather 1 -- cat {results}
      echo 1 > conf; ${deploy('--new-only')}; echo 22 > conf; ${deploy('')}
      skein leave --yes; skein init new
      echo y > new.log; skein submit --watch '*.log' -- cp {} {stem}.out; eventually test -e new.out
      mv old.away old.log; eventually test -e old.out
      echo 1 > conf; ${deploy('--new-only')}; cmp conf ~/deployed`);
    await expect(sh('skein plan now report')).rejects.toThrow('job 1 of a swarm that this machine has left');
    const build = (version: number) =>
      `skein submit --only-named --wait --new-only --setup 'echo ${version} > ver' --output built -- cp ver built >&2`;
    expect(await sh(`${build(1)}; ${build(2)}; cat built`)).toBe('2\n');
  });

  it('a machine takes its name, schedules and watched folders into the next swarm, paused', async () => {
    const { sh } = await user();
    const plans = async () => JSON.parse(await sh('skein plans --json')).items;
    await sh(`${start}; skein init old; skein peer rename attic
      skein submit --name nightly --every 1d -- true
      skein submit --name inbox --watch 'in/*.txt' --output '{stem}.out' -- cp {} {stem}.out
      eventually test -e a.out; skein wait last`);
    expect(await sh('skein leave --yes 2>&1')).toMatch(/paused.*nightly, inbox/);
    const joined =
      await sh(`echo b > in/b.txt; skein daemon stop; ${start}; on other ${start} --name other; on other skein init new
      skein join "$(on other skein invite --yes | grep -o 'skein://[^ ]*')" 2>&1`);
    expect(joined).toMatch(/nightly, inbox.*skein plan resume/);
    expect(await sh('on other skein peer ls')).toContain('attic');
    expect(await plans()).toMatchObject(['nightly', 'inbox'].map((name) => ({ name, state: 'paused', runs: [] })));
    expect(
      await sh('rm a.out; skein plan resume inbox >&2; eventually test -e b.out; skein wait last >&2; ls *.out'),
    ).toBe('b.out\n');
  });
});
