import { afterEach, expect, it, vi } from 'vitest';
import { exitCodes } from '../../../../../src-main/hosts/cli/exit-codes.ts';
import { anna } from '../../../api/fake-services.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

it('skein peer unplug prints the expected effects, the timeline and the result of the drill', async () => {
  const begin = vi.fn(async (_: { machine: string; forMs: number }) => ({ id: 'o1' }));
  cli = await cliHarness({ outages: { begin } });
  const { code, out, err } = await cli.skein(['peer', 'unplug', 'anna', '--for', '30s']);
  expect(begin.mock.calls[0]?.[0]).toEqual({ machine: anna.id, forMs: 30_000 });
  expect(err).toMatch(/another machine takes over.*\n.*unplugged for 30 s/);
  expect(out).toBe(
    '   6.2 s  anna notices that berta is silent\n  61.0 s  berta is back\nAll 24 tasks are done, each once: nothing was lost.\n',
  );
  expect(code).toBe(0);
  const { out: json } = await cli.skein(['peer', 'unplug', 'anna', '-o', 'json']);
  expect(JSON.parse(json)).toMatchObject({ kind: 'Outage', forSeconds: 60, state: 'over', result: { good: true } });
  expect((await cli.skein(['peer', 'unplug', 'anna', '--for', '2h'])).code).toBe(exitCodes.usage);
});

it('skein peer unplug requires --yes for a drill that would break the quorum', async () => {
  const begin = vi.fn(async () => ({ id: 'o1' }));
  const preview = async () => ({ stops: 'Nothing new can be decided until it is back.', effects: [] });
  cli = await cliHarness({ outages: { begin, preview } });
  const refused = await cli.skein(['peer', 'unplug', 'anna']);
  expect(refused).toMatchObject({ code: exitCodes.usage, err: expect.stringContaining('Nothing new can be decided') });
  expect(begin).not.toHaveBeenCalled();
  expect((await cli.skein(['peer', 'unplug', 'anna', '--yes'])).code).toBe(0);
  expect((await cli.skein(['peer', 'plug'])).err).toContain('plugged in again');
});
