import type { MachineRef } from '../../../../shared/contract/drain-machine.ts';
import type { Failure } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { exitCodeOf, exitCodes } from '../exit-codes.ts';
import { failureDocument } from '../terminal/failure-output.ts';
import { formatCountOf } from '../terminal/format.ts';

/** What goes before a line about one of several machines: its name, unless the line already says whom it is about. */
export const labelFor = (name: string, line: string): string =>
  line.startsWith(`${name} `) || line.includes(` on ${name},`) || `${line} `.includes(` on ${name}. `)
    ? ''
    : `${name}: `;

/** Collects and prints what a command did on each of several machines. */
export class MachineOutcomes {
  readonly #context: CliContext;
  readonly #items: { machine: MachineRef; exitCode: number; result?: object; error?: object }[] = [];

  constructor(context: CliContext) {
    this.#context = context;
  }

  /** `result` is the command's JSON for one machine. */
  add({ id, name }: MachineRef, result: object, exitCode: number = exitCodes.done): void {
    this.#items.push({ machine: { id, name }, exitCode, result });
  }

  addFailure({ id, name }: MachineRef, failure: Failure): void {
    this.#items.push({ machine: { id, name }, exitCode: exitCodeOf(failure), error: failureDocument(failure) });
    if (this.#context.format === 'json') return;
    const message = english(failure.message);
    this.#context.note(labelFor(name, message) + this.#context.paint('warn', message));
    if (failure.hint) this.#context.note(`  ${english(failure.hint)}`);
  }

  /** Returns the exit code of the first machine that failed. */
  finish(): number {
    const items = this.#items;
    const failed = items.filter(({ exitCode }) => exitCode !== exitCodes.done);
    const names = failed.map(({ machine }) => machine.name).join(', ');
    if (!this.#context.outJson('MachineOutcomeList', { items }) && failed.length > 0)
      this.#context.note(`skein: not done on ${failed.length} of ${formatCountOf(items.length, 'machine')}: ${names}`);
    return failed[0]?.exitCode ?? exitCodes.done;
  }
}
