import { expect, it } from 'vitest';
import { household } from './household.ts';

const { folder, machine } = household(['ada', 'bob'], { slots: 2 });

it('a retry creates the results folder again if the user has deleted it', async () => {
  const { sh } = await folder();
  await sh(
    `skein submit --only-named --array 1-2 --into out --output 'r{}' --wait -- sh -c "test {} = 1 -o -e '/.$PWD/fixed' && echo {} >r{}" || true`,
  );
  expect(await sh('rm -r out; touch fixed; skein retry last >&2; skein wait last >&2; cat out/r2')).toBe('2');
});

it('--on-end waits for results that cannot be written yet', async () => {
  const { sh } = await folder();
  await sh(
    `skein submit --only-named --into out --output r --on-end 'cat out/r >seen' -- sh -c "until [ -f '/.$PWD/out' ]; do sleep .1; done; echo made >r"; rm -rf out; touch out; skein wait last || true`,
  );
  // Hooks are started in order, so this one shows that the first has had its turn.
  await sh(`skein submit --on-end 'touch later' -- true; until [ -f later ]; do sleep .1; done; rm out; mkdir out`);
  await expect.poll(() => sh('cat seen || true'), { timeout: 90_000 }).toBe('made');
});

it('a replaced input keeps the permissions that it was given while the job ran', async () => {
  const { sh } = await folder({ list: 'a\n' });
  const task = `chmod 600 '/.$PWD/list'; echo b >>list`;
  expect(
    await sh(
      `chmod 644 list; skein submit --wait --input list --output list -- sh -c "${task}" >&2; cat list; ls -l list`,
    ),
  ).toMatch(/^a\nb\n-rw-------/);
});

it('a watch waits for its renamed folder, which only repeating the command creates again', async () => {
  const { sh } = await folder({ 'in/a': 'a' });
  const watch = `skein submit --name scans --watch in --into out --stdout '{name}.txt' -- cat {}`;
  await sh(`${watch}; eventually test -e out/a.txt; mv out old; echo b >in/b
    eventually sh -c 'skein ps | grep "out is missing"'; test ! -e out
    mv old out; eventually test -e out/b.txt
    rm -r out; ${watch}; echo c >in/c; eventually test -e out/c.txt; skein plan remove scans`);
  expect(await sh('ls out')).toBe('c.txt');
});

it.each(['', '--lock follower'])('--after %s waits for results that wait for their folder', async (flags) => {
  const { sh, cwd } = await folder({ 'out/.keep': '' });
  const job = await sh(
    `skein submit --only-named --into out --output r -- sh -c "while [ -e '/.$PWD/out' ]; do sleep .1; done; echo made >r"`,
  );
  const follow = () =>
    sh(
      `cd "$(mktemp -d -p ..)"; skein submit --only-named ${flags} --after ${job} -- sh -c "cd '/.${cwd}' && cd out && grep made r"`,
    );
  const early = await follow();
  await sh(`mv out old; eventually sh -c 'skein show ${job} | grep "is missing"'`);
  const late = await follow();
  for (const id of [early, late]) expect(await sh(`skein explain ${id}`)).toContain(`results of job ${job} are not in`);
  await sh(`mv old out; skein wait ${early}; skein wait ${late}`);
});

it('every machine tells Skein’s hold from a user’s, and release says why the job stays held', async () => {
  const { sh } = await folder({ 'out/.keep': '' });
  const selector = await sh(
    `skein submit --only-named --array 1-8 --at-once 1 --into out --output 'r{}' -- sh -c "cd '/.$PWD'; until [ -e go ] || [ {} = 1 -a -e old ]; do sleep .1; done; cd -; touch r{}"; mv out old`,
  );
  const ada = machine().api.tasks;
  const bob = machine('bob').api.tasks;
  const explained = () => sh(`SKEIN_HOME='${machine('bob').home}' skein explain ${selector}`);
  await expect.poll(explained, { timeout: 30_000 }).toContain('a disk or folder on ada');
  await bob.arrange({ selector, priority: 'high' });
  await expect(bob.arrange({ selector, held: false })).rejects.toThrow(/cannot continue yet.*on ada/);
  await expect(ada.arrange({ selector, held: false })).rejects.toThrow(/out is missing/);
  await bob.arrange({ selector, held: true });
  await expect.poll(explained, { timeout: 30_000 }).toContain('skein release');
  await expect(ada.arrange({ selector, held: false })).rejects.toThrow(/out is missing/);
  await sh(`mv old out; touch go; skein wait ${selector}`);
});

it('a schedule creates the folder again that was moved away after its last run', async () => {
  const { sh } = await folder({ 'out/.keep': '' });
  await sh(`skein submit --name nightly --every '0 3 29 2 *' --into out --stdout r -- echo made
    mv out monday; skein plan now nightly; eventually test -e out/r; skein plan remove nightly`);
  expect(await sh('cat out/r')).toBe('made');
});

it('a job that has been overtaken does not replace the results of its repetition', async () => {
  const { sh } = await folder({ source: 'old' });
  const submit = `skein submit --overwrite --input source --output r -- sh -c "until grep -q new source '/.$PWD/r'; do sleep .1; done; cp source r"`;
  await sh(`first=$(${submit}); printf new >source; skein wait $(${submit}); ! skein wait $first`);
  expect(await sh('cat r r?*')).toBe('newold');
});
