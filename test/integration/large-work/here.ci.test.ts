import { spawn } from 'node-pty';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { sharedHousehold } from './household.ts';
import { freePorts } from '../../../scripts/bench/rivals/server-process.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';

const { folder, machine, workerOf } = sharedHousehold(['ada', 'bob', 'cy']);

describe('skein here', () => {
  it.skipIf(!isUsable('cc'))('builds a C project incrementally, with errors that point to my copy', async () => {
    const { sh, cwd } = await folder({
      '.gitignore': '*.o\napp\n',
      'src/Makefile': 'app: main.o value.o\n\t@cc -o $@ $^\n%.o: %.c\n\t@echo $<; cc -c $(CURDIR)/$<\n',
      'src/main.c': 'int value(void); int main(void) { return value(); }',
      'src/value.c': 'int value(void) { return 1; }',
    });
    const build = 'cd src; skein here -- make -s; ./app || echo $?';
    expect(await sh(`git init -q; ${build}`)).toBe('main.c\nvalue.c\n1');
    expect(await sh(`sed -i s/1/2/ src/value.c; ${build}; ls | sort -f | xargs`)).toBe(
      'value.c\n2\napp main.c main.o Makefile value.c value.o',
    );
    // Saved while a build of the older version is running.
    await sh(`cd src; skein here -- sh -c 'sed -i s/2/3/ /.${cwd}/src/value.c; sleep 0.1; make -sB'`);
    expect(await sh(build)).toBe('value.c\n3');
    expect(await sh('cd src; echo oops > main.c; skein here -- make 2>&1 || echo exit $?')).toMatch(
      new RegExp(`^${cwd}/src/main.c:1:.*exit 2$`, 'ms'),
    );
  });

  it('has the hard links of my folder, and adds lines to a linked file once', async () => {
    const { sh } = await folder({ a: 'one\n' });
    expect(await sh(`ln a b; skein here -- sh -c 'echo two >> a; xargs < b'`)).toBe('one two');
    expect(await sh(`skein here --array 1-2 -- sh -c 'echo {} >> a' >&2; sort b | xargs`)).toBe('1 2 one two');
  });

  it('sends what git sees, with deletions and times, and writes only what changed', async () => {
    const { sh } = await folder({
      '.gitignore': 'gen/\n*.log',
      '.skeinignore': 'big',
      big: '',
      'gen/tracked': '',
      'gen/other': '',
      'a.log': '',
      'b.log': '',
      mine: '',
      'd/e': '',
      same: '1',
      still: '',
    });
    const list = `-- sh -c 'find * ! -type d | sort | xargs; cat same; stat -c " %Y" same'`;
    expect(
      await sh(
        `git init -q; git add -f gen/tracked big; echo mine >> .git/info/exclude; touch -d @1000 same; sleep 2.6; skein here --input b.log ${list}`,
      ),
    ).toBe('b.log d/e gen/tracked same still\n1 1000');
    const stamp = await sh('skein here --gitignore -- stat -c %z still');
    await Promise.all(
      ['ada', 'bob', 'cy'].map((name) =>
        machine(name)
          .stop()
          .then(() => machine(name).start()),
      ),
    );
    await sh('for m in bob cy; do skein run --on $m -- true; done');
    expect(await sh(`rm -r d; touch d; printf 2 > same; touch -d @1000 same; skein here --gitignore ${list}`)).toBe(
      'd gen/tracked same still\n2 1000',
    );
    expect(await sh('skein here --gitignore -- stat -c %z still')).toBe(stamp);
  });

  it('shows the command a file’s own date, unless a build may have seen another version', async () => {
    const { sh } = await folder({ photo: 'first', '.gitignore': '*.o' });
    const year = 'skein here --on bob --gitignore -- date -r photo +%Y 2>&1';
    await sh(`touch -d 2019-05-05 photo; skein here --on bob -- sh -c 'echo edited > photo'; skein undo --yes`);
    expect(await sh(year)).toBe('2019');
    await sh('skein here --on bob --apply -- mv photo filed; skein here --on bob --gitignore -- touch built.o');
    expect(await sh(`echo second > photo; touch -d 2020-06-06 photo; ${year}`)).toBe('2020');
    expect(await sh(`echo third > photo; touch -d 2018-01-01 photo; ${year}`)).toMatch(
      /had the current time.*: photo, filed\./,
    );
    expect(await sh('skein here --on bob --apply -- mv photo moved; date -r moved +%Y')).toBe('2018');
  });

  it('brings changes back, also after a failure, but never over my edits', async () => {
    const { sh, cwd } = await folder({ a: 'old', b: 'old', c: 'old', '.gitignore': 'cache' });
    const said = await sh(
      `skein here --private -- sh -c 'for f in a b new cache; do echo theirs > $f; done; rm c; echo mine > /.${cwd}/b; exit 3' 2>&1 || echo exit $?`,
    );
    expect(said).toMatch(/kept here: c.*exit 3$/s);
    expect((await sh('grep . *')).replace(/\d+/, 'N')).toBe(
      'a:theirs\nb:mine\nb (from job N):theirs\nc:old\ncache:theirs\nnew:theirs',
    );
  });

  it('forgets what an earlier command left, as soon as it is no longer ignored', async () => {
    const { sh } = await folder({ '.gitignore': '*.gz\n*.o\n', 'sub/.skeinignore': 'old\n' });
    await sh('skein here --on bob --gitignore -- touch a.gz a.o sub/old');
    await sh('echo "*.o" > .gitignore; rm sub/.skeinignore');
    const list = 'find . -type f | sort | xargs';
    expect(await sh(`skein here --on bob --gitignore -- sh -c '${list}'`)).toBe('./.gitignore ./a.o');
    expect(await sh(list)).toBe('./.gitignore');
  });

  it('never writes through a link that an earlier command left', async () => {
    const { sh } = await folder({ 'd/file': 'project' });
    const outside = await folder({ file: 'outside' });
    expect(
      await sh(`skein here --no-output -- sh -c 'rm -r d; ln -s ${outside.cwd} d'; skein here -- cat d/file`),
    ).toBe('project');
    expect(await outside.sh('cat *')).toBe('outside');
  });

  it('keeps runs at the same time apart, and evicts their workspaces with other data', async () => {
    const { sh, cwd } = await folder({ 'shop/v': '1', 'shop/skein.yaml': 'on: bob' });
    expect(
      await sh(`cd shop; skein here -- sh -c 'touch ${cwd}/first; until test -e ${cwd}/second; do sleep 0.1; done; cat v' &
      eventually test -e ../first; printf 2 > v; skein here -- cat v; touch ../second; wait`),
    ).toBe('21');
    expect(await sh('on bob skein keep | grep -c ^shop')).toBe('2');
    expect(await sh('on bob skein keep 0; on bob skein keep auto; ls $HOMES/bob/workspaces | wc -l')).toMatch(/\n0$/);
  });

  it('forwards a port, and returns files after Ctrl+C', async () => {
    const [port] = await freePorts(1);
    const { sh } = await folder({
      'web.cjs':
        "require('http').createServer((_, out) => { require('fs').writeFileSync('notebook', 'saved'); out.end('hi ') }).listen(process.env.PORT, '127.0.0.1')",
    });
    expect(
      await sh(`skein here --port ${port} -- node web.cjs 2> ~/said & eventually grep -q http ~/said
      curl -s $(grep -o 'http.*' ~/said); kill -INT $!; wait $! || echo $?; cat notebook`),
    ).toBe('hi 130\nsaved');
  });

  it.each([
    ['here', 'INT'],
    ['here', 'TERM'],
    ['run --output got', 'INT'],
    ['run --output got', 'TERM'],
  ])('%s passes on SIG%s, and returns what the command then saves', async (command, signal) => {
    const { sh } = await folder({
      'loop.cjs': `for (const name of ['SIGINT', 'SIGTERM'])
        process.on(name, () => { require('fs').writeFileSync('got', name); process.exit(); });
      console.log('looping'); setInterval(() => {}, 1000);`,
    });
    expect(
      await sh(`rm -f ~/said; skein ${command} --on bob --input loop.cjs -- node loop.cjs &> ~/said &
      eventually grep -q looping ~/said; kill -${signal} $!; wait $! || echo $?; eventually grep -rhx 'SIG[A-Z]*' --include got .`),
    ).toBe(`130\nSIG${signal}`);
  });

  it('waits for several jobs, and exits like the first that did not succeed', async () => {
    const { sh } = await folder({ file: '' });
    expect(
      await sh(`good=$(skein submit -n -- true); bad=$(skein submit -n -- false)
      gone=$(skein submit -n -- sleep 99); skein cancel $gone; plan=$(skein submit -n --at 'in 1s' -- true)
      for ids in "$good $plan $good.0" "$good $bad $gone" "$plan $gone $bad"; do skein wait $ids && echo 0 || echo $?; done`),
    ).toBe('0\n10\n11');
  });

  it('leaves my edit of an earlier result alone', async () => {
    const { sh } = await folder({ '.gitignore': 'out' });
    expect(
      await sh(`skein here --output out -- sh -c 'mkdir out; echo draft > out/a'; echo mine >> out/a
      skein here --output out -- touch out/b; ls out; cat out/a`),
    ).toBe('a\nb\ndraft\nmine');
    expect(await sh("skein here -- sh -c 'echo more >> out/a'; cat out/*")).toBe('draft\nmine\nmore');
  });

  it('brings back what a cancelled command wrote', async () => {
    const { sh } = await folder({ text: 'old\n', same: '' });
    await sh(`skein here --on bob -- sh -c 'echo new | tee text; sleep 99' &> ~/said &
      eventually grep -q new ~/said; skein cancel last; wait`);
    expect(await sh('eventually grep new text')).toBe('new');
  });

  it('has the history of submodules and linked work trees on request, and returns nothing into it', async () => {
    const { sh } = await folder({ 'dep/a': '', 'app/b': '' });
    const here =
      "skein here --input .git -- sh -c 'git tag -f there > /dev/null; git tag --list v\\*; test -d .git; test $(git rev-parse --show-toplevel) = $PWD'";
    await sh(`git config --global user.name t; git config --global user.email t@example.org
      for name in dep app; do (cd $name; git init -q; git add .; git commit -qm first; git tag v-$name); done
      cd app; git worktree add -q ../linked; git -c protocol.file.allow=always submodule -q add ../dep`);
    expect(await sh(`for folder in app app/dep linked; do (cd $folder; ${here}; git tag --list there); done`)).toBe(
      'v-app\nv-dep\nv-app',
    );
    expect(await sh("cd app; skein here --input .git -- sh -c 'git tag; git -C dep tag'")).toBe('v-app\nv-dep');
    expect(await sh('cd app; skein here -- git describe 2>&1 || true')).toContain('--input .git');
  });

  it('refuses to send a home folder', async () => {
    const { sh } = await folder();
    await expect(sh('cd /; skein here --dry-run -- true')).rejects.toThrow('is not a project');
  });
});

