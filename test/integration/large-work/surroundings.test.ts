/** A command's variables, time zone and standard input, and lists and loops that scripts rely on. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { installedLocales } from '../../../src-main/adapters/process/local-locale.ts';
import { sharedHousehold } from './household.ts';

const { folder, machine } = sharedHousehold(['ada', 'bob', 'cy']);
const patience = { timeout: 60_000, interval: 200 };

describe('variables', () => {
  it('reach the task as they are, with the time zone, unless they describe the machine or look like secrets', async () => {
    const { sh } = await folder();
    const show = `sh -c 'echo "$PATTERN $MODE \${DISPLAY-none} $(env | grep -c abcdefgh) $(date -d @0 +%H)"'`;
    const set = "PATTERN='{index}{{file}}' MODE=shell DISPLAY=:7 API_TOKEN=abcdefgh TZ=JST-9";
    expect(await sh(`${set} skein run --on bob --env MODE=flag -- ${show}`)).toBe('{index}{{file}} flag none 0 09');
  });

  it('that look like secrets travel after an answer, if the command’s script names them', async () => {
    const { sh } = await folder({ 'call.sh': 'echo ${API_TOKEN-none}' });
    const run = 'API_TOKEN=abcdefgh skein run --on bob --only-named -- sh call.sh';
    expect(await sh(`${run} 2>&1 || echo "exit $?"`)).toMatch(/look like secrets.*--env API_TOKEN.*exit 2$/s);
    const answered = (flag: string) => `skein answers ${flag} '$API_TOKEN' >&2; ${run}`;
    expect(await sh(`${answered('--keep')}; ${answered('--send')}`)).toBe('none\nabcdefgh');
  });

  it('are shown only by the submitter, and are on no other disk', async () => {
    const { sh } = await folder();
    const job = await sh('SEED=inherited-value skein submit --wait --env API_TOKEN=given-value -- true');
    const shownOn = async (name: string) => (await machine(name).api.tasks.show({ selector: job })).view;
    expect((await shownOn('ada')).env).toMatchObject({ SEED: 'inherited-value', API_TOKEN: 'given-value' });
    await expect.poll(async () => (await shownOn('cy')).hiddenVariables, patience).toContain('API_TOKEN');
    expect((await shownOn('cy')).env).toEqual({});
    const homes = `${machine('bob').home} ${machine('cy').home}`;
    expect(await sh(`grep -rlas -D skip -e inherited-value -e given-value ${homes} || true`)).toBe('');
  });

  it('can pass a token, which no bystander gets', async () => {
    const { sh } = await folder();
    const withVariable = `TOKEN=typed4token skein run --on bob --env TOKEN -- sh -c 'echo "Bearer $TOKEN"'`;
    expect(await sh(withVariable)).toBe('Bearer typed4token');
    expect(await sh(`grep -rlas -D skip typed4token ${machine('cy').home} || true`)).toBe('');
  });

  it('stay with a job that is run again or scheduled, and tell runs apart', async () => {
    const { sh } = await folder({ 'a.txt': '' });
    const job = `--only-named --each-file a.txt --stdout seed -- sh -c 'echo $SEED' {}`;
    const script = `SEED=1 skein submit --wait --new-only ${job} >&2; rm seed; skein again --wait last >&2; cat seed
      SEED=1 skein submit --new-only ${job}
      SEED=2 skein submit --wait --new-only ${job} >&2; cat seed
      plan=$(SEED=3 skein submit --every 1d ${job}); skein plan now $plan >&2; skein wait last >&2; cat seed
      skein plan show $plan | grep -c 'variables.*SEED'; skein plan remove $plan >&2`;
    expect(await sh(script)).toBe('1\n2\n3\n1');
  });

  it('reach a task that starts while the submitter is away', async () => {
    const { sh, cwd } = await folder();
    const wait = `until test -e /.${cwd}/go; do sleep 0.1; done`;
    await sh(`skein submit --on bob --slots 2 -- sh -c '${wait}'
      SEED=7 skein submit --on bob --slots 2 -- sh -c 'echo $SEED > /.${cwd}/seed'
      skein handover`);
    await machine().stop();
    await sh('touch go');
    await expect.poll(() => sh('cat seed || true'), patience).toBe('7');
  });

  it('of an activated Python environment need --with or --setup, also behind a script', async () => {
    const { sh } = await folder({ 'env/bin/tool': '#!/bin/sh\n', 'fit.py': '#!/usr/bin/env tool\n' });
    const script = `chmod +x env/bin/tool fit.py; export VIRTUAL_ENV=$PWD/env PATH=$PWD/env/bin:$PATH
      for command in tool ./fit.py; do skein submit --only-named -- $command 2>&1 | grep -c -e --with || true; done
      skein run -- echo unaffected; skein submit --only-named --dry-run --setup true -- tool > /dev/null`;
    expect(await sh(script)).toBe('1\n1\nunaffected');
  });

  it.each([
    ['pyvenv.cfg', 'VIRTUAL_ENV'],
    ['conda-meta/history', 'CONDA_PREFIX'],
  ])('of an environment with %s hold for what a script starts, on the machine that has it', async (marker, name) => {
    const { sh } = await folder({ 'env/bin/uname': '#!/bin/sh\necho mine', [`env/${marker}`]: '', 'a.sh': 'uname' });
    const script = `chmod +x env/bin/uname; export ${name}=$PWD/env PATH=$PWD/env/bin:$PATH
      skein run --project -- sh a.sh 2>&1 | grep -o -e 'left out' -e mine
      skein run --on bob --only-named -- sh a.sh 2>&1 | grep -o 'may start programs' || true
      skein run --on bob -- cat a.sh`;
    expect(await sh(script)).toBe('left out\nmine\nmay start programs\nuname');
  });

  it('of a Python environment in the folder need --setup if the command has a path into it', async () => {
    const { sh } = await folder({ 'env/bin/tool': '#!/bin/sh\n', 'env/pyvenv.cfg': '' });
    for (const words of ['-- env/bin/tool', '--input env/bin/tool -- $PWD/env/bin/tool', `-- sh -c 'env/bin/tool'`])
      expect(await sh(`skein run ${words} 2>&1 || echo exit $?`)).toMatch(/--setup.*--with.*exit 2$/s);
    await sh('skein submit --dry-run --project --setup true -- env/bin/tool');
  });
});

it.skipIf(!(await installedLocales()).includes('de_DE.UTF-8'))(
  'the locale reaches tasks and schedules, and is no variable for a machine that allows only some programs',
  async () => {
    const { sh } = await folder();
    await sh('on bob skein accept commands --from everyone --only printf --no-ask');
    onTestFinished(async () => void (await sh('on bob skein accept commands --from everyone --only any --no-ask')));
    const job = '--on bob -- printf %.1f 2';
    const script = `LC_ALL=de_DE.UTF-8 skein run ${job} 2>&1; echo
      plan=$(LANG=de_DE.utf8 skein submit --every 1d --stdout out ${job}); skein plan now $plan >&2; skein wait last >&2; cat out`;
    expect(await sh(script)).toBe('2,0\n2,0');
  },
);

it('Python prints at once into the log of a background job, but not into a pipe', async () => {
  const { sh } = await folder();
  const python = `python3 -c 'import sys; print(sys.stdout.write_through)'`;
  expect(await sh(`skein submit -k -- ${python}; skein run -- ${python}`)).toBe('True\nFalse');
});

it('submit takes piped input only with --stdin, and an empty pipe or a file without it', async () => {
  const { sh } = await folder({ list: 'file\n' });
  const script = `seq 3 | while read n; do skein submit -k -- echo $n || echo refused; done
    seq 2 | while read n; do skein submit -n -k -- echo $n; done
    echo piped | skein submit --stdin -k -- cat; true | skein submit -k -- echo empty; skein submit -k -- cat < list`;
  expect(await sh(script)).toBe('refused\n1\n2\npiped\nempty\nfile');
});

it('split gives a command that needs all lines the whole file, and refuses it in a pipe', async () => {
  const { sh } = await folder({ 'in.txt': '3\n2\n1\n' });
  const script = `skein split in.txt --by 1lines --to a.txt -- sort >&2; skein split in.txt --by 1lines --to b.txt -- sort {} >&2
    cat a.txt b.txt; skein split --pipe --by 1lines -- sort < in.txt || echo $?`;
  expect(await sh(script)).toBe('1\n2\n3\n1\n2\n3\n2');
});

it('--joblog keeps every file that it replaces', async () => {
  const { sh } = await folder({ 'runs.csv': 'by hand\n' });
  await sh('for run in 1 2; do skein submit --joblog runs.csv -- true; done');
  expect(await sh('cat runs.csv.~1~; cut -d, -f1 runs.csv.~2~ runs.csv')).toBe('by hand\ntask\n0\ntask\n0');
});

it('lists are whole in a pipe', async () => {
  const { sh } = await folder();
  const thenOperations = (from: number) =>
    Array.from({ length: 60 }, (_, at) => ({ type: 'put' as const, key: `many/${from + at}`, value: '' }));
  for (const from of [0, 60]) await machine().api.kv.transact({ compares: [], thenOperations: thenOperations(from) });
  const script = `skein kv ls many/ | grep -c many/; seq -f item%g 30 | skein queue put long --each-line; skein queue show long | grep -c item
    job=$(skein submit --needs tag:none --array 1-1200 -- true); skein show $job --json | grep -o '"index"' | wc -l; skein cancel $job >&2`;
  expect(await sh(script)).toBe('120\n30\n1200');
});

it('queue take --until-empty fails only for a message that it could not process in any try', async () => {
  const { sh } = await folder();
  const script = `skein queue put bills bad --retries 0 >&2; skein queue take bills --until-empty -- false || echo $?
    skein queue put bills flaky >&2; skein queue take bills --until-empty -- sh -c 'test $SKEIN_TRY = 2'; echo $?`;
  expect(await sh(script)).toBe('10\n0');
});
