import { writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { FailureError } from '../../../../../shared/domain/failure.ts';
import { berta, noon } from '../../../api/fake-services.ts';
import { samplePlan } from '../../../api/sample-plan.ts';
import { cliHarness, openSocket, type CliHarness } from '../cli-harness.ts';

const greeting = 'fields: { who: world }\ncommand: echo hello {who}\n';

let cli: CliHarness;
let submitted: unknown;
beforeAll(async () => {
  cli = await cliHarness({
    tasks: {
      submit: async (input) => {
        submitted = input;
        return { job: 81, taskCount: 3, inputBytes: 2_048, warnings: [] };
      },
      retry: async () => ({ retried: 0 }),
      dryRun: async () => ({
        taskCount: 3,
        inputBytes: 2_058,
        warnings: ['.env looks like a secret.'],
        resultsFolder: '/photos',
        files: [{ path: '.env', bytes: 10 }],
        tasks: ['a b', 'c'].map((path) => ({ label: path, argv: ['wc', path], files: [{ path, bytes: 1_024 }] })),
      }),
    },
    jobFiles: {
      saved: async () => ({
        jobs: [{ name: 'greet', about: '', fields: [], text: greeting, by: berta, at: noon }],
      }),
    },
    plans: {
      times: async () => ({ next: [noon] }),
      add: async (input) => {
        submitted = input;
        return { plan: samplePlan, warnings: [] };
      },
    },
  });
});
afterAll(() => cli.stop());
beforeEach(() => {
  submitted = null;
});

describe('submitting jobs', () => {
  it('lists commands and files in a dry run, and neither submits nor schedules', async () => {
    for (const command of [['run'], ['submit'], ['submit', '--every', 'hour']]) {
      const { code, out, err } = await cli.skein([...command, '--dry-run', '--', 'wc']);
      expect([code, submitted]).toEqual([0, null]);
      expect(out).toBe(
        "wc 'a b'\n  a b (1.0 KiB)\nwc c\n  c (1.0 KiB)\n… and 1 more\nEvery task also gets:\n  .env (10 B)\n",
      );
      expect(err).toContain('.env looks like a secret.\n3 tasks, 2.0 KiB of input. Results would go to /photos.');
    }
  });

  it('expands a leading ~/ in file patterns', async () => {
    await cli.skein(['submit', '--each-file', '~/Pictures/*.txt', '~*.txt', '--input', '~/a', 'b/~/c', '--', 'wc']);
    expect(submitted).toMatchObject({
      each: { globs: [`${homedir()}/Pictures/*.txt`, '~*.txt'] },
      inputs: [`${homedir()}/a`, 'b/~/c'],
    });
  });

  it('takes --no-output as a switch of its own', async () => {
    await cli.skein(['submit', '--no-output', '--gitignore', '--exclude', '*.log', '--', 'true']);
    expect(submitted).toMatchObject({ noOutput: true, outputs: [], gitignore: true, exclude: ['*.log'] });
  });

  it('creates a schedule with --every, and rejects options that a schedule does not support', async () => {
    const result = await cli.skein(['submit', '--every', 'day at 02:00', '--missed', 'skip', '--', './backup.sh']);
    expect(result).toMatchObject({ code: 0, out: '1\n' });
    expect(submitted).toMatchObject({
      submission: { argv: ['./backup.sh'], cwd: cli.home },
      when: { type: 'every', text: 'day at 02:00' },
      missed: 'skip',
    });
    const hourly = ['submit', '--every', 'hour'];
    expect((await cli.skein([...hourly, '--wait', '--', 'true'])).code).toBe(2);
    expect((await cli.skein([...hourly, '--at', '9:00', '--', 'true'])).code).toBe(2);
    expect(await cli.skein([...hourly, '--', 'cat'], 'text')).toMatchObject({ code: 2, out: '' });
    expect((await cli.skein(['plans'])).out).toMatch(/1 +backup +every day at 02:00 .* succeeded · job 12/);
  });

  it('reads a job from a file, with flags overriding its keys', async () => {
    const text = 'command: [wc, "{file}"]\neach-file: "*.md"\ninput: lib\nretries: 2\nenv: {A: 1, B: 2}\n';
    await writeFile(join(cli.home, 'count.yaml'), text);
    const flags = ['--retries', '0', '--env', 'B=3'];
    expect((await cli.skein(['submit', '-f', 'count.yaml', ...flags])).code).toBe(0);
    const asked = { argv: ['wc', '{file}'], cwd: cli.home, retries: 0, env: { A: '1', B: '3' }, inputs: ['lib'] };
    expect(submitted).toMatchObject({ ...asked, each: { type: 'files', globs: ['*.md'] } });
    expect((await cli.skein(['submit', '-f', '-', '--', 'ls'], 'every: hour')).code).toBe(0);
    expect(submitted).toMatchObject({ submission: { argv: ['ls'] }, when: { type: 'every', text: 'hour' } });
    const wrong = await cli.skein(['submit', '-f', '-'], 'comand: ls');
    expect(wrong).toMatchObject({ code: 2, err: expect.stringContaining('Did you mean “command”?') });
  });

  it('runs a job saved by another machine only after confirmation', async () => {
    const asked = ['submit', '--saved', 'greet', 'who=you all'];
    const refused = await cli.skein(asked);
    expect(refused).toMatchObject({
      code: 2,
      err: expect.stringMatching(/berta saved this:.*echo hello \{who\}/s),
    });
    expect(submitted).toBeNull();
    expect((await cli.skein([...asked, '--yes'])).code).toBe(0);
    expect(submitted).toMatchObject({ name: 'greet', argv: ['echo', 'hello', 'you all'], cwd: cli.home });
    expect((await cli.skein(['submit', '--saved', 'great'])).err).toContain('Did you mean “greet”?');
    expect(await cli.skein(['submit', 'ls'])).toMatchObject({ code: 2, err: expect.stringContaining('after “--”') });
  });

  it('prints the id alone on standard output', async () => {
    expect(await cli.skein(['submit', '--', 'true'])).toMatchObject({ code: 0, out: '81\n' });
  });

  it('does not wait for a standard input socket that is never closed', async () => {
    expect(await cli.skein(['submit', '--', 'true'], openSocket)).toMatchObject({ code: 0, out: '81\n' });
    expect(submitted).not.toHaveProperty('stdin');
  });

  it('passes every flag on to the node', async () => {
    const flags = [
      ...[
        '--name',
        'squeeze',
        '--env',
        'A=1',
        '--env',
        'B=x=y',
        '--input',
        'lib',
        '--input',
        'data',
        '--output',
        '{name}.gz',
      ],
      ...[
        '--into',
        'out',
        '--lock',
        'gpu',
        '--retries',
        '2',
        '--timeout',
        '1h30m',
        '--on',
        'berta',
        '--policy',
        'round-robin',
        '--slots',
        '2',
        '--memory',
        '4 GB',
        '--cores',
        '1',
      ],
      ...['--array', '1-100:2'],
    ];
    await cli.skein(['submit', ...flags, '--', 'gzip', '--best', '--json', '{index}']);
    expect(submitted).toEqual({
      name: 'squeeze',
      canAsk: false,
      callerEnv: expect.objectContaining({ SKEIN_HOME: cli.home }),
      ticket: expect.any(String),
      awaitsWriters: true,
      umask: process.umask(),
      argv: ['gzip', '--best', '--json', '{index}'],
      env: { A: '1', B: 'x=y' },
      cwd: cli.home,
      inputs: ['lib', 'data'],
      outputs: ['{name}.gz'],
      outputFolder: join(cli.home, 'out'),
      each: { type: 'range', from: 1, to: 100, step: 2 },
      lock: 'gpu',
      retries: 2,
      timeoutMs: 5_400_000,
      on: 'berta',
      policy: 'round-robin',
      slots: 2,
      memoryBytes: 4_000_000_000,
      cores: 1,
    });
  });

  it('explains the format of a memory size', async () => {
    const { code, err } = await cli.skein(['submit', '--memory', '4', '--', 'true']);
    expect([code, err]).toEqual([2, expect.stringContaining('Give a size such as 4G')]);
  });

  it('takes several machines', async () => {
    await cli.skein(['submit', '--on', 'anna', '--on', 'berta', '--', 'true']);
    expect(submitted).toMatchObject({ on: ['anna', 'berta'] });
  });

  it('takes several globs after one --each-file', async () => {
    await cli.skein(['submit', '--each-file', 'a/*.txt', 'b/*.txt', '--', 'wc', '{file}']);
    expect(submitted).toMatchObject({ each: { type: 'files', globs: ['a/*.txt', 'b/*.txt'] } });
  });

  it('reads lines from a file and from standard input', async () => {
    await writeFile(join(cli.home, 'lines.txt'), 'one\r\ntwo words\n\n');
    await cli.skein(['submit', '--each-line', 'lines.txt', '--', 'echo', '{line}']);
    expect(submitted).toMatchObject({ each: { type: 'lines', lines: ['one', 'two words'] } });
    await cli.skein(['submit', '--each-line', '-', '--', 'echo', '{line}'], 'three\nfour');
    expect(submitted).toMatchObject({ each: { type: 'lines', lines: ['three', 'four'] } });
  });

  it.each([
    ['with a byte order mark', Buffer.from('\ufeffZoë\r\n\r\n lead\r\nlast')],
    ['in UTF-16', Buffer.from('\ufeffZoë\r\n\r\n lead\r\nlast', 'utf16le')],
    ['in UTF-16 with the other byte order', Buffer.from('\ufeffZoë\r\n\r\n lead\r\nlast', 'utf16le').swap16()],
    ['with the line ends of old Macs', Buffer.from('Zoë\r\r lead\rlast\r')],
  ])('reads a list %s', async (_how, bytes) => {
    const lines = ['Zoë', '', ' lead', 'last'];
    await writeFile(join(cli.home, 'list'), bytes);
    expect(await cli.skein(['submit', '--each-line', 'list', '--', 'echo', '{line}'])).toMatchObject({ code: 0 });
    expect(submitted).toMatchObject({ each: { type: 'lines', lines } });
    await cli.skein(['submit', '--each-line', '-', '--', 'echo', '{line}'], bytes);
    expect(submitted).toMatchObject({ each: { type: 'lines', lines } });
  });

  it.each([
    ['utf-16le', Buffer.from('Anna\nZoe\n', 'utf16le'), ['Anna', 'Zoe']],
    ['utf-16le', Buffer.from('Zoë\n日本\n', 'utf16le'), ['Zoë', '日本']],
    ['utf-16be', Buffer.from('Zoë\n日本\n', 'utf16le').swap16(), ['Zoë', '日本']],
  ])('rejects %s without a byte order mark, unless --encoding is given', async (encoding, bytes, lines) => {
    const refused = await cli.skein(['submit', '--each-line', '-', '--', 'echo'], bytes);
    expect(refused.err).toContain('UTF-16 without a byte order mark');
    expect(refused.err).toContain('--encoding utf-16le');
    expect(submitted).toBeNull();
    await cli.skein(['submit', '--each-line', '-', '--encoding', encoding, '--', 'echo'], bytes);
    expect(submitted).toMatchObject({ each: { lines } });
  });

  it.each([
    ['windows-1252', '809a93', '€š“'],
    ['cp850', '477281e165', 'Grüße'],
    ['shift_jis', '93fa967b', '日本'],
    ['cp850', 'efbbbfc3ab', 'ë'],
  ])('reads a list with --encoding %s, which a byte order mark overrides: %s', async (encoding, hex, line) => {
    await cli.skein(['submit', '--each-line', '-', '--encoding', encoding, '--', 'echo'], Buffer.from(hex, 'hex'));
    expect(submitted).toMatchObject({ each: { lines: [line] } });
  });

  it.each([
    ['klingon', '41', '--encoding cannot be “klingon”'],
    ['shift_jis', '4193', 'is not written in shift_jis'],
    ['utf-16le', '410042', 'is not written in utf-16le'],
  ])('rejects --encoding %s for the bytes %s', async (encoding, hex, words) => {
    const argv = ['submit', '--each-line', '-', '--encoding', encoding, '--', 'echo'];
    expect((await cli.skein(argv, Buffer.from(hex, 'hex'))).err).toContain(words);
    expect(submitted).toBeNull();
  });

  it('rejects a list in a legacy code page and names the line, unless --encoding is given', async () => {
    await writeFile(join(cli.home, 'list'), Buffer.from('Anna\r\nZo\xeb\r\n', 'latin1'));
    const refused = await cli.skein(['submit', '--each-line', 'list', '--', 'echo']);
    expect(refused.err).toContain('--each-line: list is not UTF-8: line 2 reads “Zo\ufffd”');
    expect(refused.err).toContain('--encoding windows-1252');
    expect(submitted).toBeNull();
    await cli.skein(['submit', '--each-line', 'list', '--encoding', 'windows-1252', '--', 'echo']);
    expect(submitted).toMatchObject({ each: { lines: ['Anna', 'Zoë'] } });
  });

  it.each([
    [Buffer.from('one\0two\0'), 'contains zero bytes'],
    [Buffer.from('x\n'.repeat(1_000_001)), 'has 1000001 lines: a job can have at most 1000000 tasks'],
    [Buffer.from('\r\n\n'), 'has no lines'],
  ])('rejects an invalid list', async (bytes, words) => {
    expect((await cli.skein(['submit', '--each-line', '-', '--', 'echo'], bytes)).err).toContain(words);
    expect(submitted).toBeNull();
  });

  it('says why a list cannot be read', async () => {
    expect((await cli.skein(['submit', '--each-line', 'nowhere', '--', 'echo'])).err).toContain('does not exist');
    expect((await cli.skein(['submit', '--each-line', '.', '--', 'echo'])).err).toContain('is a folder');
  });

  it('submits a table as text, from a file or standard input', async () => {
    await writeFile(join(cli.home, 'data.csv'), Buffer.from('\ufeffname;city\r\nZoë;Bonn\r\n', 'utf16le'));
    await cli.skein(['submit', '--each-row', 'data.csv', '--', 'echo', '{name}']);
    expect(submitted).toMatchObject({ each: { type: 'rows', text: 'name;city\r\nZoë;Bonn\r\n' } });
    await cli.skein(['submit', '--each-row', '-', '--', 'echo', '{a}'], 'a\n1\n');
    expect(submitted).toMatchObject({ each: { type: 'rows', text: 'a\n1\n' } });
  });

  it.each([
    ['7', { type: 'range', from: 7, to: 7, step: 1 }],
    ['1..3', { type: 'range', from: 1, to: 3, step: 1 }],
    ['1..9..2', { type: 'range', from: 1, to: 9, step: 2 }],
    ['1, 3, 5', { type: 'numbers', numbers: [1, 3, 5] }],
    ['8,1-5:2,3', { type: 'numbers', numbers: [8, 1, 3, 5] }],
  ])('parses %s as array indices', async (text, each) => {
    await cli.skein(['submit', '--array', text, '--', 'echo', '{index}']);
    expect(submitted).toMatchObject({ each });
  });

  it.each(['3-1', '1,,2', 'a', '1-5:0', '1-3;5'])('rejects “%s” as array indices', async (text) => {
    const { err } = await cli.skein(['submit', '--array', text, '--', 'echo', '{index}']);
    expect(err).toContain(`--array cannot be “${text}”`);
  });

  it('leaves the command after -- untouched, even another --', async () => {
    await cli.skein(['submit', '--', 'git', 'log', '--', 'file', '--wait']);
    expect(submitted).toMatchObject({ argv: ['git', 'log', '--', 'file', '--wait'] });
  });

  it.each([
    ['contains a name that is not UTF-8', ['cat', 'caf\udce9'], 'the name caf\ufffd is not valid UTF-8', '--each-file'],
    ['has too many words', Array.from({ length: 1_025 }, () => 'x'), '1025 arguments, more than 1024', '--each-line'],
  ])('refuses a command that %s, and says what to do instead', async (_what, command, problem, advice) => {
    const { code, err } = await cli.skein(['submit', '--', ...command]);
    expect([code, submitted]).toEqual([2, null]);
    expect(err).toContain(problem);
    expect(err).toContain(advice);
  });

  it('says so when there is nothing to run again', async () => {
    expect(await cli.skein(['retry', '81'])).toEqual({
      code: 0,
      out: '',
      err: 'Nothing to run again: no task of job 81 has failed.\n',
    });
  });

  it('submits nothing when a flag is wrong', async () => {
    await cli.skein(['submit', '--retries', '1000', '--', 'true']);
    expect(submitted).toBeNull();
  });
});

it('--new-only reports that nothing is new and succeeds when all tasks have succeeded before', async () => {
  const failure = { code: 'already-exists', message: 'Nothing is new: all 3 tasks have succeeded before.' } as const;
  const busy = await cliHarness({
    tasks: {
      submit: async () => {
        throw new FailureError(failure);
      },
    },
  });
  const submit = (...flags: string[]) =>
    busy.skein(['submit', ...flags, '--each-line', '-', '--', 'true'], 'a\nb\nc\n');
  expect(await submit('--new-only')).toEqual({ code: 0, out: '', err: `${failure.message}\n` });
  expect(JSON.parse((await submit('--new-only', '--json')).out)).toMatchObject({ id: null, taskCount: 0 });
  expect((await submit()).code).toBe(1);
  await busy.stop();
});
