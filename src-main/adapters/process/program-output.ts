import type { Readable } from 'node:stream';
import type { DroppedOutput } from '../../ports/process-runner.ts';
import { KeptOutput } from './kept-output.ts';
import { OutputOrder } from './output-order.ts';
import type { StartOrder } from './spawn-messages.ts';
import type { StartedProgram } from './started-program.ts';

/** Output pipes close when the tree is gone; one that stays open this long is cut. */
const pipeCloseMs = 2_000;

interface Stream {
  readonly pipe: Readable;
  readonly kept: KeptOutput;
}

/** What a program prints, on its way from the two pipes to the disk. */
export class ProgramOutput {
  readonly #streams: readonly Stream[];
  readonly #order: OutputOrder;
  readonly #closed: Promise<unknown>;

  constructor(
    pipes: ReturnType<StartedProgram['outputs']>,
    { stdoutPath, stderrPath, outputBytesMax, isFollowed }: StartOrder,
  ) {
    this.#order = new OutputOrder(`${stdoutPath}.order`);
    this.#streams = (pipes ?? []).map((pipe, at) => ({
      pipe,
      kept: new KeptOutput(at === 0 ? stdoutPath : stderrPath, outputBytesMax, isFollowed),
    }));
    this.#closed = Promise.all(this.#streams.map((stream) => this.#follow(stream)));
  }

  /** A reader of the file `path` has everything before `offset`. */
  heed(path: string, offset: number): void {
    this.#streams.find(({ kept }) => kept.path === path)?.kept.heed(offset);
  }

  /** When the tree of the program is gone. Resolves once all is in the files. */
  async end(): Promise<{ readonly dropped: DroppedOutput; readonly isSilent: boolean }> {
    // What a reader holds up is still in the pipe.
    let mayBringMore = this.#streams.length > 0;
    while (mayBringMore) mayBringMore = !(await this.#closesSoon()) && this.#streams.some(({ kept }) => kept.isHeld);
    for (const { pipe } of this.#streams) pipe.destroy();
    const [stdout = 0, stderr = 0] = this.#streams.map(({ kept }) => kept.close());
    this.#order.close();
    return { dropped: { stdout, stderr }, isSilent: this.#streams.every(({ kept }) => kept.writtenBytes === 0) };
  }

  #closesSoon(): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, pipeCloseMs, false);
      void this.#closed.then(() => {
        clearTimeout(timer);
        resolve(true);
      });
    });
  }

  #follow({ pipe, kept }: Stream): Promise<void> {
    return new Promise((resolve) => {
      pipe.on('data', (chunk: Buffer) => {
        this.#order.turnTo(kept);
        if (kept.write(chunk, () => pipe.resume())) pipe.pause();
      });
      // A broken pipe only means that no more output comes.
      pipe.on('error', () => resolve());
      pipe.on('close', () => resolve());
    });
  }
}
