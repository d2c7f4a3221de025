import { expect, it } from 'vitest';
import { matchesAllowedCommand } from '../../../../shared/domain/allowed-commands.ts';
import { parseJobFile } from '../../../../src-main/services/job-files/read-job.ts';
import { deriveSavedJobCommands } from '../../../../src-main/services/swarm/saved-job-commands.ts';
import { buildCommandTemplate } from '../../../../src-main/services/jobs/submit/parse/command-template.ts';

const thumbs = `
fields:
  width: { default: 800 }
  filter: { default: box }
  format: { default: webp }
  pictures: { about: Which }
command: convert {file} -resize {width} -filter {filter} {stem}.{format}
each-file: '{pictures}'
`;

it('keeps numeric and whole-argument fields as placeholders, and fixes other fields to their defaults', async () => {
  expect(await deriveSavedJobCommands('thumbs', thumbs)).toEqual([
    {
      name: 'thumbs',
      argv: ['convert', '{file}', '-resize', '{width}', '-filter', '{filter}', '{stem}.webp'],
      numbers: ['width'],
      words: ['filter'],
      input: false,
    },
  ]);
});

it('matches jobs created from the saved job, also with other values', async () => {
  const [command] = await deriveSavedJobCommands('thumbs', thumbs);
  if (command === undefined) throw new Error('there is no command');
  const made = async (text: string, values: Record<string, string>): Promise<boolean> => {
    const { steps } = await parseJobFile({ text, folder: '/', values: { pictures: '*.png', ...values } });
    const [step] = steps;
    return step !== undefined && matchesAllowedCommand(command, buildCommandTemplate(step.submission, null).argv);
  };
  expect(await made(thumbs, {})).toBe(true);
  expect(await made(thumbs, { width: '300', filter: 'Mitchell' })).toBe(true);
  expect(await made(thumbs, { width: '300 -write x' })).toBe(false);
  expect(await made(thumbs, { filter: '-write' })).toBe(false);
  expect(await made(thumbs, { format: 'php' })).toBe(false);
  expect(await made(thumbs.replace('-resize', '-write'), {})).toBe(false);
});

it('appends the element when the command has no placeholder, as a submission does, and has one command per step', async () => {
  const argvOf = async (text: string): Promise<readonly (readonly string[])[]> =>
    (await deriveSavedJobCommands('x', text)).map(({ argv }) => argv);
  expect(await argvOf("command: lame\neach-file: '*.wav'")).toEqual([['lame', '{file}']]);
  expect(await argvOf('command: ping {}\neach-line: hosts.txt')).toEqual([['ping', '{line}']]);
  expect(await argvOf('command: greet {name}\neach-row: people.csv')).toEqual([['greet', '{name}']]);
  expect(await argvOf('steps:\n  a: { command: one }\n  b: { after: a, command: two }')).toEqual([['one'], ['two']]);
  expect((await deriveSavedJobCommands('x', 'command: mailer\neach-message: orders'))[0]?.input).toBe(true);
});

it.each([
  ['command: ./shrink.sh {file}\neach-file: "*"', './shrink.sh comes with the files of the job'],
  ['command: tools/shrink', 'tools/shrink comes with the files'],
  ['command: ffmpeg\nenv: { PATH: . }', 'it sets environment variables'],
  [
    `steps:\n  a: { command: one }\n  b: { gather: a, command: 'sh -c "cat {results}"' }`,
    'result file names are inserted',
  ],
  [
    'steps:\n  a: { command: one }\n  b: { gather: a, command: "diff {results} {results}" }',
    'it uses the results twice',
  ],
  ['fields: { script: { about: Its text } }\ncommand: sh -c {script}', 'whoever fills in “script” could'],
  ['fields: { rest: { about: More } }\ncommand: convert -draw=x{rest}', 'whoever fills in “rest” could'],
  ['fields: { program: { about: Which } }\ncommand: "{program} x"', 'whoever fills in “program” could'],
  [`command: echo ${'x'.repeat(9_000)}`, 'its command is too long'],
  ['command: "convert a \u202Eb"', 'invisible characters'],
  ['about: nothing', 'has no command'],
])('rejects a command that cannot be allowed safely, with the reason: %s', async (text, reason) => {
  await expect(deriveSavedJobCommands('x', text)).rejects.toThrow(reason);
});

it('fixes a text field inside a shell script to its default, but allows numbers there', async () => {
  const text = 'fields:\n  n: { default: 3 }\n  to: { default: all }\ncommand: sh -c "head -n {n} in > {to}"';
  expect(await deriveSavedJobCommands('x', text)).toMatchObject([
    { argv: ['sh', '-c', 'head -n {n} in > all'], numbers: ['n'], words: [] },
  ]);
});