describe('--setup', () => {
  const project = async () => {
    const { sh, cwd } = await folder({ 'p/deps.lock': 'v1\n', 'p/code': '' });
    await sh(
      `echo 'echo $SKEIN_PEER >> ${cwd}/setups; test ! -e env/half; mkdir -p env; touch env/half; echo installing; test ! -e ${cwd}/fail; test ! -e ${cwd}/hang || sleep 99; cp deps.lock env; rm env/half' > p/install.sh`,
    );
    return { sh: (script: string) => sh(`cd p; ${script}`), count: async () => Number(await sh('wc -l < setups')) };
  };
  const setup = "--setup 'sh -e install.sh'";
  const here = `skein here --on bob ${setup} -- cat env/deps.lock`;

  it('runs again only when a lock file changes, also for shards', async () => {
    const { sh, count } = await project();
    expect(await sh(`${here}; echo x > code; touch deps.lock; ${here}; echo v2 > deps.lock; ${here}`)).toBe(
      'v1\nv1\nv2',
    );
    expect(
      await sh(
        `skein here --on bob ${setup} --shards 3 --at-once 1 -- sh -c 'echo {index}/{count} $(cat env/deps.lock) | tee r{index}'; ls | xargs`,
      ),
    ).toBe('1/3 v2\n2/3 v2\n3/3 v2\ncode deps.lock install.sh r1 r2 r3');
    expect(await count()).toBe(2);
  });

  it('lets shards test what they have built, through a link that it made', async () => {
    const { sh } = await folder({ '.gitignore': 'linked\nbuilt', 'lib/source': 'old\n' });
    const test = `--on bob --gitignore --setup 'ln -s $PWD/lib linked' -- sh -c 'cp lib/source lib/built; cat linked/built'`;
    expect(await sh(`skein here ${test}; echo new > lib/source; skein here --shards 2 ${test}`)).toBe('old\nnew\nnew');
  });

  it('runs once per machine for many tasks', async () => {
    const { sh, count } = await project();
    expect(await sh(`skein submit --only-named ${setup} --array 1-60 -k -- cat env/deps.lock | grep -c v1`)).toBe('60');
    expect(await count()).toBe(Number(await sh('sort -u ../setups | wc -l')));
  });

  it('is not reused after a failure or a crash', async () => {
    const { sh } = await project();
    expect(await sh(`touch ../fail; ${here} 2>&1 || true`)).toMatch(/installing.*set-up failed/s);
    await sh(`mv ../fail ../hang; ${here} 2> ../said & eventually grep installing ../said`);
    await (await workerOf('last')).kill();
    await sh('skein cancel last; rm ../hang');
    await machine('bob').start();
    expect(await sh(here)).toBe('v1');
  });

  it('does not get past a list of allowed programs', async () => {
    const { sh } = await project();
    onTestFinished(async () => void (await sh('skein cancel last; on cy skein accept commands --only any')));
    await sh(`on cy skein accept commands --only cat; skein submit --only-named --on cy ${setup} -- cat code`);
    await expect.poll(() => sh('skein explain last; test ! -e ../setups'), { timeout: 10_000 }).toMatch(/only cat/);
  });
});

