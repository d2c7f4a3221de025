import { afterEach, expect, it } from 'vitest';
import { cliHarness, type CliHarness } from '../cli-harness.ts';
import { framed, overview, peer } from '../../../api/fake-services.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

const versions = {
  level: 1,
  supports: 2,
  waitsFor: ['mini'],
  words: 'The swarm uses feature level 1 of 2: the newest features are unavailable until Skein is updated on mini.',
};

it('skein status and peer list report mixed versions and the machines that need an update', async () => {
  cli = await cliHarness({
    swarm: { overview: async () => framed({ ...overview, versions }) },
    peers: { list: async () => framed({ peers: [peer, { ...peer, id: 'x', name: 'mini', version: '' }], versions }) },
  });
  expect((await cli.skein(['status'])).out).toContain(`versions     ${versions.words}`);
  const { out, err } = await cli.skein(['peer', 'list']);
  expect(out).toMatch(/VERSION\s+ACCEPTS[\s\S]*anna.*0\.1\.0[\s\S]*mini.*—/);
  expect(err).toContain(versions.words);
});

it('skein status and peer list do not mention versions when all machines run the same one', async () => {
  cli = await cliHarness({});
  expect((await cli.skein(['status'])).out).not.toContain('versions');
  expect((await cli.skein(['peer', 'list'])).err).not.toContain('level');
});

it('skein submit accepts the known priorities and rejects others', async () => {
  const asked: unknown[] = [];
  cli = await cliHarness({
    tasks: {
      submit: async ({ priority }) => {
        asked.push(priority);
        return { job: 81, taskCount: 1, inputBytes: 0, warnings: [] };
      },
    },
  });
  for (const flags of [['--priority', 'high'], ['--priority', 'normal'], []])
    expect((await cli.skein(['submit', ...flags, '--', 'true'])).code).toBe(0);
  expect(asked).toEqual(['high', undefined, undefined]);
  const { code, err } = await cli.skein(['submit', '--priority', 'best', '--', 'true']);
  expect(code).toBe(2);
  expect(err).toContain('high, normal, low');
});
