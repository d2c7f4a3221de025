import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './user-shell.ts';

export interface Example {
  readonly page: string;
  readonly command: string;
}

const pages = [
  'README.md',
  ...['docs', 'docs/reference'].flatMap((folder) =>
    readdirSync(join(root, folder))
      // Like the changelog, which it continues, that page has steps for old installations and no examples.
      .filter((name) => name.endsWith('.md') && name !== 'earlier-releases.md')
      .map((name) => `${folder}/${name}`),
  ),
]
  .map((page) => ({ page, text: readFileSync(join(root, page), 'utf8') }))
  .filter(({ text }) => !text.startsWith('<!-- Generated'));

/** Matches one shell command, which continues over quoted or escaped line breaks and ends at a comment. */
const shellCommand = /^[ \t]*((?:'[^']*'|"[^"]*"|\\[^]|[^'"\\\n#]|(?<=\S)#)*).*$/gm;

/** The README's table of mechanisms has a whole command in each row. */
const commandsToTry = (page: string, text: string): readonly string[] =>
  page === 'README.md' ? (text.match(/(?<=\| `)skein [^`]+(?=` +\|)/g) ?? []) : [];

function commandsIn(text: string): readonly string[] {
  const inBlocks = [...text.matchAll(/```sh\n(.*?)```/gs)].flatMap(([, block = '']) =>
    [...block.matchAll(shellCommand)].map(([, command = '']) => command.trim()),
  );
  const inSentences = [...text.replaceAll(/```.*?```/gs, '').matchAll(/`(skein [^`]+)`/g)].map(([, command = '']) =>
    command.replaceAll('\\|', '|').replaceAll('\n', ' '),
  );
  // Inline code that only names a command or a flag, or omits a part, is not an example.
  const isMention = (command: string): boolean => /^[a-z -]+$/.test(command) || command.includes('…');
  return [...inBlocks.filter((command) => command !== ''), ...inSentences.filter((command) => !isMention(command))];
}

const roomSection = /^## Set up a room of machines\n.*?(?=^## )/ms;

/** The blocks of commands that set up a room. They depend on each other, so `room.test.ts` runs them. */
export const roomScripts: readonly string[] = pages.flatMap(
  ({ text }) => roomSection.exec(text)?.[0].match(/(?<=```sh\n).*?(?=```)/gs) ?? [],
);

/** Every other distinct command shown in the README, the user guide and the hand-written reference. */
export const examples: readonly Example[] = pages
  .flatMap(({ page, text }) =>
    [...commandsIn(text.replace(roomSection, '')), ...commandsToTry(page, text)].map((command) => ({ page, command })),
  )
  .filter(({ command }, at, all) => all.findIndex((other) => other.command === command) === at);

/** The job files shown in the docs, by the file name in their first line. */
export const jobFiles: Readonly<Record<string, string>> = Object.fromEntries(
  pages.flatMap(({ text }) =>
    [...text.matchAll(/```yaml\n(# (\S+\.yaml)\n.*?)```/gs)].map(([, yaml = '', name = '']) => [name, yaml]),
  ),
);
