import { Command } from 'commander';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { addCommands } from '../../../../src-main/hosts/cli/command-registry.ts';
import { cliHarness, type CliHarness } from './cli-harness.ts';

let cli: CliHarness;
beforeAll(async () => {
  cli = await cliHarness(null);
});
afterAll(() => cli.stop());

async function programWith(name: string | undefined): Promise<Command> {
  const program = new Command();
  await addCommands(program, () => async () => undefined, name);
  return program;
}

async function withCommands(name: string | undefined): Promise<{ name: string }[]> {
  return (await programWith(name)).commands.map((command) => ({ name: command.name() }));
}

it('prints the same help for a command whether it is loaded alone or with all others', async () => {
  const { out: script } = await cli.skein(['completion', 'bash']);
  const names = (/local words="([^"]+)"/.exec(script)?.[1] ?? '').split(' ');
  expect(names).toEqual(expect.arrayContaining(['run', 'lock', 'version', 'uninvite']));
  for (const name of names) {
    const alone = await cli.skein([name, '--help']);
    const among = await cli.skein(['help', name]);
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

const descendants = (parent: Command): Command[] => parent.commands.flatMap((child) => [child, ...descendants(child)]);

it('describes every command, argument and flag', async () => {
  const undescribed = descendants(await programWith(undefined)).flatMap((command) => [
    ...(command.description() === '' ? [command.name()] : []),
    ...[...command.registeredArguments, ...command.options]
      .filter(({ description }) => description === '')
      .map((item) => `${command.name()} ${item.name()}`),
  ]);
  expect(undescribed).toEqual([]);
});

it('lists every command under a heading, on one line of at most 80 columns', async () => {
  const { out } = await cli.skein(['--help']);
  const listing = out.slice(out.indexOf('Get started:\n  init ')).split('\n');
  expect(out).not.toContain('Commands:');
  expect(listing.filter((line) => line.startsWith(' '))).toHaveLength((await withCommands(undefined)).length);
  expect(listing.filter((line) => line.length > 80)).toEqual([]);
});

it.each(['run', 'submit'])('shows examples and then grouped flags in the help of %s', async (name) => {
  const { out } = await cli.skein([name, '--help']);
  expect(out).toMatch(/\nExamples:\n {2}skein [^]*\nGeneral:\n {2}--name [^]*\nWhere to run:\n {2}--on /);
});

it.each(['run', 'here', 'submit', 'split'])('begins the complete help of %s with the flags of -h', async (name) => {
  const [, shortFlags = ''] = /\nOptions:\n(.+?)\n\n/s.exec((await cli.skein([name, '-h'])).out) ?? [];
  const firstScreen = (await cli.skein([name, '--help'])).out.split('\n').slice(0, 32).join('\n');
  expect(shortFlags).toContain('--dry-run');
  expect(firstScreen).toContain(`\nCommon options:\n${shortFlags}\n\nThese are enough for most jobs.`);
});

it('does not repeat the flags of a command that has only a few', async () => {
  expect((await cli.skein(['ps', '--help'])).out).not.toContain('Common options:');
});

it('accepts “schedules” as an alias of “plans”', async () => {
  expect((await cli.skein(['schedules', '--help'])).out).toContain('Usage: skein plans|schedules');
});
