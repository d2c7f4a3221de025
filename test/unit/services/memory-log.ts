import type { OwnPostsOptions } from '../../../src-main/services/topics/own-posts.ts';

type Log = OwnPostsOptions['log'];

/** A log of lines that has only what was synced, as after a power cut. */
export class MemoryLog implements Log {
  text: string;
  writes = 0;
  /** Each write waits for this, and fails if it rejects. */
  disk = (): Promise<void> => Promise.resolve();

  constructor(text = '') {
    this.text = text;
  }

  async *lines(): AsyncGenerator<{ at: number; line: Buffer }, undefined> {
    for (const { 0: line, index } of this.text.matchAll(/[^\n]+/g)) yield { at: index, line: Buffer.from(line) };
  }

  async append(record: string, sync: boolean): Promise<number> {
    this.writes += 1;
    await this.disk();
    if (sync) this.text += `\n${record}\n`;
    return 0;
  }

  async replace(parts: string | AsyncIterable<string>): Promise<void> {
    this.writes += 1;
    await this.disk();
    let text = '';
    for await (const part of parts) text += part;
    this.text = text;
  }

  close = (): Promise<void> => Promise.resolve();
}
