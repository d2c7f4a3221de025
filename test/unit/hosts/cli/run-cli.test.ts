import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { exitCodes } from '../../../../src-main/hosts/cli/exit-codes.ts';
import { cliHarness, type CliHarness } from './cli-harness.ts';

const submit = vi.fn(async (_submission: object) => ({ job: 81, taskCount: 1, inputBytes: 0, warnings: [] }));
let cli: CliHarness;
beforeAll(async () => void (cli = await cliHarness({ tasks: { submit } })));
afterAll(() => cli.stop());

it.for([
  ['submit --lock a --lock b -- true', '--lock'],
  ['run --needs gpu --needs=ram>8G -- true', '--needs'],
  ['submit -f a.yaml --file b.yaml', '--file'],
  ['submit --each-line a --each-line b -- true', '--each-line'],
  ['dht get x --of nas --of pc', '--of'],
  ['call words --on nas --on pc', '--on'],
] as const)('skein %s is refused, since it would drop a value', async ([line, flag]) => {
  submit.mockClear();
  const { code, err } = await cli.skein(line.split(' '));
  expect([code, err]).toEqual([exitCodes.usage, expect.stringContaining(`${flag} is given more than once`)]);
  expect(submit).not.toHaveBeenCalled();
});

it('accepts the same name twice, a list, and a later setting', async () => {
  const line = 'submit --lock a --lock a --on nas --on pc --retries 1 --retries 2 -- true';
  expect((await cli.skein(line.split(' '))).code).toBe(exitCodes.done);
  expect(submit.mock.lastCall?.[0]).toMatchObject({ lock: 'a', on: ['nas', 'pc'], retries: 2 });
});

it.for([
  ['stauts', 'stauts', 'status'],
  ['stauts -h', 'stauts', 'status'],
  ['stauts --help', 'stauts', 'status'],
  ['daemon strat', 'daemon strat', 'start'],
  ['daemon strat -h', 'daemon strat', 'start'],
] as const)('skein %s names the unknown command, and prints no help', async ([line, unknown, meant]) => {
  expect(await cli.skein(line.split(' '))).toEqual({
    code: exitCodes.usage,
    out: '',
    err: expect.stringMatching(new RegExp(`there is no command “${unknown}”.*Did you mean “${meant}”`, 's')),
  });
});

it.for(['lock deploy -h', 'show 81 --help'])('skein %s shows help after an argument', async (line) => {
  expect(await cli.skein(line.split(' '))).toMatchObject({ code: 0, out: expect.stringContaining('Usage: skein') });
});
