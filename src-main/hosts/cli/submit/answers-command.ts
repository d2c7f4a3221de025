import { lstat, readFile, realpath, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import type { Command } from 'commander';
import type {
  Answer,
  FolderAnswers,
  PathAnswer,
  QuestionItem,
  Subject,
} from '../../../../shared/contract/questions.ts';
import { subjectLabel } from '../../../../shared/contract/subjects.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import { collect } from '../arguments/option-values.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { askOpenQuestions } from '../jobs/follow-questions.ts';
import { formatSize } from './ask-questions.ts';

const help = `
A running task asks before it opens a secret or a file outside its job’s folder.
Without flags, this command lists the questions for which jobs wait, and asks
them if there is a terminal.

A name is any file or folder, or one of those that this command lists: “.” for
the project, a pattern that git ignores, or .git. '$NAME' is a variable that
looks like a secret. The answer holds for the jobs of the current folder or
repository, and for a question that is open.

--send-profile and --keep-profile take variables of your shell’s start-up files,
such as CFLAGS,PYTHONPATH. That answer holds for every folder.

A folder is sent with its subfolders, but only what a task opens travels, and
secrets need their own answer. Keys are never sent. A kept path does not exist
for a task, unless the command names it or it is sent with a project.

--on-demand and --only-named hold for one program or script. With only the named
files, one that needs another may give a wrong result without any error.
--keep . stops sending the project, and Skein then asks for each program. A
folder that collects unrelated files, such as Downloads, is sent as a project
only for one job at a time.

A job’s flags and skein.yaml count before these answers. A schedule, watch or
workflow keeps the answers that it was created with, except those about the
files and folders that tasks ask for while they run.`;

interface AnswerFlags {
  readonly send?: readonly string[];
  readonly keep?: readonly string[];
  readonly onDemand?: readonly string[];
  readonly onlyNamed?: readonly string[];
  readonly sendSecret?: readonly string[];
  readonly sendProfile?: readonly string[];
  readonly keepProfile?: readonly string[];
  readonly forget?: true | string;
}

export function addAnswersCommand(program: Command, run: ActionFactory): void {
  program
    .command('answers')
    .description('show or change your answers about which files of this folder are sent with a job')
    .summary('show or change which files of this folder are sent')
    .addHelpText('after', help)
    .option('--send <name>', 'send this from now on; repeatable', collect)
    .option('--keep <name>', 'leave this here from now on; repeatable', collect)
    .option('--on-demand <program>', 'use only machines that fetch on demand; repeatable', collect)
    .option('--only-named <program>', 'send only the files that it names; repeatable', collect)
    .option('--send-secret <file>', 'send this secret, even if it is not listed', collect)
    .option('--send-profile <names>', 'send these variables of your profile', collect)
    .option('--keep-profile <names>', 'leave these variables here', collect)
    .option('--forget [name]', 'forget all answers, or the one with this name')
    .action(run(answers));
}

async function answers(context: CliContext, flags: AnswerFlags): Promise<number> {
  const { client } = await context.node();
  const cwd = await realpath(context.world.cwd);
  // A home folder is no project, but may have answers.
  const { root: folder } = await client.tasks.findProject({ cwd }).catch(() => ({ root: cwd }));
  const isChanging =
    (flags.send ??
      flags.keep ??
      flags.onDemand ??
      flags.onlyNamed ??
      flags.sendSecret ??
      flags.sendProfile ??
      flags.keepProfile ??
      flags.forget) !== undefined;
  if (!isChanging) await askOpenQuestions(context);
  if (flags.forget === true) await client.files.forgetAnswers({ folder });
  else if (flags.forget !== undefined) await forgetOne(context, { folder, cwd }, flags.forget);

  const store = (subject: Subject, travels: boolean) =>
    client.files.storeAnswers({ folder, answers: [{ subject, travels }] });
  const answer = async (name: string, travels: boolean): Promise<unknown> => {
    const subject = await findSubject(context, folder, name);
    return subject === null ? answerPath(context, { folder, cwd }, name, travels) : store(subject, travels);
  };
  for (const name of flags.send ?? [])
    await answer(name, true).catch((error: unknown) => {
      const { code, message, hint } = context.failureOf(error);
      // For a wide folder Skein goes on asking, and the other answers still count.
      if (name !== '.' || code !== 'precondition-failed') throw error;
      context.note(context.paint('warn', `${english(message)} ${english(hint)}`));
    });
  for (const name of flags.keep ?? []) await answer(name, false);
  const runOn = async (name: string, workers: 'on-demand' | 'all'): Promise<unknown> => {
    const subject = { type: 'folder', program: await programNamed(folder, cwd, name) } as const;
    return client.files.storeAnswers({ folder, answers: [{ subject, travels: false, workers }] });
  };
  for (const name of flags.onDemand ?? []) await runOn(name, 'on-demand');
  for (const name of flags.onlyNamed ?? []) await runOn(name, 'all');
  for (const file of flags.sendSecret ?? [])
    await store({ type: 'secret', path: relative(folder, resolve(cwd, file)).replaceAll(sep, '/') }, true);
  const profile = [...answersAboutProfile(flags.sendProfile, true), ...answersAboutProfile(flags.keepProfile, false)];
  if (profile.length > 0) await client.files.storeAnswers({ folder, answers: profile });

  const { answers: given, paths = [] } = await storedAnswers(context, folder);
  const { questions } = await client.files.questions();
  const hasPathAnswer = (subject: Subject): boolean =>
    subject.type === 'secret' && paths.some(({ path }) => path === resolve(folder, subject.path));
  const open = (await openItems(context, folder)).filter(({ subject }) => !hasPathAnswer(subject));
  if (context.outJson('Answers', { folder, answers: given, paths, open, questions })) return exitCodes.done;
  const hasFolderAnswer = given.some(({ subject }) => subject.type === 'folder' && subject.program === undefined);
  const rowOf = (subject: Subject, state: string) => [subjectLabel(subject), kindOf(subject), state];
  context.note(`Answers for ${folder}:`);
  await context.table(
    ['NAME', 'WHAT', 'ANSWER'],
    [
      ...(hasFolderAnswer ? [] : [rowOf({ type: 'folder' }, 'none yet')]),
      ...given.map((answer) => rowOf(answer.subject, stateOf(answer))),
      ...paths.map(rowOfPath),
      ...open.map((item) => rowOf(item.subject, `none yet (${formatSize(item)})`)),
    ],
  );
  if (!isChanging) context.note('To change one: skein answers --send NAME, --keep NAME, or --forget NAME');
  for (const { job, text, root, command } of questions)
    context.note(`Job ${job} waits for your answer: ${text}\nTo allow it, run this in ${root}: ${command}`);
  return exitCodes.done;
}

function answersAboutProfile(lists: readonly string[] | undefined, travels: boolean): Answer[] {
  return (lists ?? [])
    .flatMap((list) => list.split(','))
    .map((name) => {
      if (!/^[A-Za-z_]\w*$/.test(name))
        throw failureError(
          'bad-input',
          `“${name}” is not the name of a variable`,
          'Type names without $, such as CFLAGS,PYTHONPATH.',
        );
      return { subject: { type: 'profile', name }, travels };
    });
}

const rowOfPath = ({ type, path, travels, isOnce }: PathAnswer): string[] => [
  path,
  type === 'folder' ? 'with all that it holds' : 'a file or listing',
  isOnce === true ? 'send with one job' : travels ? 'send' : 'keep here',
];

/** A shell leaves the tilde in `--send=~/data`, and Windows in any word. */
const pathNamed = (cwd: string, name: string): string =>
  resolve(
    cwd,
    name.replace(/^~(?=$|[\\/])/, () => homedir()),
  );

/** A task may want to create the path. A bare name that does not exist is more likely a mistyped pattern. */
async function answerPath(
  context: CliContext,
  { folder, cwd }: { readonly folder: string; readonly cwd: string },
  name: string,
  travels: boolean,
): Promise<void> {
  const path = pathNamed(cwd, name);
  if (name === '' || (!/[\\/]./.test(name) && (await lstat(path).catch(() => null)) === null))
    throw failureError('not-found', `there is no question about “${name}” in ${folder}`, 'List them: skein answers');
  const { isOnce } = await (await context.node()).client.files.answerPath({ folder, path, travels });
  if (isOnce) context.note(context.paint('warn', `${path} collects unrelated files, so only one job gets it.`));
  if (!travels && `${path}${sep}`.startsWith(`${folder}${sep}`))
    context.note(
      context.paint('warn', `${name} still travels with a project. To prevent that, add it to .skeinignore.`),
    );
}

async function forgetOne(
  context: CliContext,
  { folder, cwd }: { readonly folder: string; readonly cwd: string },
  name: string,
): Promise<void> {
  const { client } = await context.node();
  const { answers: stored, paths = [] } = await storedAnswers(context, folder);
  const given = pathNamed(cwd, name);
  const real = await realpath(given).catch(() => given);
  const isGiven = (path: string): boolean => path === given || path === real;
  const program = await programNamed(folder, cwd, name);
  const subjects = stored.map(({ subject }) => subject);
  const listed = subjectsNamed(subjects, name);
  const isAboutFile = (subject: Subject): boolean =>
    subject.type === 'secret'
      ? isGiven(resolve(folder, subject.path))
      : subject.type === 'folder' && subject.program === program;
  // A file may have several answers, such as one as a secret and one as a pattern.
  const forgotten = [
    ...subjects.filter((subject) => listed.includes(subject) || isAboutFile(subject)).map((subject) => ({ subject })),
    ...paths.filter(({ path }) => isGiven(path)).map(({ path }) => ({ path })),
  ];
  if (forgotten.length === 0)
    throw failureError('not-found', `there is no answer about “${name}” in ${folder}`, 'List them: skein answers');
  for (const answer of forgotten) await client.files.forgetAnswers({ folder, ...answer });
}

const kinds: Readonly<Record<Subject['type'], string>> = {
  folder: 'the project',
  pattern: 'ignored by git',
  git: 'the repository',
  secret: 'looks like a secret',
  variable: 'a variable',
  profile: 'of your profile, in every folder',
};

const kindOf = (subject: Subject): string =>
  subject.type === 'folder' && subject.program !== undefined ? 'a program or script' : kinds[subject.type];

function stateOf({ subject, travels, workers }: Answer): string {
  if (travels) return 'send';
  if (subject.type !== 'folder') return 'keep here';
  if (subject.program === undefined) return 'ask for each program';
  if (workers === 'on-demand') return 'only machines that fetch on demand';
  return workers === 'all' ? 'only the named files' : 'only the named files, if no machine fetches on demand';
}

/** A script goes by its path from the top of the folder. */
async function programNamed(folder: string, cwd: string, name: string): Promise<string> {
  const path = resolve(cwd, name);
  const inside = relative(folder, path).replaceAll(sep, '/');
  const isScript = !inside.startsWith('../') && (await stat(path).catch(() => null))?.isFile() === true;
  return isScript ? `./${inside}` : name;
}

async function storedAnswers(context: CliContext, folder: string): Promise<FolderAnswers> {
  const { folders } = await (await context.node()).client.files.answers();
  const own = folders.find((entry) => entry.folder === folder) ?? { folder, answers: [] };
  const ofOthers = folders.flatMap((entry) => (entry === own ? [] : entry.answers));
  return { ...own, answers: [...own.answers, ...ofOthers.filter(({ subject }) => subject.type === 'profile')] };
}

/** What Skein would ask next if the project were sent. */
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

/** Null if the name can only be a path. */
async function findSubject(context: CliContext, folder: string, name: string): Promise<Subject | null> {
  if (name === '.') return { type: 'folder' };
  if (name === '.git') return { type: 'git' };
  if (/^\$\w+$/.test(name)) {
    const listed = (await storedAnswers(context, folder)).answers.find(({ subject }) => subjectLabel(subject) === name);
    return listed?.subject ?? { type: 'variable', name: name.slice(1) };
  }
  // `/data` may be a folder at the top of the disk, as well as a pattern.
  if (isAbsolute(name) && (await lstat(name).catch(() => null)) !== null) return null;
  const { answers: given } = await storedAnswers(context, folder);
  const asked = [...given, ...(await openItems(context, folder))].map(({ subject }) => subject);
  return subjectsNamed([...asked, ...(await topPatterns(folder))], name)[0] ?? null;
}

function subjectsNamed(subjects: readonly Subject[], name: string): readonly Subject[] {
  const exact = subjects.filter((subject) => subjectLabel(subject) === name);
  // The slashes around a pattern are easily left out.
  const bare = (text: string): string => text.replace(/^\/|\/$/g, '');
  return exact.length > 0 ? exact : subjects.filter((subject) => bare(subjectLabel(subject)) === bare(name));
}
