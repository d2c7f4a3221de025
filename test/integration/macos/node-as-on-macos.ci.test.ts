import { mkdir, open, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { isProcessAlive } from '../../../src-main/hosts/process-alive.ts';
import { root, UserShell } from '../docs/user-shell.ts';
import { accessListName, attributesOf, setAttributes } from './koffi.ts';

const canRun = process.platform === 'linux' && ['python3', 'ps', 'lsof'].every((tool) => findSystemTool(tool) !== null);

describe.skipIf(!canRun)('a node that takes the branches for macOS', { timeout: 120_000 }, () => {
  let shell: UserShell;
  let folder: string;
  const macNode = `node --import '${join(import.meta.dirname, 'as-macos.ts')}'`;
  const macSkein = `env -u SKEIN_HOME ${macNode} ~/bin/skein`;
  const sh = (script: string) => shell.run(script, folder, join(shell.home, 'Library/Application Support/skein'));
  const read = (name: string) => readFile(join(shell.home, name), 'utf8');
  const untilGone = (name: string) =>
    expect.poll(async () => isProcessAlive(Number(await read(name))), { timeout: 30_000 }).toBe(false);
  /** Runs a module in which `load` imports from `src-main`. */
  async function evaluate(code: string): Promise<string> {
    await writeFile(join(folder, 'main.mjs'), `const load = (path) => import('${root}src-main/' + path);${code}`);
    return sh(`${macNode} main.mjs`);
  }

  beforeAll(async () => {
    shell = await UserShell.create();
    folder = await shell.folderWith({
      // Starts a process in a session of its own, which writes its pid to ~/$1.
      'detach.sh': `f=~/$1; shift; setsid "$@" sh -c "echo \\$\\$ >$f; exec sleep 100" >&- 2>&- &
        until [ -s $f ]; do sleep 0.01; done; [ $# = 0 ] || wait`,
    });
    await sh(`touch ~/tool-calls; ${macSkein} service on; skein init home`);
  }, 120_000);

  afterAll(async () => {
    await sh('skein daemon stop');
    shell.stopAll();
    await rm(shell.home, { recursive: true, force: true });
  });

  it('gives a task a UTF-8 locale, and standard input from where the shell has left it', async () => {
    const run = `${macSkein} run --only-named --needs os=macos -- sh -c 'echo $LANG; cat'`;
    expect(await sh(`seq 3 >lines; { read first; ${run}; } <lines`)).toBe('en_US.UTF-8\n2\n3\n');
  });

  it('matches and sends a project’s names composed, and writes to them as Finder has spelled them', async () => {
    const finder = (text: string) => text.normalize('NFD');
    const project = await shell.folderWith({
      '.gitignore': 'Verträge/\n',
      [finder('Verträge/secret')]: 'secret',
      [finder('Büro/Bär.txt')]: 'old\n',
      [finder('Büro/Möwe.txt')]: 'bird\n',
    });
    const inProject = (script: string) => sh(`cd ${project}; ${script}`);
    const files = 'find * -type f | sort';
    expect(await inProject(`skein here --gitignore -- sh -c '${files}'`)).toBe('Büro/Bär.txt\nBüro/Möwe.txt\n');
    expect(await inProject(`skein here --gitignore -- cat ${finder('Büro/Bär.txt')}`)).toBe('old\n');
    expect(await inProject(`skein here --gitignore -- echo ${finder('Öl')}`)).toBe(finder('Öl\n'));

    const each = `skein here --gitignore --new-only --each-file '*/*ä*.txt' -- sh -c 'echo {stem}; cp {file} {noext}.out'`;
    expect(await inProject(`${each}; ${each}`)).toBe('Bär\n');
    await inProject(
      `skein here --gitignore --apply -- sh -c 'echo new > Büro/Bär.txt; mv Büro/Möwe.txt Büro/gull.txt'`,
    );
    expect((await inProject(files)).trim().split('\n').sort()).toEqual(
      [finder('Büro/Bär.txt'), `${finder('Büro')}/Bär.out`, finder('Büro/gull.txt'), finder('Verträge/secret')].sort(),
    );
    expect(await inProject(`cat ${finder('Büro/Bär.txt')}`)).toBe('new\n');
  });

  it('tells an open database from one that Apple’s SQLite has closed, which keeps an empty log', async () => {
    const project = await shell.folderWith({
      'add.py': `import sqlite3
database = sqlite3.connect("a.db")
database.executescript("pragma journal_mode=wal; create table if not exists t(x); insert into t values(1)")
print(database.execute("select count(*) from t").fetchone()[0])
database.close()`,
    });
    const inProject = (script: string) => sh(`cd ${project}; ${script}`);
    const add = 'skein here --gitignore -- python3 add.py 2>&1';
    await inProject('python3 add.py; touch a.db-wal; head -c 32768 /dev/zero > a.db-shm');
    {
      await using _connection = await open(join(project, 'a.db-wal'), 'r+');
      expect(await inProject(`${add} || true`)).toMatch(/This database is open.*a\.db was kept/s);
    }
    expect(await inProject(add)).not.toContain('is open');
    expect(await inProject('python3 add.py')).toBe('3\n');
  });

  it('keeps the tags and the access list of an edited file, and of its copy for undo', async () => {
    // The second hard link rules out an undo copy by link, as another disk does.
    const project = await shell.folderWith({ notes: 'old\n' });
    const notes = join(project, 'notes');
    const attributes = { 'user.tags': 'Red', [accessListName]: 'anna allow read' };
    setAttributes(notes, attributes);
    await sh(`cd ${project}; ln notes ~/second-name; skein here --gitignore -- sh -c 'echo new >notes'`);
    expect([await readFile(notes, 'utf8'), attributesOf(notes)]).toEqual(['new\n', attributes]);

    await sh(
      `cd ${project}; ln notes ~/third-name; skein here --gitignore -- rm notes; [ ! -e notes ]; skein undo last --yes`,
    );
    expect([await readFile(notes, 'utf8'), attributesOf(notes)]).toEqual(['new\n', attributes]);
  });

  it('kills what a task leaves in another session', async () => {
    await sh('skein run --only-named --real-home -- sh detach.sh left');
    await untilGone('left');
  });

  it('waits for a writer that has let go of the output, and stops an idle process', async () => {
    const run = (script: string) => `skein run --only-named -- sh -c '${script}'`;
    const writer = '(for n in 1 2 3 4 5 6 7 8; do sleep 0.3; echo $n; done > late) > /dev/null 2>&1 &';
    expect(await sh(`${run(writer)}; wc -l < late`)).toBe('8\n');
    expect(await sh(run('sleep 1000 > /dev/null 2>&1 & echo done'))).toBe('done\n');
  });

  it('finds what a task has moved to the folder of mktemp, which ignores TMPDIR', async () => {
    const output = await evaluate(`
      const { execSync } = await import('node:child_process');
      const { strayInLastingPlaces } = await load('services/jobs/run/attempt/stray-files.ts');
      const { runTool } = await load('adapters/process/local-tool.ts');
      const startedAt = (await import('node:fs')).statSync('main.mjs').ctimeMs;
      execSync(\`mkdir ~/T; cd ~/T; mkdir tmp.0123456789 empty.0123456789 other; touch lock.0123456789
        echo data | tee tmp.0123456789/a.csv job.abcdefghij other/b.csv\`);
      const search = (startedAt) =>
        strayInLastingPlaces({ path: 'none', caches: 'none', startedAt, isConfined: false }, ['a.csv'], runTool);
      const found = [await search(startedAt), await search(Infinity)];
      console.log(JSON.stringify(found.map((files) => files.map(({ path }) => path).sort())));`);
    expect(JSON.parse(output)).toEqual([['job.abcdefghij', 'tmp.0123456789'], []]);
  });

  it('frees a lock only when nothing of its task is left', async () => {
    await sh('skein run --lock printer --only-named --real-home -- sh detach.sh locked');
    expect(isProcessAlive(Number(await read('locked')))).toBe(false);
  });

  it('kills a hidden child of a command that loses its lock', async () => {
    await sh(`${macSkein} lock door -- sh -c 'echo $SKEIN_FENCING_TOKEN >~/token; sh detach.sh holder env -i' &
      eventually test -s ~/holder
      skein lock force door --reason stuck --token $(cat ~/token); wait $! || [ $? = 5 ]`);
    await untilGone('holder');
  });

  it('keeps a workspace in Caches, and ignores files in any letter case', async () => {
    const output = await sh(`mkdir project; cd project; git init -q; echo '*.log' >.gitignore; touch code BUILD.LOG
      ${macSkein} here --gitignore -- ls`);
    expect(output).toBe('code\n');
    expect(await sh('find ~/Library/Caches/skein -name code')).toMatch(/\/workspaces-.*\/code\n/);
  });

  it('names the setting for the local network when a connection fails', async () => {
    const output = await evaluate(`const { english } = await load('../shared/language/message.ts');
      console.log(english((await load('adapters/libp2p/local-network-hint.ts')).localNetworkHint));`);
    expect(output).toContain('Local Network');
  });

  it('names the setting for the local network when it turns on the launch agent', async () => {
    const output = await evaluate(`const { createAutostart } = await load('hosts/cli/daemon/autostart.ts');
      console.log(createAutostart(process.cwd(), process.env).describeLimitation());`);
    expect(output).toContain('Local Network');
  });

  it('cancels a child in another session whose environment is hidden', async () => {
    await sh(
      'job=$(skein submit --only-named --real-home -- sh detach.sh hidden env -i); eventually test -s ~/hidden; skein cancel $job',
    );
    await untilGone('hidden');
  });

  it('suspends and resumes a child in another session', async () => {
    await evaluate(`
      const exec = (await import('node:util')).promisify((await import('node:child_process')).exec);
      const until = (state) => exec('until ps -o stat= -p "$(cat ~/held)" | grep ^' + state + '; do sleep 0.05; done', { timeout: 30_000 });
      const task = await (await load('adapters/process/supervised-process.ts')).SupervisedProcess.start({
        argv: ['sh', 'detach.sh', 'held', 'env', '-i'], cwd: '.', env: { ...process.env, SKEIN_TREE: 'held.' + process.pid },
        input: { type: 'none' }, stdoutPath: 'out', stderrPath: 'err', outputBytesMax: 1000, timeoutMs: null,
      }, () => {});
      for (const state of ['S', 'T', 'S', 'T']) {
        task.setSuspended(state === 'T');
        await until(state);
      }
      task.kill(0);`);
    await untilGone('held');
  });

  it('clones a large input, and copies it if that fails', async () => {
    const job = `head -c 5000000 /dev/urandom >large; sum=$(cksum large)
      [ "$(skein run --no-output --input large -- sh -c 'cksum large; echo >>large')" = "$sum" ]; [ "$(cksum large)" = "$sum" ]`;
    await sh(job);
    expect(await read('tool-calls')).toMatch(/^xattr -c .*\/large$/m);
    await sh(`touch ~/xattr-fails; ${job}`);
  });

  it('reads the battery, the idle time, the memory and the graphics card, and never opens a bundle', async () => {
    await mkdir(join(folder, 'sent.app'));
    const output = await evaluate(`
      const probe = (await load('adapters/process/owner-activity.ts')).createOwnerActivityProbe();
      const { availableBytes } = (await load('adapters/process/machine-memory.ts')).readMachineMemory();
      const cards = await (await load('adapters/process/graphics-cards.ts')).graphicsCards();
      await (await load('adapters/process/file-manager.ts')).desktopFileManager(process).show('sent.app');
      await (await load('hosts/cli/daemon/open-browser.ts')).openInWindow('page.html', process.env);
      (await load('adapters/process/sleep-inhibitor.ts')).inhibitIdleSleep(() => process.exit(1))();
      console.log(JSON.stringify([await probe.isOnBattery(), await probe.isUserActive(), availableBytes, cards]));`);
    expect(JSON.parse(output)).toEqual([true, true, 2 ** 31, ['Apple M2']]);
    await sh('for call in "open -R sent.app" "open page.html"; do eventually grep -qx "$call" ~/tool-calls; done');
  });

  it('takes a shim for its tool only if that is installed, and never makes it open the installer', async () => {
    const shim = (marker: string) =>
      `#!/bin/sh\n# ${marker}\n[ -n "$DEVELOPER_DIR" ] && exit 1\ntouch ~/shim-ran; echo 2.50\n`;
    const disk = await shell.folderWith({
      'usr/bin/git': shim('com.apple.dt.xcode_select.tool-shim-public'),
      'usr/bin/java': shim('/System/Library/PrivateFrameworks/JavaLaunching.framework'),
      'later/git': '#!/bin/sh\necho 2.51\n',
      'developer/usr/bin/git': '',
    });
    await sh(
      `chmod +x ${disk}/usr/bin/* ${disk}/later/*; mkdir ${disk}/bin; ln -s /bin/cat /bin/sh /bin/touch ${disk}/bin`,
    );
    const ask = async (program: string, ...folders: string[]): Promise<unknown> =>
      JSON.parse(
        await evaluate(`
          const PATH = (process.env.PATH = '${['usr/bin', 'bin', ...folders].map((name) => join(disk, name)).join(':')}');
          delete process.env.JAVA_HOME;
          const { spawnWithNode } = await load('adapters/process/spawned-process.ts');
          const task = (...argv) => spawnWithNode({ argv, cwd: '.', env: { PATH, HOME: process.env.HOME }, stdin: 'ignore' })
            .then(async ({ exit }) => (await exit).exitCode, ({ code }) => code);
          console.log(JSON.stringify({
            has: await (await load('adapters/process/executable-search.ts')).hasProgram('${program}', PATH),
            version: await (await load('adapters/process/executable-version.ts')).queryVersion('${program}'),
            tool: (await (await load('adapters/process/local-tool.ts')).runTool(['${program}'], {})).failure?.code ?? 'ok',
            hook: (await (await load('adapters/process/local-tool.ts')).runTool('${program}', {})).ok,
            task: await task('${program}'),
            script: await task('sh', '-c', '${program}'),
          }));`),
      );
    const absent = { has: false, version: null, tool: 'not-found', hook: false, task: 'ENOENT', script: 1 };
    expect(await ask('git')).toEqual(absent);
    expect(await ask('java')).toEqual(absent);
    expect(await ask('git', 'later')).toEqual({
      has: true,
      version: '2.51',
      tool: 'ok',
      hook: false,
      task: 0,
      script: 1,
    });
    // An update of macOS leaves the folder without its tools.
    await sh(`echo ${disk}/later >~/developer-folder`);
    expect(await ask('git')).toEqual(absent);
    await sh('[ ! -e ~/shim-ran ]');

    await sh(`echo ${disk}/developer >~/developer-folder`);
    expect(await ask('git')).toEqual({ has: true, version: '2.50', tool: 'ok', hook: true, task: 0, script: 0 });
  });

  it('is found in its default home by the Python package', async () => {
    const script = 'import sys, skein.client as c; sys.platform = "darwin"; print(c.home_folder())';
    expect(await sh(`env -u SKEIN_HOME PYTHONPATH='${root}python' python3 -B -c '${script}'`)).toBe(
      await sh('echo "$SKEIN_HOME"'),
    );
  });

  it('lets an agent of 0.4 read files in iCloud, and warns when started from a terminal', async () => {
    const file = 'Library/LaunchAgents/net.skein.node.plist';
    const agent = await read(file);
    expect(agent).toContain('<key>MaterializeDatalessFiles</key><true/>');
    const output = await sh(`sed -i '/MaterializeDatalessFiles/d; /ExitTimeOut/d' ~/${file}
      skein daemon stop; ${macSkein} daemon start --listen 127.0.0.1 --no-mdns 2>&1`);
    expect(output).toContain('when you quit this terminal app');
    expect(await read(file)).toBe(agent);
  });
});
