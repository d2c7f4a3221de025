/** Tasks that open files which nobody has named. The right result is that of the same command on the user's machine. */
import { existsSync } from 'node:fs';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { hasFuse } from '../view/has-fuse.ts';
import { householdWithViews } from './household.ts';

const dot = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==';

describe.skipIf(!hasFuse() || findSystemTool('bwrap') === null)('a task in a view', () => {
  const { folder, machine, workerOf } = householdWithViews();

  it.each(['bob', 'cy', 'ada'])('reads unnamed files above its folder, and prints their paths, on %s', async (name) => {
    const { sh } = await folder({
      'data/x.csv': '30\n',
      'data/y.csv': '6\n',
      'scripts/sum.sh': 'cat ../data/*.csv; realpath ../data; test -e none || echo none; echo done > log.txt',
    });
    const local = await sh('git init -q .; cd scripts; sh sum.sh; rm log.txt');
    expect(await sh(`cd scripts; skein run --on ${name} -- sh sum.sh`)).toBe(local);
    expect(await sh('cat scripts/log.txt')).toBe('done');
  });

  it('mentions the sandbox once and apart from the output, and only if it may have caused the failure', async () => {
    const { sh } = await folder({ items: 'a\nb\n', 'test.sh': 'echo failed >&2; exit 1' });
    const run = (command: string) => sh(`skein run --on bob -- ${command} 2>&1 || true`);
    expect(await run('sh test.sh')).toMatch(/^(?!.*sandbox).*failed$/s);
    expect(await run(`'echo a b'`)).toContain(`sh -c 'echo a b'`);
    const said = await sh(
      `skein submit --on bob --each-line items --wait -- sh -c 'no-such-tool "$0"' {} 2>&1 || true`,
    );
    expect(said.match(/started in the sandbox/g)).toHaveLength(1);
    expect(await sh('skein logs last 2>&1 || true')).not.toContain('sandbox');
  });

  it.skipIf(findSystemTool('pandoc') === null)('lets Pandoc find its picture', async () => {
    const { sh } = await folder({ 'report.md': '![A dot](figures/dot.png)\n' });
    await sh(`mkdir figures; echo ${dot} | base64 -d > figures/dot.png`);
    await sh('skein run --on bob -- pandoc --self-contained --metadata title=Report report.md -o report.html');
    expect(await sh('cat report.html')).toContain(dot);
  });

  it.each(['bob', 'cy'])("has the user's home and fonts, and keeps its caches on %s", async (name) => {
    const script = `cat ~/.local/share/fonts/office.ttf; cat ~/.local/state/runs ~/.tool/runs ~/.config/app/runs 2> /dev/null
      mkdir -p ~/.local/state ~/.tool ~/.config/app; echo one >> ~/.local/state/runs; echo two >> ~/.tool/runs
      echo three > ~/.config/app/new; mv ~/.config/app/new ~/.config/app/runs`;
    const { sh } = await folder({ 'job.sh': script });
    await sh('mkdir -p ~/.local/share/fonts ~/.config/app; echo font > ~/.local/share/fonts/office.ttf');
    const run = `skein run --on ${name} -- sh job.sh`;
    expect([await sh(run), await sh(run)]).toEqual(['font', 'font\none\ntwo\nthree']);
    expect(await sh('ls -A ~/.local; test ! -e ~/.tool -a ! -e ~/.config/app/runs')).toBe('share');
  });

  it.each(['bob', 'cy'])("never takes an earlier task's copy for the user's hidden file, on %s", async (name) => {
    const { sh } = await folder({
      'count.sh': `for f in .local/share/book/n/$1 .n$1 .book$1/n; do
        mkdir -p "$(dirname ~/$f)"; n=$(cat ~/$f 2> /dev/null || echo 0); echo $((n + 1)) | tee ~/$f; done`,
    });
    const run = `skein run --on ${name} -- sh count.sh ${name}`;
    const files = `~/.local/share/book/n/${name} ~/.n${name} ~/.book${name}/n`;
    await sh(`${run}; mkdir -p ~/.local/share/book/n ~/.book${name}; echo 41 | tee ${files}`);
    const said = await sh(`${run} 2>&1 || echo "code $?"`);
    expect(said).toMatch(/^1\n1\n1$.*wants to write.*answers --send \S+share\/book\/n\/\w+$.*code 2$/ms);
    expect(said).toMatch(/Not sent.*answers --send \S+\/\.n\w+$/m);
    expect(said.match(/not returned.*/)?.[0].match(/book\/n\/|\/\.n|\.book/g)).toHaveLength(2);
    await sh('skein answers --send ~/.local/share/book');
    expect(await sh(`${run} 2>&1`)).toMatch(/^42\n1\n1$.*not returned: [^\n]*\.book/ms);
    expect(await sh(`cat ${files}; rm -r ~/.local/share/book ~/.n${name} ~/.book${name}`)).toBe('42\n41\n41');
  });

  it('gives the command that sends the settings and data which a script has lacked', async () => {
    const { sh } = await folder({ 'job.sh': 'cat ~/.local/share/calib/a ~/.unit 2> /dev/null; true' });
    await sh('mkdir -p ~/.local/share/calib; echo 2.5 > ~/.local/share/calib/a; echo mm > ~/.unit');
    const run = 'skein run --on bob -- sh job.sh';
    const [command = ''] = /skein answers --send .*/.exec(await sh(`${run} 2>&1`)) ?? [];
    expect(await sh(`${command} >&2; ${run}; rm -r ~/.local/share/calib ~/.unit`)).toBe('2.5\nmm');
  });

  it('returns new data in ~/.local/share after a yes, and asks nothing about litter there', async () => {
    const { sh } = await folder({
      'litter.sh': 'cd ~/.local/share; mkdir -p lab/run; echo new > recently-used.xbel',
      'save.sh': 'cd ~/.local/share; mkdir -p lab/out; echo 42 > lab/out/result',
    });
    await sh('mkdir -p ~/.local/share/lab; skein run --on bob -- sh litter.sh');
    await sh('skein answers --send ~/.local/share/lab; skein run --on bob -- sh save.sh');
    expect(await sh('cd ~/.local/share; ls lab; cat lab/out/result; rm -r lab')).toBe('out\n42');
  });

  it('keeps data that a background task has not seen, and replaces it in the next run', async () => {
    const { sh } = await folder({ 'save.sh': 'echo 42 > ~/.local/share/lab/result' });
    await sh('mkdir -p ~/.local/share/lab; echo 41 > ~/.local/share/lab/result');
    const job = await sh('skein submit --on bob -- sh save.sh');
    await sh(
      `eventually sh -c 'skein show ${job} | grep -q "wants to write"'; skein answers --send ~/.local/share/lab`,
    );
    expect(await sh(`! skein wait ${job} 2>&1; cat ~/.local/share/lab/result`)).toMatch(/is not replaced.*41$/s);
    expect(await sh('skein run --on bob -- sh save.sh; cd ~/.local/share; cat lab/result; rm -r lab')).toBe('42');
  });

  it.each(['bob', 'cy'])("obeys git's ignore file in ~/.config once that is allowed, on %s", async (name) => {
    const { sh } = await folder({ a: '', 'a.swp': '' });
    await sh(`git init -q .; mkdir -p ~/.config/git; echo '*.swp' > ~/.config/git/ignore`);
    const status = `skein run --on ${name} -- sh -c 'git status --short; mkdir -p "$(echo ~)"/.config/git/own'`;
    const said = await sh(
      `skein answers --send ~/.config/git/ignore > /dev/null; ${status}; ${status}; rm -r ~/.config/git`,
    );
    expect(said).toBe('?? a\n?? a');
  });

  it('leaves each side its own ignored files once they stay, and returns those that are named', async () => {
    const { sh } = await folder({
      '.gitignore': 'calc\nout/\n',
      calc: 'mine',
      'make.sh': 'echo theirs > calc; mkdir -p out/a; echo o > out/a/o; echo done > report',
    });
    await sh('git init -q .; skein answers --keep calc --keep out');
    expect(await sh('skein run --on bob -- sh make.sh 2>&1')).toMatch(/Ignored files changed.*calc, out\/a\/o/);
    expect(await sh('ls; cat calc')).toBe('calc\nmake.sh\nreport\nmine');
    expect(await sh('skein run --on bob -- sh make.sh calc out; cat calc out/a/o')).toBe('theirs\no');
  });

  it('does not give the lines that a failed task has appended the name of the whole file', async () => {
    const { sh } = await folder({ 'book.log': 'old\n', 'job.sh': 'echo new >> book.log; exit 1' });
    await sh('! skein run --on bob -- sh job.sh');
    expect(await sh('cat book.log; cd *failed*; ls; cat *')).toBe('old\nbook (appended part).log\nnew');
  });

  it("returns new files that were typed in a tool's folder and a hidden one", async () => {
    const { sh } = await folder({ 'job.sh': 'echo a > "$1"; echo b > "$2"' });
    await sh('mkdir -p ~/R ~/.notes; skein run --on bob -- sh job.sh ~/R/plot.pdf ~/.notes/today');
    expect(await sh('cat ~/R/plot.pdf ~/.notes/today; rm -r ~/R ~/.notes')).toBe('a\nb');
  });

  it.each(['bob', 'cy'])(
    'gives a project its ignored data, and runs its set-up at the same path, on %s',
    async (name) => {
      const { sh } = await folder({
        '.gitignore': 'data\ninstalled\n',
        'data/n.txt': '7\n',
        'job.sh': 'test "$(cat installed)" = "$(pwd -P)" && cat data/n.txt',
      });
      const run = `skein here --on ${name} --setup 'pwd -P > installed' -- sh job.sh`;
      expect(await sh(`git init -q .; ${run}; ${run}`)).toBe('7\n7');
    },
  );

  it('changes the home through the view on the user’s own machine too, and has the real caches there', async () => {
    const { sh } = await folder({
      'job.sh': 'cat ~/.own/a; echo b > ~/.own/b; mkdir ~/.new; echo c > ~/.new/c; echo d > ~/d.txt',
    });
    await sh('mkdir ~/.own; echo a > ~/.own/a');
    expect(await sh('skein run --on ada -- sh job.sh; cat ~/.own/b ~/.new/c ~/d.txt')).toBe('a\nb\nc\nd');
    expect(await sh('skein undo last --yes > /dev/null; test -e ~/d.txt || echo undone')).toBe('undone');
  });

  it('replaces, renames and deletes hidden files on the user’s own machine, and fails if it cannot', async () => {
    const { sh } = await folder({
      'job.sh': 'cd; sed -i s/a/b/ .edited; mv .moved .arrived; rm .deleted',
      'clear.sh': 'rm -r ~/.folder',
    });
    await sh('cd; echo a > .edited; echo c > .moved; touch .deleted; mkdir .folder');
    await sh('skein run --on ada -- sh job.sh');
    expect(await sh('cd; test ! -e .moved -a ! -e .deleted; cat .edited .arrived')).toBe('b\nc');
    expect(await sh('! skein run --on ada -- sh clear.sh 2>&1')).toMatch(/\.folder, which Skein has left as it was/);
    await sh('cd; rm -r .edited .arrived .folder');
  });

  it('does not see a commit that an earlier command made on the worker', async () => {
    const { sh } = await folder({ a: '1\n' });
    const commit = 'git -c user.name=ada -c user.email=ada@example.invalid commit -qam';
    await sh(`git init -q .; git add a; ${commit} first; echo 2 > a; ! skein here --on bob -- ${commit} second`);
    expect(await sh('skein here --on bob -- git log --format=%s')).toBe('first');
  });

  it.each(['true', 'false'])("leaves the user's edits in place after `git stash; %s`", async (last) => {
    const { sh } = await folder({ a: '1\n' });
    const git = 'git -c user.name=ada -c user.email=ada@example.invalid';
    await sh(`git init -q .; git add a; ${git} commit -qm first; echo 2 > a`);
    const said = await sh(`skein here --on bob -- sh -c '${git} stash -q; ${last}' 2>&1 || echo "code $?"`);
    expect(said).toMatch(/nothing was changed here.*git repository.*code 125$/s);
    expect(await sh('skein here --on bob -- cat a; cat a; ls')).toBe('2\n2\na');
  });

  it('fails if all it does to dependencies is to delete them', async () => {
    const { sh } = await folder({ 'node_modules/a/index.js': '' });
    const said = await sh('git init -q .; skein here --on bob -- rm -rf node_modules 2>&1 || echo "code $?"');
    expect(said).toMatch(/as they were: node_modules.*code 125$/s);
  });

  it('lacks a key only on another machine, and says so', async () => {
    const { sh } = await folder({ 'keys/id_rsa': 'private', 'keys/id_rsa.pub': 'public' });
    const said = await sh('skein run --on bob -- tar cf bob.tar keys 2>&1');
    expect(said).toContain('keys/id_rsa (a private key)');
    expect(await sh(`cd keys; skein run --on ada -- sh -c 'cat id_"$(echo rsa)"'`)).toBe('private');
  });

  it('clones a repository, whose objects git links to', async () => {
    const { sh } = await folder({ 'shop/a': '1\n' });
    await sh(
      'cd shop; git init -q .; git add a; git -c user.name=ada -c user.email=a@example.invalid commit -qm first',
    );
    await sh('mkdir work; cd work; skein run --on bob -- git clone -q ../shop copy');
    expect(await sh('cd work/copy; git fsck; git log --format=%s; git status --short')).toBe('first');
  });

  it('returns links out of its folder that were typed or copied, or made on the user’s machine', async () => {
    const { sh, cwd } = await folder({ 'data/a': '', 'work/old/b': '', 'work/job.sh': 'ln -s "$HOME/other" "$1"' });
    await sh(`cd work; ln -s /usr/bin/env old/env
      skein run --on cy -- sh -c 'ln -s ../data typed; ln -s ${cwd}/data absolute; cp -a old new'
      skein run --on ada -- sh job.sh own; ! skein run --on bob -- sh job.sh chosen`);
    expect(await sh('cd work; test ! -L chosen; readlink typed absolute new/env own')).toBe(
      `../data\n${cwd}/data\n/usr/bin/env\n${await sh('echo ~')}/other`,
    );
  });

  it.skipIf(!existsSync('/usr/bin/python3')).each(['run --on bob', 'here --on cy'])(
    'runs the Python of an environment in its folder: %s',
    async (command) => {
      const { sh } = await folder();
      await sh(`git init -q .; /usr/bin/python3 -m venv --without-pip .venv
        echo 'print(7)' > "$(echo .venv/lib/*/site-packages)/mylib.py"`);
      expect(await sh(`skein ${command} -- .venv/bin/python -c 'import mylib'`)).toBe('7');
      const activated = `printf '#!/bin/sh\\npython -c "import mylib"' > .venv/bin/tool; chmod +x .venv/bin/tool
        . .venv/bin/activate; skein ${command} -- tool`;
      expect(await sh(activated)).toBe('7');
    },
  );

  it('is sent a program of the home that no worker has once the user types the path that Skein names', async () => {
    const { sh } = await folder();
    await sh(`mkdir ~/own-bin; cp /bin/echo ~/own-bin/own-tool`);
    const said = await sh('! PATH=~/own-bin:$PATH skein run --on bob -- own-tool 2>&1');
    expect(said).toContain('type its path: ~/own-bin/own-tool');
    expect(await sh('skein run --on bob -- ~/own-bin/own-tool mine; rm -r ~/own-bin')).toBe('mine');
  });

  it('never runs a worker’s program in place of the user’s own script of that name', async () => {
    const { sh } = await folder();
    await sh(`mkdir ~/own-bin; printf '#!/bin/sh\\necho mine' > ~/own-bin/tac; chmod +x ~/own-bin/tac`);
    const said = await sh(
      `! PATH=~/own-bin:$PATH skein run --on bob -- sh -c 'echo theirs | tac' 2>&1; rm -r ~/own-bin`,
    );
    expect(said).toContain('tac is another program here than your ~/own-bin/tac');
  });

  it('fails if a result that its command names stays in the private part of /tmp', async () => {
    const { sh, cwd } = await folder({
      'job.sh': 'mkdir -p /tmp/0; (cd /tmp/0; touch $(seq 30)); mkdir -p "${1%/*}"; echo made > "$1"',
    });
    const result = `/tmp/${basename(cwd)}/new/result`;
    expect(await sh(`! skein run --on bob -- sh job.sh ${result} 2>&1`)).toContain(`the command wrote ${result}`);
  });

  it('returns files from a folder that the user has in /tmp, and names the others there', async () => {
    await using temporary = await mkdtempDisposable('/tmp/skein-sweep-');
    const out = temporary.path;
    const { sh } = await folder({
      'job.sh': `mkdir -p ${out}/deep ${out}/empty /tmp/hsperfdata_ada; echo $2 > ${out}/deep/$1
        mkdir -p ${out}/.meta; echo $2 > ${out}/.meta/$1; touch ${out}/.lock /tmp/.lock /tmp/hsperfdata_ada/1 ${out}-$1`,
    });
    expect(await sh('skein run --on bob -- sh job.sh a 0 2>&1 || echo "code $?"')).toMatch(/answers --send.*code 2$/s);
    await sh(`skein answers --send ${out}`);
    const said = await sh('skein submit --wait --on bob --each n=a,b -- sh job.sh {n} 1 2>&1');
    expect(
      said
        .match(/Left in .*/g)
        ?.join()
        .match(/\/tmp\/[\w.-]*\w/g)
        ?.sort(),
    ).toEqual([`${out}-a`, `${out}-b`]);
    expect(await sh(`cd ${out}; ls -A; cat deep/a deep/b .meta/a`)).toBe('.lock\n.meta\ndeep\n1\n1\n1');
    await sh('skein submit --wait --on bob --each n=a,b -- sh job.sh {n} 2');
    expect(await sh(`cat ${out}/deep/*; skein undo last --yes >&2; cat ${out}/deep/*`)).toBe('2\n2\n1\n1');
    await sh(`echo 'mkdir -p ${out}/deep; echo 3 >> ${out}/deep/a' > job.sh; ! skein run --on bob -- sh job.sh`);
    expect(await sh(`skein apply last --yes >&2; cat ${out}/deep/a`)).toBe('1\n3');
  });

  it('is refused by `here` in Downloads, all of which would travel', async () => {
    const { sh } = await folder();
    const said = await sh('mkdir -p ~/Downloads; cd ~/Downloads; touch letter; ! skein here -- true 2>&1');
    expect(said).toContain('skein run --project');
  });

  it('starts from the files as they were submitted', async () => {
    const { sh } = await folder({ 'n.txt': '1\n', 'job.sh': 'cat n.txt; echo made > "out-$1"; ls out-* | wc -l' });
    const run = `skein submit -k --on bob --slots 2 --each n=a,b,c -- sh job.sh {n}`;
    expect(await sh(run)).toBe('1\n1\n1\n1\n1\n1');
  });

  it('fails if it opens a file that has changed since, although the program ignores the error', async () => {
    const { sh } = await folder({ 'n.txt': '1\n', 'job.sh': 'echo ready; read go; cat n.txt; echo x > out.txt; true' });
    const edit = 'eventually grep -q ready ../changed.out; echo 2 > n.txt; echo go';
    const said = await sh(`{ ${edit}; } | skein run --on cy -- sh job.sh > ../changed.out 2>&1 || cat ../changed.out`);
    expect(said).toMatch(/n\.txt.*skein again/s);
    expect(await sh('ls')).toBe('job.sh\nn.txt');
  });

  it('fails if it follows a link that was swapped since, but not if it only lists it', async () => {
    const { sh } = await folder({ a: '1\n', b: '2\n', 'job.sh': 'echo ready; read go; echo *; cat ?ink; true' });
    const swap = 'eventually grep -q ready ../swapped.out; ln -sf b link; echo go';
    const run = `{ ${swap}; } | skein run --on cy -- sh job.sh > ../swapped.out 2>&1 || cat ../swapped.out`;
    expect(await sh(`ln -s a link; ${run}`)).toMatch(/a b job\.sh link.*link has changed.*skein again/s);
  });

  it('goes on without its submitter until it needs a file, and then waits for it without its slot', async () => {
    const { sh, cwd } = await folder({ 'n.txt': '1\n' });
    // Without a sandbox, an absolute path inside a program is the worker's.
    const script = `until [ -e ${cwd}-go ]; do sleep 0.05; done
      test ! -e film.srt -a ! -e ../.rc && echo made > "$1" && : > ${cwd}-go.passed; cat n.txt > out.txt`;
    await writeFile(join(cwd, 'job.sh'), script);
    const job = await sh('mkdir ~/Exports; skein submit --on cy --slots 2 -- sh job.sh ~/Exports/made');
    await workerOf(job);
    await machine('ada').kill();
    await sh(`touch ${cwd}-go; eventually test -e ${cwd}-go.passed`);
    await sh(
      `eventually sh -c 'SKEIN_HOME=${machine('cy').home} skein show ${job} | grep -q "waiting for ada to send"'`,
    );
    expect(await sh('cd ~/Exports; on cy skein run --on cy -- echo free')).toBe('free');
    await machine('ada').start();
    expect(await sh(`skein wait ${job} > /dev/null; cat out.txt ~/Exports/made`)).toBe('1\nmade');
  });
});
