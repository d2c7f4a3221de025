/** Lets a command's questions take turns at the terminal, with each other and with a task that `run -t` relays the keys to. */
import type { CliContext } from '../cli-context.ts';

interface KeyboardUser {
  take(): void;
  release(): void;
}

interface Keyboard {
  /** Has the keys whenever no question does. */
  relay: KeyboardUser | null;
  /** The first one has the keys. */
  readonly questions: KeyboardUser[];
}

const keyboards = new WeakMap<CliContext, Keyboard>();

function change(context: CliContext, how: (keyboard: Keyboard) => unknown): void {
  const keyboard = keyboards.get(context) ?? { relay: null, questions: [] };
  keyboards.set(context, keyboard);
  const before = keyboard.questions[0] ?? keyboard.relay;
  how(keyboard);
  const after = keyboard.questions[0] ?? keyboard.relay;
  if (before === after) return;
  before?.release();
  after?.take();
}

/** Gives `relay` the keys, except during questions, until the returned function is called. */
export function shareKeyboard(context: CliContext, relay: KeyboardUser): () => void {
  change(context, (keyboard) => (keyboard.relay = relay));
  return () => change(context, (keyboard) => (keyboard.relay = null));
}

/** Gives `question` the keys after the earlier questions, until the returned function is called, which must happen once. */
export function borrowKeyboard(context: CliContext, question: KeyboardUser): () => void {
  change(context, ({ questions }) => questions.push(question));
  return () => change(context, ({ questions }) => questions.splice(questions.indexOf(question), 1));
}
