import { usageError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';

/** The value that replaces one occurrence of a placeholder. */
export interface CommandValue {
  readonly text: string;
  /** A file name or a part of one. It is never a script, and must not look like an option. */
  readonly isPath: boolean;
}

/**
 * Matches the marks that stand in for values while the surrounding syntax is parsed. Arguments cannot contain NUL, so
 * marks are unambiguous.
 */
export const valueMark = /\0\d+\0/g;

/** The values of one command. Each shell that will parse a value adds its layer of quoting, the innermost first. */
export class CommandValues {
  readonly #values = new Map<string, { readonly given: CommandValue; text: string }>();

  /** Returns the mark that stands for the value. */
  add(value: CommandValue): string {
    const mark = `\0${this.#values.size}\0`;
    this.#values.set(mark, { given: value, text: value.text });
    return mark;
  }

  /** Rewrites every value that is marked in `text`. */
  encode(text: string, encode: (value: string) => string): void {
    for (const value of this.#markedIn(text)) value.text = encode(value.text);
  }

  /** For a mark at the start of an argument: `-rf` becomes `./-rf`. */
  guardOption(mark: string): void {
    const value = this.#values.get(mark);
    if (value?.given.isPath === true && value.text.startsWith('-')) value.text = `./${value.text}`;
  }

  /** For places where quoting does not work. Throws `bad-input` unless `isSafe` accepts every value marked in `text`. */
  require(text: string, isSafe: (value: string) => boolean, syntax: string): void {
    const unsafe = this.#markedIn(text).find((value) => !isSafe(value.text));
    if (unsafe === undefined) return;
    throw usageError(
      msg('submit.cannotQuote', { text: unsafe.given.text.slice(0, 100), syntax }),
      msg('submit.movePlaceholder'),
    );
  }

  /** Whether a script consists of a single line or cell value, which is then run as the script itself. */
  isWholeScript(script: string): boolean {
    return this.#values.get(script.trim())?.given.isPath === false;
  }

  fill(text: string, encode = (value: string): string => value): string {
    return text.replace(valueMark, (mark) => encode(this.#values.get(mark)?.text ?? mark));
  }

  #markedIn(text: string): readonly { readonly given: CommandValue; text: string }[] {
    return (text.match(valueMark) ?? []).flatMap((mark) => this.#values.get(mark) ?? []);
  }
}
