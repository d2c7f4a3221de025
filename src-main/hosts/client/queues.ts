import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { types } from 'node:util';
import type { MessageOutcome, TakenMessage as NodeMessage } from '../../../shared/contract/queues.ts';
import { english } from '../../../shared/language/message.ts';
import { removalHint, takeMessages } from '../operations/take-messages.ts';
import type { Contract } from './contract.ts';
import type { NodeLink } from './node-link.ts';
import type { Skein, TakenMessage } from './skein.ts';
import { reportsMissingProgram } from '../../../shared/domain/missing-program.ts';
import { readMessageText } from '../operations/message-file.ts';
import { SkeinError } from './skein-error.ts';
import { HandlerScope } from './unchecked-failures.ts';

const reasonCharsMax = 400;

export const createQueues = (api: Contract, link: NodeLink): Pick<Skein, 'enqueue' | 'take'> => ({
  async enqueue(queue, body, { signal, file, ...fields } = {}) {
    const message = { ...fields, body, ...(file !== undefined && { file: resolve(file) }) };
    return (await api.queues.put({ queue, messages: [message] }, { signal })).count > 0;
  },
  async take(queue, work, { signal, ...unknown } = {}) {
    // A held lock may be passed for its signal.
    const input = { ...unknown, queue, name: undefined, token: undefined };
    for await (const delivery of takeMessages(link.reconnector, input, link.withCloseSignal(signal))) {
      if (!(await delivery.begin())) continue;
      const { outcome, fault } = await runHandler(() => work(withWholeBody(delivery.message)));
      const loss = await delivery.settle(outcome);
      if (loss !== null) link.warn(english(loss.message));
      if (outcome.type === 'back' && outcome.lacksProgram === true) {
        const { id } = delivery.message;
        link.warn(`Message ${id} of “${queue}” needs a program or module that is missing. ${removalHint(queue, id)}`);
      }
      if (fault !== undefined) throw fault;
    }
  },
});

/** A message that comes as a file is read only if the handler asks for its content. */
function withWholeBody(message: NodeMessage): TakenMessage {
  const { id, body, file } = message;
  if (file === undefined) return { ...message, bytes: async () => Buffer.from(body) };
  let text: string | null = null;
  return {
    ...message,
    get body() {
      text ??= readMessageText(file);
      if (text !== null) return text;
      const hint = 'Use its bytes() or its file.';
      throw new SkeinError({
        code: 'bad-input',
        message: `message ${id} is not UTF-8 text, or too long for a string`,
        hint,
      });
    },
    bytes: () => readFile(file),
  };
}

/** `fault` is an error of the consumer rather than the message, which ends the consumer. */
async function runHandler(work: () => unknown): Promise<{ readonly outcome: MessageOutcome; readonly fault?: Error }> {
  try {
    if (!types.isGeneratorObject(await HandlerScope.run(work))) return { outcome: { type: 'done' } };
    const fault = new TypeError('the handler of take() is a generator, whose body would never run');
    return { outcome: { type: 'back' }, fault };
  } catch (error) {
    if (error instanceof Error && lacksProgram(error))
      return { outcome: { type: 'back', lacksProgram: true }, fault: error };
    const reason = error instanceof Error ? error.message : String(error);
    return { outcome: { type: 'failed', reason: reason.slice(0, reasonCharsMax) } };
  }
}

/** Recognises the errors of `node:child_process` and of `import()`. */
function lacksProgram(error: Error): boolean {
  const { code, status, syscall, cmd } = error as { code?: unknown; status?: unknown; syscall?: string; cmd?: string };
  if (syscall?.startsWith('spawn') === true) return code === 'ENOENT' || code === 'EACCES';
  if (code === 'ERR_MODULE_NOT_FOUND' || code === 'MODULE_NOT_FOUND') return true;
  return reportsMissingProgram(cmd === undefined ? status : code);
}
