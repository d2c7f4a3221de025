import { globSync } from 'node:fs';
import { access, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { addCommands } from '../../src-main/hosts/cli/command-registry.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const pages = globSync(['*.md', 'docs/**/*.md'], { cwd: root });
const textOf = (page: string): Promise<string> => readFile(join(root, page), 'utf8');

/** Returns the heading anchors of a Markdown page, as repository hosts generate them. */
const anchorsOf = (text: string): readonly string[] =>
  [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );

async function linkResolves(page: string, link: string): Promise<boolean> {
  const [path = '', anchor = ''] = link.split('#');
  const target = path === '' ? page : join(dirname(page), path);
  if (anchor !== '') return anchorsOf(await textOf(target)).includes(anchor);
  return access(join(root, target)).then(
    () => true,
    () => false,
  );
}

/** Extracts `skein` command lines from shell blocks and inline code, up to the first shell operator or comment. */
function commandsIn(text: string): readonly string[] {
  const blocks = [...text.matchAll(/```sh\n(.*?)```/gs)].map(([, block = '']) => block);
  const inline = [...text.replaceAll(/```.*?```/gs, '').matchAll(/`(skein [^`]+)`/g)].map(([, line = '']) => line);
  return [...blocks.flatMap((block) => block.match(/^[^#\n].*/gm) ?? []), ...inline].flatMap((line) => {
    const [found] = /(?<=^|\s)skein [a-z](?:'[^']*'|"[^"]*"|[^'"|<>#;&])*/.exec(line) ?? [];
    return found === undefined || found.includes('…') ? [] : [found.trim()];
  });
}

const splitArgv = (line: string): string[] =>
  [...line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)].map(([word]) => word.replaceAll(/['"]/g, ''));

function makeStrict(parent: Command): void {
  for (const child of parent.commands) {
    child.copyInheritedSettings(parent).helpCommand(false).allowExcessArguments(false);
    makeStrict(child);
  }
}

/** Returns the usage error of a command line, or an empty string if it is valid. */
async function findUsageError(line: string): Promise<string> {
  const words = splitArgv(line).slice(1);
  const end = words.indexOf('--');
  const program = new Command('skein').option('--json').option('--home <dir>').exitOverride();
  program.configureOutput({ writeOut: () => undefined, writeErr: () => undefined });
  await addCommands(program, () => async () => undefined, undefined);
  makeStrict(program);
  const asked = end < 0 ? words : words.slice(0, end);
  const complaint = await program.parseAsync(asked, { from: 'user' }).then(
    () => '',
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
  // Prose may mention a command without its required arguments. A command group without a subcommand shows its help.
  const isMention = asked.every((word) => /^[a-z-]+$/.test(word));
  return (isMention && /missing|required/.test(complaint)) || complaint === '(outputHelp)' ? '' : complaint;
}

it('every link between the documents resolves', async () => {
  const broken: string[] = [];
  for (const page of pages) {
    for (const [, link = ''] of (await textOf(page)).matchAll(/\]\(([^)\s]+)\)/g))
      if (!/^[a-z]+:/.test(link) && !(await linkResolves(page, link))) broken.push(`${page}: ${link}`);
  }
  expect(broken).toEqual([]);
});

it('every command in the documents is a valid skein command', async () => {
  const wrong: string[] = [];
  for (const page of pages.filter((each) => !['CHANGELOG.md', 'docs/earlier-releases.md'].includes(each))) {
    for (const line of commandsIn(await textOf(page))) {
      const complaint = await findUsageError(line);
      if (complaint !== '') wrong.push(`${page}: ${line}: ${complaint}`);
    }
  }
  expect(wrong).toEqual([]);
});

it('every source file that checks the platform is listed with how its branches are run', async () => {
  const listed = await textOf('docs/platforms.md');
  const missing: string[] = [];
  for (const file of globSync('{src-main,src-renderer,shared,python/skein}/**/*.{ts,svelte,py}', { cwd: root })) {
    const checks = /(process|sys)\.platform|os\.name|'(win32|darwin)'/.test(await textOf(file));
    if (checks && !listed.includes(`(../${file.replaceAll('\\', '/')})`)) missing.push(file);
  }
  expect(missing).toEqual([]);
});

it('comments in examples add no arguments or commands when pasted into zsh or cmd', async () => {
  const blocks = (await Promise.all(pages.map(textOf))).flatMap((text) => text.match(/```sh\n.*?```/gs) ?? []);
  expect(blocks.flatMap((block) => block.match(/^(.*\S +# |# .*[;&|<>'`]).*/gm) ?? [])).toEqual([]);
});
