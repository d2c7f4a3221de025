import { readFile, realpath, stat } from 'node:fs/promises';
import { join, relative, resolve, sep } from 'node:path';
import type { Command } from 'commander';
import type { Answer, QuestionItem, Subject } from '../../../../shared/contract/questions.ts';
import { subjectLabel } from '../../../../shared/contract/subjects.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import { collect } from '../arguments/option-values.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatSize } from './ask-questions.ts';

const help = `
A name is one of those that this command lists: “.” for the whole folder, a
pattern that git ignores, .git, or a file that looks like a secret.

“Only the named files” holds for one program or script. --keep . stops sending
the whole folder, and Skein then asks for each program that may need it. A
folder that collects unrelated files, such as Downloads, is sent whole only for
one job at a time.

A job’s flags and skein.yaml count before these answers. A schedule, watch or
workflow keeps the answers that it was created with.`;

interface AnswerFlags {
  readonly send?: readonly string[];
  readonly keep?: readonly string[];
  readonly onlyNamed?: readonly string[];
  readonly sendSecret?: readonly string[];
  readonly forget?: boolean;
}

export function addAnswersCommand(program: Command, run: ActionFactory): void {
  program
    .command('answers')
    .description('show or change your answers about which files of this folder are sent with a job')
    .summary('show or change which files of this folder are sent')
    .addHelpText('after', help)
    .option('--send <name>', 'send this from now on; repeatable', collect)
    .option('--keep <name>', 'leave this here from now on; repeatable', collect)
    .option('--only-named <program>', 'send only the files that it names; repeatable', collect)
    .option('--send-secret <file>', 'send this secret, even if it is not listed', collect)
    .option('--forget', 'forget the answers, so that Skein asks again')
    .action(run(answers));
}

async function answers(context: CliContext, flags: AnswerFlags): Promise<number> {
  const { client } = await context.node();
  const cwd = await realpath(context.world.cwd);
  // A home folder is no project, but may have answers.
  const { root: folder } = await client.tasks.findProject({ cwd }).catch(() => ({ root: cwd }));
  if (flags.forget === true) await client.files.forgetAnswers({ folder });

  const store = (subject: Subject, travels: boolean) =>
    client.files.storeAnswers({ folder, answers: [{ subject, travels }] });
  for (const name of flags.send ?? [])
    await store(await findSubject(context, folder, name), true).catch((error: unknown) => {
      const { code, message, hint } = context.failureOf(error);
      // For a wide folder Skein goes on asking, and the other answers still count.
      if (name !== '.' || code !== 'precondition-failed') throw error;
      context.note(context.paint('warn', `${english(message)} ${english(hint)}`));
    });
  for (const name of flags.keep ?? []) await store(await findSubject(context, folder, name), false);
  for (const name of flags.onlyNamed ?? [])
    await store({ type: 'folder', program: await programNamed(folder, cwd, name) }, false);
  for (const file of flags.sendSecret ?? [])
    await store({ type: 'secret', path: relative(folder, resolve(cwd, file)).replaceAll(sep, '/') }, true);

  const given = await storedAnswers(context, folder);
  const open = await openItems(context, folder);
  if (context.outJson('Answers', { folder, answers: given, open })) return exitCodes.done;
  const hasFolderAnswer = given.some(({ subject }) => subject.type === 'folder' && subject.program === undefined);
  const rowOf = (subject: Subject, state: string) => [subjectLabel(subject), kindOf(subject), state];
  context.note(`Answers for ${folder}:`);
  await context.table(
    ['NAME', 'WHAT', 'ANSWER'],
    [
      ...(hasFolderAnswer ? [] : [rowOf({ type: 'folder' }, 'none yet')]),
      ...given.map((answer) => rowOf(answer.subject, stateOf(answer))),
      ...open.map((item) => rowOf(item.subject, `none yet (${formatSize(item)})`)),
    ],
  );
  if ((flags.send ?? flags.keep ?? flags.onlyNamed ?? flags.sendSecret ?? flags.forget) === undefined)
    context.note('To change one: skein answers --send NAME, --keep NAME, or --only-named PROGRAM');
  return exitCodes.done;
}

const kinds: Readonly<Record<Subject['type'], string>> = {
  folder: 'the whole folder',
  pattern: 'ignored by git',
  git: 'the repository',
  secret: 'looks like a secret',
};

const kindOf = (subject: Subject): string =>
  subject.type === 'folder' && subject.program !== undefined ? 'a program or script' : kinds[subject.type];

function stateOf({ subject, travels }: Answer): string {
  if (travels) return 'send';
  if (subject.type !== 'folder') return 'keep here';
  return subject.program === undefined ? 'ask for each program' : 'only the named files';
}

/** A script goes by its path from the top of the folder. */
async function programNamed(folder: string, cwd: string, name: string): Promise<string> {
  const path = resolve(cwd, name);
  const inside = relative(folder, path).replaceAll(sep, '/');
  const isScript = !inside.startsWith('../') && (await stat(path).catch(() => null))?.isFile() === true;
  return isScript ? `./${inside}` : name;
}

async function storedAnswers(context: CliContext, folder: string): Promise<readonly Answer[]> {
  const { folders } = await (await context.node()).client.files.answers();
  return folders.find((entry) => entry.folder === folder)?.answers ?? [];
}

/** What Skein would ask next if the whole folder were sent. */
async function openItems(context: CliContext, cwd: string): Promise<readonly QuestionItem[]> {
  const { client } = await context.node();
  // Such a job uses no view, which would make the questions needless.
  const { questions } = await client.tasks.questions({ argv: ['true'], cwd, project: true, namedFiles: false });
  return questions.flatMap(({ items }) => items);
}

/** Skein asks nothing about a pattern whose files it has delivered, but the user may still want them to stay. */
async function topPatterns(folder: string): Promise<readonly Subject[]> {
  const text = await readFile(join(folder, '.gitignore'), 'utf8').catch(() => '');
  return text.split(/\r?\n/).map((line) => ({ type: 'pattern', folder: '.', line }));
}

async function findSubject(context: CliContext, folder: string, name: string): Promise<Subject> {
  if (name === '.') return { type: 'folder' };
  if (name === '.git') return { type: 'git' };
  const given = await storedAnswers(context, folder);
  const asked = [...given, ...(await openItems(context, folder))].map(({ subject }) => subject);
  const subjects = [...asked, ...(await topPatterns(folder))];
  // The slashes around a pattern are easily left out.
  const bare = (text: string): string => text.replace(/^\/|\/$/g, '');
  const found =
    subjects.find((subject) => subjectLabel(subject) === name) ??
    subjects.find((subject) => bare(subjectLabel(subject)) === bare(name));
  if (found === undefined)
    throw failureError('not-found', `there is no question about “${name}” in ${folder}`, 'List them: skein answers');
  return found;
}
