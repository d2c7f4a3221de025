import { expect, it } from 'vitest';
import { isAllowed } from '../../../shared/domain/allowed-commands.ts';
import { readJobs } from '../../../src-main/services/job-files/read-job.ts';
import { commandsOf } from '../../../src-main/services/swarm/saved-commands.ts';
import { wordingOf } from '../../../src-main/services/jobs/submit/wording.ts';

const thumbs = `
fields:
  width: { default: 800 }
  filter: { default: box }
  format: { default: webp }
  pictures: { about: Which }
command: convert {file} -resize {width} -filter {filter} {stem}.{format}
each-file: '{pictures}'
`;

it('leaves open what is a number or an argument of its own, and keeps the rest as it usually is', async () => {
  expect(await commandsOf('thumbs', thumbs)).toEqual([
    {
      name: 'thumbs',
      argv: ['convert', '{file}', '-resize', '{width}', '-filter', '{filter}', '{stem}.webp'],
      numbers: ['width'],
      words: ['filter'],
      input: false,
    },
  ]);
});

it('is what jobs have that are made from it, with other values too', async () => {
  const [command] = await commandsOf('thumbs', thumbs);
  if (command === undefined) throw new Error('there is no command');
  const made = async (text: string, values: Record<string, string>): Promise<boolean> => {
    const { steps } = await readJobs({ text, folder: '/', values: { pictures: '*.png', ...values } });
    const [step] = steps;
    return step !== undefined && isAllowed(command, wordingOf(step.submission, null).argv);
  };
  expect(await made(thumbs, {})).toBe(true);
  expect(await made(thumbs, { width: '300', filter: 'Mitchell' })).toBe(true);
  expect(await made(thumbs, { width: '300 -write x' })).toBe(false);
  expect(await made(thumbs, { filter: '-write' })).toBe(false);
  expect(await made(thumbs, { format: 'php' })).toBe(false);
  expect(await made(thumbs.replace('-resize', '-write'), {})).toBe(false);
});

it('adds the element where the command names none, as a submission does, and has one command for each step', async () => {
  const argvOf = async (text: string): Promise<readonly (readonly string[])[]> =>
    (await commandsOf('x', text)).map(({ argv }) => argv);
  expect(await argvOf("command: lame\neach-file: '*.wav'")).toEqual([['lame', '{file}']]);
  expect(await argvOf('command: ping {}\neach-line: hosts.txt')).toEqual([['ping', '{line}']]);
  expect(await argvOf('command: greet {name}\neach-row: people.csv')).toEqual([['greet', '{name}']]);
  expect(await argvOf('steps:\n  a: { command: one }\n  b: { after: a, command: two }')).toEqual([['one'], ['two']]);
  expect((await commandsOf('x', 'command: mailer\neach-message: orders'))[0]?.input).toBe(true);
});

it.each([
  ['command: ./shrink.sh {file}\neach-file: "*"', './shrink.sh comes with the files of the job'],
  ['command: tools/shrink', 'tools/shrink comes with the files'],
  ['command: ffmpeg\nenv: { PATH: . }', 'it sets variables'],
  [
    `steps:\n  a: { command: one }\n  b: { gather: a, command: 'sh -c "cat {results}"' }`,
    'the names of results become part',
  ],
  [
    'steps:\n  a: { command: one }\n  b: { gather: a, command: "diff {results} {results}" }',
    'it names the results twice',
  ],
  ['fields: { script: { about: Its text } }\ncommand: sh -c {script}', 'whoever fills in “script” could'],
  ['fields: { rest: { about: More } }\ncommand: convert -draw=x{rest}', 'whoever fills in “rest” could'],
  ['fields: { program: { about: Which } }\ncommand: "{program} x"', 'whoever fills in “program” could'],
  [`command: echo ${'x'.repeat(9_000)}`, 'its command is too long'],
  ['command: "convert a \u202Eb"', 'characters in its command that nobody sees'],
  ['about: nothing', 'has no command'],
])('refuses what nobody could allow as it is, with the reason: %s', async (text, reason) => {
  await expect(commandsOf('x', text)).rejects.toThrow(reason);
});

it('keeps a word within the text of a shell as it is, and takes numbers there', async () => {
  const text = 'fields:\n  n: { default: 3 }\n  to: { default: all }\ncommand: sh -c "head -n {n} in > {to}"';
  expect(await commandsOf('x', text)).toMatchObject([
    { argv: ['sh', '-c', 'head -n {n} in > all'], numbers: ['n'], words: [] },
  ]);
});
