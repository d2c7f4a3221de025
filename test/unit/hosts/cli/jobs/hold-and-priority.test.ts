import { afterEach, expect, it, vi } from 'vitest';
import { exitCodes } from '../../../../../src-main/hosts/cli/exit-codes.ts';
import { job } from '../../../api/fake-services.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

it('skein hold, release and priority each change only their own property of a job', async () => {
  const arrange = vi.fn(async ({ held }: { held?: boolean | undefined }) => ({ ...job, held }));
  cli = await cliHarness({ tasks: { arrange } });
  expect((await cli.skein(['hold', '81'])).err).toContain('is held, with normal priority');
  await cli.skein(['release', '81']);
  await cli.skein(['priority', '81', 'High']);
  expect(arrange.mock.calls.map(([wish]) => wish)).toEqual([
    { selector: '81', held: true },
    { selector: '81', held: false },
    { selector: '81', priority: 'high' },
  ]);
  expect((await cli.skein(['priority', '81', 'urgent'])).code).toBe(exitCodes.usage);
});
