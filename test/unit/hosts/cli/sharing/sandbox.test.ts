import { afterEach, expect, it, vi } from 'vitest';
import { exitCodes } from '../../../../../src-main/hosts/cli/exit-codes.ts';
import { ownerPolicy } from '../../../api/sample-settings.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

it('skein sandbox turns the sandbox on, reports when it is unavailable, and changes nothing without arguments', async () => {
  const set = vi.fn(async ({ on = false, network = false }) => ({ on, network, flaw: null }));
  const flaw = 'It needs bubblewrap.';
  cli = await cliHarness({
    sandbox: { get: async () => ({ on: true, network: false, flaw }), set },
    policy: { get: async () => ownerPolicy },
  });
  expect((await cli.skein(['sandbox', 'on', '--network'])).out).toContain('in a sandbox, with the network');
  expect(set).toHaveBeenCalledWith({ on: true, network: true, sharesNetwork: false }, expect.anything());
  expect((await cli.skein(['sandbox'])).out).toContain('other members’ tasks cannot run here. It needs bubblewrap.');
  expect((await cli.skein(['sandbox', 'maybe'])).code).toBe(exitCodes.usage);
  expect(set).toHaveBeenCalledTimes(1);
});
