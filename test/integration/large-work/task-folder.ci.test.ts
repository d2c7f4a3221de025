import { describe, expect, it } from 'vitest';
import { sharedHousehold } from './household.ts';

const { folder, tasksOf } = sharedHousehold(['ada', 'bob']);
const slow = { timeout: 120_000 };

const run = (script: string, flags = '') => `skein run --on bob ${flags} -- bash -c '${script}'`;
const here = (script: string, flags = '') => `skein here --on bob ${flags} -- bash -c '${script}'`;
const failureOf = (command: string) => `if ${command} 2>&1; then echo succeeded; fi`;

describe('the home of another member’s task', slow, () => {
  it('keeps caches, and a task that moves an input there fails without deleting it here', async () => {
    const { sh } = await folder({
      a: 'mine',
      'move.sh': 'echo cached > ~/.cache/a; mv a ~/moved',
      'cat.sh': 'cat ~/.cache/a',
    });
    for (const command of ['run --input a --only-named', 'here'])
      expect(await sh(failureOf(`skein ${command} --on bob -- sh move.sh`))).toMatch(/wrote ~\/moved.*own machine/);
    expect(await sh('test ! -e ~/moved; test ! -e ~/.cache/a; cat a')).toBe('mine');
    expect(await sh('skein run --only-named --on bob -- sh cat.sh')).toBe('cached');
  });

  it('is the real one for a job about the machine, and on the user’s own machine', async () => {
    const { sh } = await folder();
    const homes = ['--on bob', '--on bob --real-home', '--on ada'].map((flags) =>
      sh(`skein run ${flags} -- printenv HOME`),
    );
    const [usual, asked, own] = await Promise.all(homes);
    expect([usual === own, asked]).toEqual([false, own]);
  });
});

describe('a command that may read other files', slow, () => {
  it('does not start without an answer, and works with either', async () => {
    const { sh } = await folder({ a: '', b: '' });
    const count = 'n=$(ls | wc -l); echo $n > count';
    expect(await sh(failureOf(run(count)))).toMatch(/may read other files.*--project.*--only-named/s);
    expect(await sh('ls')).toBe('a\nb');
    expect(await sh(`${run(count, '--only-named')}; cat count; rm count; ${run(count, '--project')}; cat count`)).toBe(
      '0\n2',
    );
  });

  it('gets the repository if it is named', async () => {
    const { sh } = await folder({ a: '' });
    expect(await sh(`git init -q; git add a; ${run('git ls-files', '--project --input .git')}`)).toBe('a');
  });
});

describe("a task's changes", slow, () => {
  it('come back from a task that is cancelled', async () => {
    const { sh } = await folder();
    await sh(`skein submit --on bob -- sh -c 'echo 1 > epoch; echo saved; sleep 1000'`);
    await expect.poll(() => sh('skein logs last || true'), { timeout: 60_000 }).toContain('saved');
    await sh('skein cancel last');
    await expect.poll(() => sh('find . -name epoch -exec cat {} +'), { timeout: 60_000 }).toBe('1');
    expect((await tasksOf('last'))[0]?.state).toBe('cancelled');
  });

  it.each([
    ['a file above the folder', 'echo 1 > ../above', /did not come back: \.\.\/above/],
    ['a new repository', 'git init -q clone', /created the git repository clone\/\.git/],
  ])('fail it if they include %s, and the others still arrive', async (_, script, message) => {
    const { sh } = await folder({ a: '' });
    expect(await sh(failureOf(here(`echo 1 > made; ${script}`)))).toMatch(message);
    expect(await sh(`cat made; ${here('find . -name .git')}`)).toBe('1');
  });

  it('stay the same files on the worker once they have come back', async () => {
    const { sh } = await folder({ '.gitignore': 'build\n' });
    const stamps = 'stat -c "%i %h %y" build/*';
    const first = await sh(here(`mkdir build; echo 1 > build/a; echo 2 > build/b; ${stamps}`));
    expect(await sh(here(stamps))).toBe(first);
  });

  it('are linked on the worker as they are here', async () => {
    const { sh } = await folder({ '.gitignore': 'build\n' });
    const links = 'stat -c %h build/*';
    await sh(here('mkdir build; echo 1 > build/a; ln build/a build/b'));
    expect(await sh(here(links))).toBe(await sh(links));
  });

  it('are made again after undo, as they would be locally', async () => {
    const { sh } = await folder({
      '.gitignore': 'tool\n',
      Makefile: 'tool: source\n\t@cp source tool\n',
      source: 'old',
    });
    const make = 'skein here --on bob -- make -s';
    expect(await sh(`${make}; echo new > source; ${make}; skein undo --yes > /dev/null; ${make}; cat tool`)).toBe(
      'new',
    );
  });
});

describe('the surroundings of a task', slow, () => {
  it("turn the submitter's folder into the task's copy, and back", async () => {
    const { sh, cwd } = await folder({ a: '' });
    const script = `test "$1" -ef . && pwd && echo 1 > ${cwd}/out && test -e out`;
    expect(await sh(`${run(script, '--only-named')} - "$PWD"; cat out; ${here(script)} - "$PWD"`)).toBe(
      `${cwd}\n1\n${cwd}`,
    );
  });

  it.each([
    ['a filter', 'seq 200000 | tee >(sort -r > out) > /dev/null', '200000'],
    ['a writer that has yet to read', 'exec > >(sleep 5; cat > out) 2>&1; seq 5', '5'],
    ['a detached writer', '(for n in 1 2 3; do sleep 0.3; echo $n; done > out) > /dev/null 2>&1 &', '3'],
  ])('include %s, which is waited for', async (_, script, lines) => {
    const { sh } = await folder();
    expect(await sh(`${run(script)}; wc -l < out`)).toBe(lines);
  });

  it('include idle processes, which are stopped, and endless writers, which fail it', async () => {
    const { sh } = await folder();
    expect(await sh(run('sleep 1000 > log & echo done'))).toBe('done');
    expect(await sh(failureOf(run('while sleep 0.2; do date; done > dates &', '--only-named')))).toContain(
      'was still writing',
    );
  });
});
