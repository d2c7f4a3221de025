/** A left-to-right text scanner. Patterns must be sticky (`y`). */
export class Scanner {
  readonly text: string;
  at = 0;

  constructor(text: string) {
    this.text = text;
  }

  get isDone(): boolean {
    return this.at >= this.text.length;
  }

  sees(pattern: RegExp): boolean {
    pattern.lastIndex = this.at;
    return pattern.test(this.text);
  }

  /** Consumes and returns the match at the current position; null if there is none. */
  take(pattern: RegExp): string | null {
    const from = this.at;
    if (!this.sees(pattern)) return null;
    this.at = pattern.lastIndex;
    return this.text.slice(from, this.at);
  }

  /** Consumes one character. */
  next(): string {
    return this.text.charAt(this.at++);
  }

  /** The index of the bracket that closes the one at `from`, ignoring quotes; the end of the text if none does. */
  closing(from: number, open: string, close: string): number {
    let depth = 0;
    for (let at = from; at < this.text.length; at++) {
      if (this.text[at] === open) depth++;
      else if (this.text[at] === close && --depth === 0) return at;
    }
    return this.text.length;
  }
}
