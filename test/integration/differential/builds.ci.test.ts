/** A build that moves between this machine and workers stays right, and does no work twice. */
import { expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { sharedHousehold } from '../large-work/household.ts';

const { folder } = sharedHousehold(['ada', 'bob', 'cy']);
const hasCMake = isUsable('cmake');
const makefile = 'out: in\n\t@cp in out\n';

it.runIf(hasCMake).each([
  ['an ignored folder', 'p', 'git init -q; echo build/ > .gitignore'],
  ['a path with a space, without git', 'My Work/p', 'true'],
])('builds with CMake here and on two workers in turn, in %s', { timeout: 120_000 }, async (_, project, prepare) => {
  const { sh } = await folder({
    [`${project}/CMakeLists.txt`]: 'cmake_minimum_required(VERSION 3.16)\nproject(p C)\nadd_executable(p main.c n.c)',
    [`${project}/main.c`]: '#include <stdio.h>\nint n(void);\nint main(void) { printf("%d", n()); }',
  });
  await sh(`cd '${project}'; ${prepare}`);
  const script = `{ test -d build || cmake -B build; cmake --build build; } | grep -c Building; build/p`;
  const build = (number: number, where: string) =>
    sh(`cd '${project}'; echo 'int n(void) { return ${number}; }' > n.c; ${where} sh -c '${script}'`);
  expect(await build(1, 'skein here --on bob --')).toBe('2\n1');
  expect(await build(2, '')).toBe('1\n2');
  // The local build has added files that Skein did not deliver.
  if (prepare.includes('.gitignore')) await sh(`cd '${project}'; skein answers --send build/`);
  expect(await build(3, 'skein here --on cy --')).toBe('1\n3');
  expect(await build(4, 'skein here --on bob --')).toBe('1\n4');
});

it('gives an ignored file the path of each copy, and does not report it as changed', async () => {
  const { sh } = await folder({ '.gitignore': 'made\n' });
  await sh(`git init -q; pwd -P > source; skein here --on bob -- sh -c 'pwd -P > made'; cmp made source`);
  const check = 'test "$(cat made)" = "$(pwd -P)" && ! cmp -s made source && ln made link && rm link';
  for (const worker of ['bob', 'cy']) {
    const before = await sh('ls -li made');
    await sh(`skein here --on ${worker} -- sh -c '${check}'`);
    expect(await sh('ls -li made')).toBe(before);
  }
});

it.each(['make -s', 'skein here --on bob -- make -s'])('sees an edit that a job has missed, with %s', async (make) => {
  const { sh } = await folder({ Makefile: makefile, in: 'old', '.skeinignore': 'log' });
  const signal = (await folder()).cwd;
  const wait = (name: string) => `until test -e ${signal}/${name}; do sleep 0.1; done`;
  await sh(`skein here --on bob -- sh -c 'touch log ${signal}/started; ${wait('edited')}; make -s' &
    ${wait('started')}; echo new > in; touch ${signal}/edited; wait $!`);
  expect(await sh(`cat out; ${make}; cat out`)).toBe('oldnew');
});

it('sees an edit that follows a local build during another job', async () => {
  const { sh } = await folder({ Makefile: makefile, in: '1' });
  const signal = (await folder()).cwd;
  const wait = (name: string) => `until test -e ${signal}/${name}; do sleep 0.1; done`;
  const make = 'skein here --on bob -- make -s';
  await sh(`${make}; skein here --on bob -- sh -c 'touch ${signal}/started; ${wait('built')}' &
    ${wait('started')}; printf 2 > in; make -s; touch ${signal}/built; wait $!`);
  expect(await sh(`printf 3 > in; ${make} >&2; cat out; ${make} -q`)).toBe('3');
});

it('builds again after an edit is undone, and after it is made again', async () => {
  const { sh } = await folder({ Makefile: makefile, in: 'old' });
  await sh(`skein here --on bob -- sh -c 'printf new > in'; make -s`);
  expect(await sh('skein undo --yes >&2; make -s; cat out; skein apply last >&2; make -s; cat out')).toBe('oldnew');
});

it('gives a photo its date back, and a text too if nothing is newer', async () => {
  const { sh } = await folder({ photo: '\0', text: 'a' });
  const edit = `touch -t 202001010000 *; skein here --on bob -- sh -c 'echo b >> photo; echo b > text'`;
  const undo = 'skein undo --yes >&2; find photo text -mtime +300 | xargs';
  expect(await sh(`${edit}; ${undo}`)).toBe('photo text');
  expect(await sh(`${edit}; touch other; ${undo}`)).toBe('photo');
});
