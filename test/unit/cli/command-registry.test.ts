import { Command } from 'commander';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { addCommands } from '../../../src-main/hosts/cli/command-registry.ts';
import { cliHarness, type CliHarness } from './cli-harness.ts';

let cli: CliHarness;
beforeAll(async () => {
  cli = await cliHarness(null);
});
afterAll(() => cli.stop());

async function withCommands(name: string | undefined): Promise<{ name: string }[]> {
  const program = new Command();
  await addCommands(program, () => async () => undefined, name);
  return program.commands.map((command) => ({ name: command.name() }));
}

it('prints the same help for a command whether it is loaded alone or with all others', async () => {
  const { out: script } = await cli.skein(['completion', 'bash']);
  const names = (/local words="([^"]+)"/.exec(script)?.[1] ?? '').split(' ');
  expect(names).toEqual(expect.arrayContaining(['run', 'lock', 'version', 'uninvite']));
  for (const name of names) {
    const [alone, among] = [await cli.skein([name, '--help']), await cli.skein(['help', name])];
    expect({ name, ...alone }).toEqual({ name, ...among });
  }
});

it('loads fewer than half of the commands to run one', async () => {
  const all = await withCommands(undefined);
  for (const { name } of all.filter(({ name }) => name !== 'help' && name !== 'completion'))
    expect({ name, few: (await withCommands(name)).length < all.length / 2 }).toEqual({ name, few: true });
});

it('finds the command after leading flags, even if a flag value is also a command name', async () => {
  expect(await cli.skein(['--home', 'run', '--json', 'version'])).toMatchObject({ code: 0, err: '' });
});
