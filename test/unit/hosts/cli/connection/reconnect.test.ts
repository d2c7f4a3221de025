import { afterEach, expect, it } from 'vitest';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { anna, noon, stayOpen, type Fakes } from '../../../api/fake-services.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let harness: CliHarness;
afterEach(() => harness.stop());

const soon = { timeout: 10_000 };
const offering: Fakes = {
  services: { offer: (_input, call) => stayOpen([{ instance: 'i', isOffered: true, reason: '' }], call) },
};

it.each([
  ['serve', 'wiki', '--http', '8080'],
  ['serve', 'wiki', '--', 'cat'],
])(
  '%s %s %s %s registers again after a node restart, with one notice each for disconnect and reconnect',
  async (...argv) => {
    harness = await cliHarness(offering);
    const running = harness.start(argv);
    await expect.poll(running.err, soon).toContain('Offering');
    await harness.replaceNode(offering);
    await expect
      .poll(running.err, soon)
      .toMatch(/^Offering.*\nThe node has stopped.*\nThe node is back.\nOffering.*\n$/);
    running.interrupt();
    expect((await running.result).code).toBe(130);
  },
);

it('forward opens the same port again and prints it once', async () => {
  const asked: (number | undefined)[] = [];
  const fakes: Fakes = {
    services: {
      forward: ({ port }, call) => {
        asked.push(port);
        return stayOpen([{ type: 'listening' as const, port: port ?? 40_123 }], call);
      },
    },
  };
  harness = await cliHarness(fakes);
  const running = harness.start(['forward', 'wiki']);
  await expect.poll(running.out, soon).not.toBe('');
  await harness.replaceNode(fakes);
  await expect.poll(() => asked, soon).toEqual([undefined, 40_123]);
  running.interrupt();
  expect(await running.result).toMatchObject({ code: 130, out: '127.0.0.1:40123\n' });
});

it('kv watch resumes after the last revision it has printed', async () => {
  const fakes: Fakes = {
    kv: {
      watch: ({ fromRevision: revision = 7 }, call) => {
        const change = { type: 'removed', key: 'a', revision, cause: 'session-ended', by: anna, at: noon } as const;
        return stayOpen([{ through: revision, changes: [change] }], call);
      },
    },
  };
  harness = await cliHarness(fakes);
  const running = harness.start(['kv', 'watch']);
  await expect.poll(running.out, soon).not.toBe('');
  await harness.replaceNode(fakes);
  await expect.poll(running.out, soon).toBe('7\tsession-ended\ta\n8\tsession-ended\ta\n');
  running.interrupt();
  await running.result;
});

it('Ctrl+C ends a command that waits for its node', async () => {
  harness = await cliHarness({});
  const running = harness.start(['status', '--watch']);
  await expect.poll(running.out, soon).not.toBe('');
  await harness.replaceNode(null);
  await expect.poll(running.err, soon).toContain('The node has stopped');
  running.interrupt();
  expect((await running.result).code).toBe(130);
});

it('a refusal by the restarted node ends the command', async () => {
  harness = await cliHarness(offering);
  const running = harness.start(['serve', 'wiki', '--http', '8080']);
  await expect.poll(running.err, soon).toContain('Offering');
  const offer = (): never => {
    throw failureError('not-a-member', 'This machine was removed.');
  };
  await harness.replaceNode({ services: { offer } });
  expect(await running.result).toMatchObject({ code: 4, err: expect.stringContaining('was removed') as string });
});

it('fails at once if the node is not running at the start', async () => {
  harness = await cliHarness(null);
  expect((await harness.skein(['forward', 'wiki'])).code).toBe(5);
});