describe('a terminal', () => {
  async function open(command: string) {
    const { cwd, env, sh } = await folder({ file: 'content' });
    const terminal = spawn('bash', ['-c', `${command}; echo "ended $?"; stty; sleep 60`], {
      cwd,
      env,
      cols: 100,
      rows: 30,
      name: 'xterm-256color',
    });
    onTestFinished(() => terminal.kill());
    let screen = '';
    terminal.onData((text) => (screen += text));
    const type = async (keys: string, expected: string) => {
      terminal.write(keys);
      await expect.poll(() => screen.slice(-2_000), { timeout: 40_000 }).toContain(expected);
    };
    return { terminal, type, sh, screen: () => screen };
  }

  it.each(['off', ...(findSystemTool('bwrap') === null ? [] : ['on'])])(
    'has a size, colours, Ctrl+C and an exit code, with the sandbox %s',
    async (sandbox) => {
      const { terminal, type, sh, screen } = await open(
        `on() { SKEIN_HOME=$SKEIN_HOME/../cy "$@"; }; on skein sandbox ${sandbox}; skein here -t --on cy --env PS1=ready: -- bash --norc --noediting`,
      );
      onTestFinished(async () => void (await sh('on cy skein sandbox off')));
      await type('', 'ready:');
      await type('cat file; tput setaf 1; stty size\r', 'content\x1b[31m30 100\r\n');
      terminal.resize(70, 20);
      await type('until stty size | grep ^20; do sleep 0.1; done\r', '20 70\r\nready:');
      // One process must both print and wait: bash ignores a Ctrl+C that arrives while a child exits normally.
      await type('tail -f file\r', 'tail -f file\r\ncontent');
      await type('\x03', '^C');
      await type('echo status $?\r', 'status 130');
      await type('echo edited > file; exit 7\r', 'baud');
      expect(screen()).toContain('ended 7');
      expect(screen()).not.toMatch(/-icanon|-opost/);
      expect(await sh('cat file')).toBe('edited');
    },
  );

  it.each(['ada', 'bob'])('shows all output of a command on %s that ends at once', async (name) => {
    const { type, screen } = await open(`skein run -t --on ${name} -- seq 200000`);
    await type('', 'ended 0');
    // On a slow machine, the first line follows the codes that erase a status line.
    const lines = Array.from({ length: 200_000 }, (_, at) => `${at + 1}\r\n`).join('');
    expect(screen().includes(lines), JSON.stringify(screen().slice(0, 300))).toBe(true);
  });

  it.each(['-t', '-n'])('that is closed still gets the saved files back, with %s', async (flag) => {
    const { terminal, type, sh } = await open(`skein here ${flag} -- sh -c 'echo saved | tee file; sleep 99'`);
    await type('', 'saved');
    (terminal as unknown as { destroy(): void }).destroy();
    expect(await sh('eventually grep saved file')).toBe('saved');
  });

  it('loses no key and no output while the network is down', async () => {
    const { type, sh } = await open('skein run --only-named -t --on bob --env PS1=ready: -- sh');
    await type('', 'ready:');
    await type('kept=41; sleep 3; echo during $kept\r', 'during $kept');
    await sh('skein peer unplug ada --for 15s & sleep 2');
    await type('echo after $((kept + 1)); exit\r', 'ended 0');
    await type('', 'during 41');
    await type('', 'after 42');
  });
});
