import { afterEach, expect, it, vi } from 'vitest';
import { exitCodes } from '../../../../../src-main/hosts/cli/exit-codes.ts';
import { anna } from '../../../api/fake-services.ts';
import { ownerPolicy } from '../../../api/sample-settings.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

it('skein peer show lists the attributes of a machine and the versions of the requested executables', async () => {
  cli = await cliHarness({});
  const { out } = await cli.skein(['peer', 'show', 'anna', 'ffmpeg']);
  for (const line of [
    /cores +12/,
    /memory +8\.0 GiB/,
    /graphics +NVIDIA GeForce RTX 3060/,
    /tags +studio/,
    /ffmpeg +6\.1\.1/,
  ])
    expect(out).toMatch(line);
  const { out: json } = await cli.skein(['peer', 'show', 'anna', '-o', 'json']);
  expect(JSON.parse(json)).toMatchObject({ kind: 'Peer', name: 'anna', facts: { cores: 12 }, programs: [] });
});

it('skein tag adds and removes tags, and rejects a tag that is not a single word', async () => {
  let tags: string[] = ['desk'];
  const answer = () => ({ ...ownerPolicy, tags });
  const set = vi.fn(async (change: { tags?: string[] | undefined }) => {
    tags = change.tags ?? tags;
    return answer();
  });
  cli = await cliHarness({ policy: { get: async () => answer(), set } });
  expect((await cli.skein(['tag', 'Studio'])).out).toBe('desk\nstudio\n');
  expect((await cli.skein(['tag', '--remove', 'desk'])).out).toBe('studio\n');
  expect((await cli.skein(['tag'])).out).toBe('studio\n');
  expect(set).toHaveBeenCalledTimes(2);
  expect((await cli.skein(['tag', 'two words'])).code).toBe(exitCodes.usage);
});

it('skein peer show --load shows the load history of a machine, or why it is unavailable', async () => {
  cli = await cliHarness({});
  const { out, err } = await cli.skein(['peer', 'show', 'anna', '--load', '24h']);
  expect(out).toMatch(/FROM +PROCESSORS +MEMORY +TASKS\n\S+ +—/);
  expect(out).toMatch(/50 % +▇{10} +2\.0 GiB +3\n/);
  expect(err).toContain('was asleep, off');
  const { out: json } = await cli.skein(['peer', 'show', 'anna', '--load', '-o', 'json']);
  expect(JSON.parse(json)).toMatchObject({
    kind: 'Load',
    name: 'anna',
    told: { stepSeconds: 300, cores: [null, 0.5] },
  });
  expect((await cli.skein(['peer', 'show', 'anna', '--load', '3d'])).code).toBe(exitCodes.usage);
  await cli.stop();
  cli = await cliHarness({ peers: { loads: async () => ({ machines: [{ ...anna, state: 'silent', told: null }] }) } });
  expect((await cli.skein(['peer', 'show', 'anna', '--load'])).err).toContain('did not answer');
});

it('skein pause also accepts a time of day', async () => {
  const pause = vi.fn(async () => ownerPolicy);
  cli = await cliHarness({ policy: { pause } });
  const from = Date.now();
  const hour = (new Date().getHours() + 3) % 24;
  expect((await cli.skein(['pause', 'until', `${hour}:05`])).err).toMatch(/paused for \d/);
  const [[{ forMs }] = [{ forMs: NaN }]] = pause.mock.calls as unknown as [{ forMs: number }][];
  const until = new Date(from + forMs + 1_000);
  expect([until.getHours(), until.getMinutes(), forMs <= 24 * 3_600_000]).toEqual([hour, 5, true]);
  expect((await cli.skein(['pause', 'until', '25:00'])).code).toBe(exitCodes.usage);
});
