/** Asks the node's questions about which files travel on the terminal, and has the node remember the answers. */
import type { Answer, Question, QuestionItem } from '../../../../shared/contract/questions.ts';
import {
  answersTo,
  answersToFolder,
  holdsOnce,
  subjectLabel,
  withWholeFolder,
  type FolderChoice,
} from '../../../../shared/contract/subjects.ts';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { definedVariables } from '../../../../shared/domain/job-variables.ts';
import type { CliContext } from '../cli-context.ts';
import { formatCountOf } from '../terminal/format.ts';
import { formatTable } from '../terminal/format-table.ts';
import { openTerminal, type Terminal } from '../terminal/prompt.ts';

interface Step {
  readonly submission: Submission;
}

/**
 * Runs `work`, and again after the user has answered, if it fails for a question. Without a terminal that failure is thrown. The
 * steps that `work` gets carry the answers that are not remembered.
 */
export async function withAnswers<const Steps extends readonly Step[], Value>(
  context: CliContext,
  steps: Steps,
  work: (steps: Steps) => Promise<Value>,
): Promise<Value> {
  try {
    return await work(steps);
  } catch (error) {
    const answered = context.failureOf(error).code === 'needs-answer' ? await askQuestions(context, steps) : null;
    if (answered === null) throw error;
    return work(answered as Steps);
  }
}

/** Returns null if nothing was answered. */
async function askQuestions(context: CliContext, asked: readonly Step[]): Promise<readonly Step[] | null> {
  const { client } = await context.node();
  const terminal = context.format === 'json' ? null : openTerminal(context);
  if (terminal === null) return null;
  const callerEnv = definedVariables(context.world.env);
  const steps: Step[] = [];
  let hasAnswered = false;
  let hasRemembered = false;
  try {
    for (let step of asked) {
      for (;;) {
        // An answer can lead to the next question.
        const [question] = (await client.tasks.questions({ ...step.submission, callerEnv, canAsk: true })).questions;
        if (question === undefined) break;
        const answers = await ask(context, terminal, question);
        if (holdsOnce(question, answers)) step = withWholeFolder(step);
        else {
          await client.files.storeAnswers({ folder: question.folder, answers });
          hasRemembered = true;
        }
        hasAnswered = true;
        context.note('');
      }
      steps.push(step);
    }
  } finally {
    terminal.close();
  }
  if (hasRemembered)
    context.note(context.paint('quiet', 'This answer also holds for later jobs here. To change it: skein answers'));
  return hasAnswered ? steps : null;
}

async function ask(context: CliContext, terminal: Terminal, question: Question): Promise<Answer[]> {
  const { kind, reason, items } = question;
  const [first] = items;
  context.note(reason);
  if (first !== undefined && kind === 'folder')
    return answersToFolder(question, await askAboutFolder(context, terminal, question, first));

  const rows = items.map((item, index) => [
    ...(items.length === 1 ? [] : [String(index + 1)]),
    item.label,
    ...('name' in item.subject ? [] : [kind === 'secrets' ? formatIecSize(item.bytes) : formatSize(item)]),
    item.subject.type === 'git' ? 'only for commands that use git' : formatExamples(item),
  ]);
  const style = { paint: context.paint, headers: false, columns: (context.world.stderr.columns || 80) - 2 };
  for (const line of await formatTable(rows[0]?.map(() => '') ?? [], rows, style)) context.note(`  ${line}`);
  if (items.length === 1) {
    const travels = await askYesOrNo(
      terminal,
      `Send ${first?.files === 1 || kind === 'variables' || kind === 'profile' ? 'it' : 'them'}?`,
    );
    return answersTo(items, () => travels);
  }
  const help = `Type numbers from 1 to ${items.length}, such as “1 2”, or all or none.`;
  const chosen = await askUntilClear(terminal, 'Send which? [numbers, all or none]', help, (text) =>
    parseChoice(text, items.length),
  );
  return answersTo(items, (_, index) => chosen.includes(index + 1));
}

const riskOfNamedFiles = 'If the command needs another file, it may then give a wrong result without any error.';

async function askAboutFolder(
  context: CliContext,
  terminal: Terminal,
  { folder, isWide, offersOnDemand = false }: Question,
  item: QuestionItem,
): Promise<FolderChoice> {
  if (!item.canTravel) context.note(`${folder} is never sent as a project, since it is a home folder or a whole disk.`);
  if (!item.canTravel && !offersOnDemand) {
    context.note(`Skein can send only the files that the command names. ${riskOfNamedFiles}`);
    if (await askYesOrNo(terminal, 'Send only those?')) return 'named';
    throw failureError('bad-input', 'nothing was submitted', 'Name the files that the command needs with --input.');
  }

  const always = `whenever you run ${subjectLabel(item.subject)} here`;
  const when = isWide === true ? 'for this job only' : 'from now on';
  if (offersOnDemand) context.note(`  d  use only the machines that fetch files on demand, ${always} (default)`);
  if (item.canTravel) context.note(`  y  send the project ${folder} (${formatSize(item)}), ${when}`);
  context.note(`  n  send only the files that the command names, ${always}`);
  context.note(`     ${riskOfNamedFiles}`);
  if (!offersOnDemand) return (await askYesOrNo(terminal, 'Send the project?')) ? 'project' : 'named';

  const prompt = `Which one? [${item.canTravel ? 'D/y/n' : 'D/n'}]`;
  return askUntilClear(terminal, prompt, 'Type one letter.', (text): FolderChoice | undefined => {
    if (text === '' || text === 'd') return 'on-demand';
    const travels = parseYesOrNo(text);
    if (travels === false) return 'named';
    return travels === true && item.canTravel ? 'project' : undefined;
  });
}

const askYesOrNo = (terminal: Terminal, prompt: string): Promise<boolean> =>
  askUntilClear(terminal, `${prompt} [y/n]`, 'Type y or n.', parseYesOrNo);

/** The answer is remembered, so a stray Enter must not give one that sends a file or risks a wrong result. */
async function askUntilClear<Value>(
  terminal: Terminal,
  prompt: string,
  help: string,
  parse: (text: string) => Value | undefined,
): Promise<Value> {
  for (let shown = prompt; ; shown = `${help} ${prompt}`) {
    const value = parse((await terminal.ask(`${shown} `)).toLowerCase());
    if (value !== undefined) return value;
  }
}

const parseYesOrNo = (text: string): boolean | undefined => (/^(y|yes|n|no)$/.test(text) ? text[0] === 'y' : undefined);

/** Reads `1 3`, `1,3`, `all` or `none`. */
function parseChoice(text: string, count: number): readonly number[] | undefined {
  const all = Array.from({ length: count }, (_, index) => index + 1);
  if (/^(a|all)$/.test(text)) return all;
  if (/^(n|no|none)$/.test(text)) return [];
  const numbers = text.split(/[\s,]+/).map(Number);
  return numbers.every((number) => all.includes(number)) ? numbers : undefined;
}

export const formatSize = ({ files, bytes, hasMore }: QuestionItem): string =>
  `${hasMore ? 'more than ' : ''}${formatCountOf(files, 'file')}, ${formatIecSize(bytes)}`;

const formatExamples = ({ examples, files }: QuestionItem): string =>
  [...examples, ...(examples.length > 0 && files > examples.length ? ['…'] : [])].join(', ');
