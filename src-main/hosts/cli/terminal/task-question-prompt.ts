/** Asks on the terminal whether a running task may have a file. */
import type { Reply, TaskQuestion } from '../../../../shared/contract/questions.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { borrowKeyboard } from './keyboard.ts';
import { suspendProgress } from './progress-line.ts';
import { canAsk, openControllingTerminal } from './prompt.ts';
import { sanitizeCell } from './sanitize-output.ts';

/** What the task has printed just before it asked is still on its way, and belongs above the question. */
const outputDelayMs = 200;

export class TaskQuestionPrompt {
  readonly canAnswer: boolean;
  readonly #context: CliContext;
  #shown: { readonly id: string; readonly withdraw: () => void } | null = null;

  constructor(context: CliContext) {
    this.#context = context;
    this.canAnswer = canAsk(context);
  }

  /** Call it with the open question whenever that may have changed, and with undefined at the end. */
  show(question: TaskQuestion | undefined): void {
    if (!this.canAnswer || question?.id === this.#shown?.id) return;
    this.#shown?.withdraw();
    this.#shown = question === undefined ? null : { id: question.id, withdraw: ask(this.#context, question) };
  }
}

/** Returns a function that withdraws the question. */
function ask(context: CliContext, question: TaskQuestion): () => void {
  const { stderr } = context.world;
  const choices = choicesOf(question);
  const keys = choices.map(({ key }) => key);
  const prompt = `Allow it? [${keys.join('/')}] `;
  let giveBack: (() => void) | null = null;
  let stop: (() => void)[] = [];
  let isAnswered = false;
  const end = (): void => {
    clearTimeout(timer);
    giveBack?.();
    giveBack = null;
  };
  // There is no default: the answer is remembered, so a stray Enter must not give it.
  const onLine = (line: string): void => {
    if (isAnswered) return;
    const choice = choices.find(({ key, words }) => [key, ...words].includes(line.trim().toLowerCase()));
    if (choice === undefined) return void stderr.write(`Type one letter, and Enter. ${prompt}`);
    isAnswered = true;
    // This prints, so it goes before the terminal may become raw again.
    void send(context, question, choice.reply);
    end();
  };
  const take = (): void => {
    stop = [suspendProgress(context), readLines(context, onLine)];
    context.note('');
    context.note(sanitizeCell(question.text));
    for (const { key, label } of choices) context.note(`  ${key}  ${sanitizeCell(label)}`);
    stderr.write(prompt);
  };
  const release = (): void => {
    for (const each of stop) each();
    if (!isAnswered) stderr.write('\r\u001B[KThe question is no longer open.\n');
  };
  const timer = setTimeout(() => (giveBack = borrowKeyboard(context, { take, release })), outputDelayMs);
  return end;
}

interface Choice {
  readonly reply: Reply;
  readonly key: string;
  readonly words: readonly string[];
  readonly label: string;
}

function choicesOf({ access, path, folder, isWide }: TaskQuestion): Choice[] {
  const file = { list: 'only the names in it', open: 'this file', change: 'only this' }[access];
  const all = folder === path ? 'also its files' : `the folder ${folder}`;
  const folderLabel = isWide ? `${all}, for this job only` : all;
  const choices: Choice[] = [
    { reply: 'file', key: 'y', words: ['yes', 'file'], label: file },
    { reply: 'folder', key: 'a', words: ['all', 'folder'], label: folderLabel },
    { reply: 'no', key: 'n', words: ['no'], label: 'no' },
  ];
  return choices.filter(({ reply }) => reply !== 'folder' || folder !== null);
}

async function send(context: CliContext, { id, isWide, root }: TaskQuestion, reply: Reply): Promise<void> {
  const isRemembered = reply !== 'folder' || !isWide;
  const confirmation = `This answer also holds for later jobs in ${sanitizeCell(root)}. To change it: skein answers`;
  if (isRemembered) context.note(context.paint('quiet', confirmation));
  try {
    await (await context.node()).client.files.answerQuestion({ id, reply });
  } catch (error) {
    context.note(`skein: the answer was not given: ${english(context.failureOf(error).message)}`);
  }
}

/**
 * Reads from the terminal itself if standard input belongs to the job. The terminal edits the line, so Ctrl+C does what it does
 * without a question. Returns a function that stops reading.
 */
function readLines({ world }: CliContext, onLine: (line: string) => void): () => void {
  const own = world.stdin.isTTY === true ? null : openControllingTerminal();
  const input: NodeJS.ReadableStream | null = world.stdin.isTTY === true ? world.stdin : own;
  let rest = '';
  const onData = (data: Buffer | string): void => {
    const lines = (rest + data.toString()).split(/\r\n?|\n/);
    rest = lines.pop() ?? '';
    lines.forEach(onLine);
  };
  // A closed terminal also sends the signal that ends the command.
  own?.on('error', () => undefined);
  input?.on('data', onData).resume();
  return () => {
    input?.off('data', onData).pause();
    own?.destroy();
  };
}
