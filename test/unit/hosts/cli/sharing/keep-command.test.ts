import { afterEach, expect, it, vi } from 'vitest';
import { exitCodes } from '../../../../../src-main/hosts/cli/exit-codes.ts';
import { parseSizeArgument } from '../../../../../src-main/hosts/cli/arguments/option-values.ts';
import { framed, overview } from '../../../api/fake-services.ts';
import { ownerPolicy } from '../../../api/sample-settings.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

const gibibyte = 1_024 ** 3;
const kept = { folder: '/kept', bytes: 3.2 * gibibyte, limitBytes: 20 * gibibyte, stays: [] };

it('parses sizes in common notations', async () => {
  cli = await cliHarness({});
  const sizes = ['20G', '20 GiB', '500 MB', '1.5 GiB', '1,5 GB', '2tb', '64k', '0'].map(parseSizeArgument);
  expect(sizes).toEqual([20 * gibibyte, 20 * gibibyte, 500_000_000, 1.5 * gibibyte, 1.5e9, 2e12, 65_536, 0]);
  for (const odd of ['20', 'G', '1,500 MB', '-1G', '1 GBB', 'auto'])
    expect(() => parseSizeArgument(odd), odd).toThrow(/is not a valid size/);
});

it('skein keep sets the storage limit, resets it to automatic, and shows the usage', async () => {
  const set = vi.fn(async ({ keepBytes = null }: { keepBytes?: number | null | undefined }) => ({
    ...ownerPolicy,
    keepBytes,
  }));
  cli = await cliHarness({
    policy: { set },
    disk: {
      kept: async () => ({ ...kept, stays: ['1.1 GiB are needed by 2 unfinished jobs.'], freeableBytes: 9_000 }),
    },
  });
  const { out, err } = await cli.skein(['keep', '500', 'MB']);
  expect(out).toBe('3.2 GiB of at most 20.0 GiB in /kept\n1.1 GiB are needed by 2 unfinished jobs.\n');
  expect(err).toContain('8.8 KiB can be freed now: skein keep --free');
  await cli.skein(['keep', 'auto']);
  await cli.skein(['keep']);
  expect(set.mock.calls.map(([input]) => input)).toEqual([{ keepBytes: 500_000_000 }, { keepBytes: null }]);
  expect((await cli.skein(['keep', 'much'])).code).toBe(exitCodes.usage);
});

it('skein keep --free says how much it freed', async () => {
  cli = await cliHarness({ disk: { free: async () => ({ ...kept, freeableBytes: 0, freedBytes: 2 * gibibyte }) } });
  expect((await cli.skein(['keep', '--free'])).err).toContain('2.0 GiB freed.');
});

it('skein status shows the size and location of retained files, and why they exceed the limit', async () => {
  const above = { ...kept, limitBytes: gibibyte, stays: ['3.2 GiB are in use right now.'] };
  cli = await cliHarness({ swarm: { overview: async () => framed({ ...overview, kept: above }) } });
  const { out } = await cli.skein(['status']);
  expect(out).toContain('/home/anna/skein, files kept: 3.2 GiB of at most 1.0 GiB');
  expect(out).toContain('Cached files exceed the disk limit: 3.2 GiB are in use right now.');
});
