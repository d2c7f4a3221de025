import { afterEach, expect, it, vi } from 'vitest';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { framed, peer } from '../../../api/fake-services.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

it('skein peer list shows no fraction for a machine that uses more slots than it offers', async () => {
  const peers = [0, 1, 4].map((slots) => ({ ...peer, slots, running: 2 }));
  cli = await cliHarness({ peers: { list: async () => framed({ versions: null, peers }) } });
  expect((await cli.skein(['peer', 'list'])).out).toMatch(/2 in use.*\n.*2 in use.*\n.*2\/4/);
});

it('a lock that is held until released is not labelled with the arguments of skein', async () => {
  const acquire = vi.fn(async (_: { label: string }) => ({ token: 1, names: ['scope'] }));
  cli = await cliHarness({ locks: { acquire } });
  await cli.skein(['lock', 'hold', 'scope', '--until-released']);
  expect(acquire.mock.lastCall?.[0].label).toBe('');
});

it('a lock is labelled with its command’s program, without the arguments', async () => {
  const labels: unknown[] = [];
  cli = await cliHarness({
    locks: {
      async *hold({ label }) {
        labels.push(label);
        yield* [];
        throw failureError('not-authorised', 'not for you');
      },
    },
  });
  await cli.skein(['lock', 'backup', '--', '/usr/bin/mysqldump', '-pBlume']);
  expect(labels).toEqual(['mysqldump']);
});
