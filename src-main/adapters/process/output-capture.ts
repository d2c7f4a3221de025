import { pipeline, type Readable } from 'node:stream';
import type { DroppedOutput } from '../../ports/process-runner.ts';
import { CappedOutputFile } from './capped-output-file.ts';
import { OutputInterleavingLog } from './output-interleaving.ts';
import type { StartProcessCommand } from './spawn-messages.ts';
import type { SpawnedProcess } from './spawned-process.ts';
import { ForwardedOutput } from './forwarded-output.ts';
import { pathRewriter } from './path-rewriting.ts';

/** Output pipes close when the process tree exits. One that stays open this much longer is destroyed. */
const pipeCloseMs = 2_000;

interface Stream {
  readonly pipe: Readable;
  readonly kept: CappedOutputFile | ForwardedOutput;
}

/** Copies a process's stdout and stderr from their pipes to files. */
export class OutputCapture {
  readonly #streams: readonly Stream[];
  readonly #interleaving: OutputInterleavingLog;
  readonly #closed: Promise<unknown>;

  constructor(
    pipes: ReturnType<SpawnedProcess['outputs']>,
    { stdoutPath, stderrPath, outputBytesMax, isFollowed, appendsOutput, forwardsOutput, rewrite }: StartProcessCommand,
    forward: (bytes: Buffer) => void,
  ) {
    this.#interleaving = new OutputInterleavingLog(`${stdoutPath}.order`);
    this.#streams = (pipes ?? []).map((pipe, at) => ({
      pipe: rewrite === undefined ? pipe : pipeline(pipe, pathRewriter(rewrite), () => undefined),
      kept:
        at === 0 && forwardsOutput === true
          ? new ForwardedOutput(stdoutPath, forward)
          : new CappedOutputFile(at === 0 ? stdoutPath : stderrPath, outputBytesMax, isFollowed, appendsOutput),
    }));
    this.#closed = Promise.all(this.#streams.map((stream) => this.#capture(stream)));
  }

  get writtenBytes(): number {
    return this.#streams.reduce((sum, { kept }) => sum + kept.writtenBytes, 0);
  }

  /** Whether a slow reader holds the output back. */
  get isBlocked(): boolean {
    return this.#streams.some(({ kept }) => kept.isBlocked);
  }

  /** Records that a reader of the file `path` has read everything before `offset`. */
  acknowledge(path: string, offset: number): void {
    this.#streams.find(({ kept }) => kept.path === path)?.kept.acknowledge(offset);
  }

  /** Call after the process tree has exited. Resolves once all output is in the files. */
  async finish(): Promise<{ readonly dropped: DroppedOutput; readonly isSilent: boolean }> {
    // Output blocked by a slow reader is still in the pipe.
    let mayBringMore = this.#streams.length > 0;
    while (mayBringMore) mayBringMore = !(await this.closesWithin(pipeCloseMs)) && this.isBlocked;
    for (const { pipe } of this.#streams) pipe.destroy();
    const [stdout = 0, stderr = 0] = this.#streams.map(({ kept }) => kept.close());
    this.#interleaving.close();
    return { dropped: { stdout, stderr }, isSilent: this.writtenBytes === 0 };
  }

  /** Whether the last process lets go of the pipes within `ms`, and they have been read to their end. */
  closesWithin(ms: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms, false);
      void this.#closed.then(() => {
        clearTimeout(timer);
        resolve(true);
      });
    });
  }

  #capture({ pipe, kept }: Stream): Promise<void> {
    return new Promise((resolve) => {
      pipe.on('data', (chunk: Buffer) => {
        if (kept instanceof CappedOutputFile) this.#interleaving.switchTo(kept);
        if (kept.write(chunk, () => pipe.resume())) pipe.pause();
      });
      // A broken pipe only means that no more output comes.
      pipe.on('error', () => resolve());
      pipe.on('close', () => resolve());
    });
  }
}
