import { spawn } from 'node-pty';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sharedHousehold } from './household.ts';

const { folder } = sharedHousehold(['ada', 'bob']);
const slow = { timeout: 120_000 };

const lab = {
  '.gitignore': 'data/\n*.log\n',
  'list.sh': 'find . -type f | LC_ALL=C sort | xargs\n',
  'data/a.csv': '1',
  'old.log': '',
  '.env': 'A=1',
};
const list = 'skein run --on bob -- sh list.sh';

describe('the questions about which files travel', slow, () => {
  it('stop a script with flags that answer them', async () => {
    const { sh } = await folder(lab);
    const refusal = (flags: string) => sh(`skein run --on bob ${flags} -- sh list.sh 2>&1 || echo exit $?`);
    expect(await refusal('')).toMatch(/--project.*--only-named.*exit 2$/s);
    expect(await refusal('--only-named')).toMatch(/^\.\/list\.sh$/m);
    expect(await refusal('--project')).toMatch(/--gitignore.*--input data --input old\.log.*exit 2$/s);
    expect(await refusal('--project --input data')).toMatch(/--exclude \.env.*--input \.env.*exit 2$/s);
    expect(await refusal('--project --input data --exclude .env')).toMatch(/^\S+gitignore \S+a\.csv \S+list\.sh$/m);
  });

  it('are asked on the terminal, which leaves piped input to the command, and are remembered for scripts', async () => {
    const { sh, cwd, env } = await folder({ ...lab, 'list.sh': `${lab['list.sh']}tr a-z A-Z\n` });
    await sh('git init -q');
    const terminal = spawn('bash', ['-c', `echo piped | ${list} | cat; sleep 60`], { cwd, env, cols: 100 });
    onTestFinished(() => terminal.kill());
    let screen = '';
    terminal.onData((text) => (screen += text));
    const answer = async (prompt: string, keys: string) => {
      await expect.poll(() => screen, { timeout: 40_000 }).toContain(prompt);
      terminal.write(keys);
    };
    await answer('Send the project?', '\r');
    await answer('Type y or n.', 'y\r');
    await answer('Send which?', '1\r');
    await answer('Send it?', 'n\r');
    await answer('./.gitignore ./data/a.csv ./list.sh\r\nPIPED', '');
    expect(await sh(`${list} < /dev/null`)).toBe('./.gitignore ./data/a.csv ./list.sh');
  });

  it('are answered, shown and forgotten with skein answers', async () => {
    const { sh } = await folder(lab);
    expect(await sh(`skein answers --send . --send data --keep '*.log'`)).toMatch(/data\/.*send.*\.env.*none yet/s);
    expect(await sh(`skein answers --send .env > /dev/null; ${list}`)).toBe(
      './.env ./.gitignore ./data/a.csv ./list.sh',
    );
    expect(await sh('skein answers --forget .env')).toMatch(/\.env .*none yet/);
    expect(await sh('skein answers --forget data')).toMatch(/data\/ .*none yet/);
    await sh(`skein answers --keep '$TOKEN' --keep .git --send .env`);
    const forget = `for name in '$TOKEN' .git ./.env '*.log' .; do skein answers --forget "$name" > /dev/null; done`;
    expect(JSON.parse(await sh(`${forget}; skein answers --json`))).toMatchObject({ answers: [] });
    await sh('skein answers --send .');
    expect(await sh(`skein answers --forget > /dev/null; ${list} 2> /dev/null || echo $?`)).toBe('2');
  });

  it('send a wide folder whole only once, and remember the named files for one script', async () => {
    const { sh, cwd, env } = await folder({ 'Downloads/list.sh': lab['list.sh'], 'Downloads/letter': '' });
    const terminal = spawn('bash', ['-c', `cd Downloads; echo | ${list} | cat; sleep 60`], {
      cwd,
      env,
      cols: 100,
    });
    onTestFinished(() => terminal.kill());
    let screen = '';
    terminal.onData((text) => (screen += text));
    await expect.poll(() => screen, { timeout: 40_000 }).toMatch(/for this job only.*Send the project\?/s);
    terminal.write('y\r');
    await expect.poll(() => screen, { timeout: 40_000 }).toContain('./letter ./list.sh');
    expect(await sh('cd Downloads; skein answers --send . --only-named list.sh 2>&1')).toMatch(
      /does not remember.*the project +none yet\n\.\/list\.sh .*only the named files/s,
    );
    expect(await sh(`cd Downloads; ${list} 2> /dev/null`)).toBe('./list.sh');
    expect(await sh('cd Downloads; skein answers --on-demand list.sh')).toContain('only machines that fetch on demand');
    expect(await sh('cd Downloads; skein answers --forget list.sh')).not.toContain('list.sh');
  });

  it('send no folder that the user has declined, or that the command only prints', async () => {
    const { sh } = await folder({ 'letters/a': '', taxes: '' });
    expect(await sh('skein run --on bob --only-named -- find . -type f')).toBe('');
    expect(await sh('skein run --dry-run -- echo letters')).toBe('echo letters');
  });

  it('count and send what lies behind an ignored link to another disk', async () => {
    const { sh } = await folder({ 'disk/a': '1', 'disk/b': '2', 'lab/.gitignore': 'data\n' });
    expect(await sh('cd lab; ln -s ../disk data; skein answers')).toContain('2 files');
    const here = `skein here --on bob -- sh -c 'cat data/*'`;
    expect(await sh(`cd lab; skein answers --send data > /dev/null; ${here}; test -L data`)).toBe('12');
  });

  it('are answered by skein.yaml', async () => {
    const { sh } = await folder({ ...lab, 'skein.yaml': 'project: true\ninput: data\nexclude: .env\n' });
    expect(await sh(list)).toBe('./.gitignore ./data/a.csv ./list.sh ./skein.yaml');
    expect(await sh('echo "only-named: true" > skein.yaml; ' + list)).toBe('./list.sh');
  });

  it('are asked when a schedule is created, which keeps its answers and leaves new secrets here', async () => {
    const { sh } = await folder({ 'list.sh': lab['list.sh'], notes: '' });
    const schedule = `skein submit --on bob --name listing --every 'day at 3:00' -- sh list.sh`;
    expect(await sh(`${schedule} 2>&1 || echo exit $?`)).toMatch(/--project.*exit 2$/s);
    await sh(`skein answers --send .; ${schedule}; skein answers --forget; echo A=1 > .env`);
    await sh('skein plan now listing; skein wait last; skein plan remove listing');
    expect(await sh('skein logs last')).toBe('./list.sh ./notes');
  });

  it('are asked for a later step of a workflow, whose files do not exist yet', async () => {
    const steps = [
      `make: { command: 'touch 1.raw' }`,
      `use: { after: make, each-file: '*.raw', command: 'sh use.sh {file}' }`,
    ];
    const { sh } = await folder({ 'use.sh': '', gain: '', 'flow.yaml': `steps:\n  ${steps.join('\n  ')}\n` });
    expect(await sh('skein submit -f flow.yaml --wait 2>&1 || echo exit $?; ls *.raw 2> /dev/null || true')).toMatch(
      /use\.sh may read.*gain.*exit 2$/s,
    );
  });
});
