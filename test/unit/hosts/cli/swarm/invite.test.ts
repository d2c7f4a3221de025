import { encode } from 'uqr';
import { afterEach, expect, it } from 'vitest';
import type { Invitation } from '../../../../../shared/contract/swarm.ts';
import { framed, noon, overview } from '../../../api/fake-services.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

const outside = '/ip4/192.168.1.20/tcp/4101';
const invitation: Invitation = {
  id: 'a1b2',
  link: 'skein://join/a',
  expiresAt: noon + 3_600_000,
  role: 'worker',
  addresses: [outside],
  machines: 30,
  used: 12,
};

const inviting = (...addresses: string[]) => ({
  swarm: {
    invite: async () => ({ ...invitation, machines: 1, used: 0, addresses }),
  },
});
const warning = 'The link only works on this machine';

it('skein invite warns when no other machine could use the link', async () => {
  cli = await cliHarness(inviting('/ip4/127.0.0.1/tcp/4101', '/ip6/::1/tcp/4101'));
  const { out, err } = await cli.skein(['invite', '--yes']);
  expect(out.trim()).toBe('skein://join/a');
  expect(err).toContain(warning);
});

it('skein invite does not warn if one address is reachable from other machines', async () => {
  cli = await cliHarness(inviting('/ip4/127.0.0.1/tcp/4101', outside));
  expect((await cli.skein(['invite', '--yes'])).err).not.toContain(warning);
});

it('skein invite --qr prints the complete QR code along with the link', async () => {
  cli = await cliHarness(inviting(outside));
  const { out, err } = await cli.skein(['invite', '--yes', '--qr']);
  expect(out.trim()).toBe('skein://join/a');
  const { data, size } = encode('SKEIN://JOIN/A', { border: 4, boostEcc: true });
  const isDark = (line: string, half: string): boolean[] => Array.from(line, (dots) => dots === '█' || dots === half);
  const lines = err.split('\n').slice(0, Math.ceil(size / 2));
  expect(lines.flatMap((line) => [isDark(line, '▀'), isDark(line, '▄')]).slice(0, size)).toEqual(data);
});

it('skein invite --machines requests one link for all machines and explains how to revoke it', async () => {
  const asked: unknown[] = [];
  cli = await cliHarness({
    swarm: {
      invite: async (input) => {
        asked.push(input);
        return { ...invitation, used: 0 };
      },
    },
  });
  const { out, err } = await cli.skein(['invite', '--machines', '30', '--ttl', '1h', '--yes']);
  expect(asked).toEqual([{ role: 'worker', ttlMs: 3_600_000, autoApprove: true, machines: 30 }]);
  expect(out.trim()).toBe('skein://join/a');
  expect(err).toContain('For 30 machines, as worker, for 1 h.');
  expect(err).toContain('skein uninvite a1b2');
});

it('skein invitations shows how often each was used, and skein uninvite revokes one', async () => {
  const taken: string[] = [];
  cli = await cliHarness({
    swarm: {
      invitations: async () => [invitation],
      uninvite: async ({ id }) => {
        taken.push(id);
        return { withdrawn: true };
      },
    },
  });
  expect((await cli.skein(['invitations'])).out).toMatch(/a1b2 +worker +12 of 30 +58 min/);
  expect((await cli.skein(['uninvite', 'a1b2'])).code).toBe(0);
  expect(taken).toEqual(['a1b2']);
});

it('skein status shows join requests, their verification words, and how to respond', async () => {
  const request = { name: 'laptop', os: 'linux x64', words: ['maple', 'orbit'], role: 'worker', at: noon } as const;
  const requests = ['r1', 'r2', 'r3', 'r4'].map((id) => ({ ...request, id, words: [...request.words] }));
  cli = await cliHarness({ swarm: { overview: async () => framed({ ...overview, requests }) } });
  const { out } = await cli.skein(['status']);
  expect(out).toContain('“laptop” (linux x64) asks to join. Does its screen show: maple orbit?');
  expect(out).toContain('skein approve r3, or skein deny r3');
  expect(out).toContain('More machines ask to join: skein requests');
  expect(out).not.toContain('r4');
});
