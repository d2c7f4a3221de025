import type { Task } from '../../../../shared/contract/job-views.ts';
import { english } from '../../../../shared/language/message.ts';
import { OutputTranscoder } from '../../../windows/output-transcoder.ts';
import { writeAndFlush, type CliContext } from '../cli-context.ts';
import { LinePrefixer } from './line-prefixer.ts';
import { describeMissingOutput, followLog, noteRemarks } from './task-output-reader.ts';

const newline = 0x0a;
/** A longer line is written before it has ended, so that memory stays bounded. */
const heldBytesMax = 1024 ** 2;

interface Source {
  readonly selector: string;
  readonly attempt: number;
  readonly machine: string;
}

/** Prints what several machines write, as it comes. Each line starts with its machine's name, and is written in one piece. */
export class MachineLines {
  readonly #context: CliContext;
  readonly #signal: AbortSignal;
  /** Per stream of an attempt, whether all of it has been printed. */
  readonly #printing = new Map<string, Promise<boolean>>();

  constructor(context: CliContext, signal: AbortSignal) {
    this.#context = context;
    this.#signal = signal;
  }

  /** Starts to print the attempts that have begun since the last call. */
  follow(tasks: readonly Task[]): void {
    for (const { job, index, attempts } of tasks)
      for (const { number, node, startedAt, exitCode, signal } of attempts) {
        // A short attempt can finish before its start was reported.
        if ((startedAt ?? exitCode ?? signal) === null) continue;
        const source = { selector: `${job}.${index}`, attempt: number, machine: node.name };
        for (const stream of ['stdout', 'stderr'] as const) {
          const key = `${index} ${number} ${stream}`;
          if (!this.#printing.has(key)) this.#printing.set(key, this.#print(source, stream));
        }
      }
  }

  /** Waits until all output is printed. Returns false if some is missing. */
  async drain(): Promise<boolean> {
    return !(await Promise.all(this.#printing.values())).includes(false);
  }

  async #print({ selector, attempt, machine }: Source, stream: 'stdout' | 'stderr'): Promise<boolean> {
    const context = this.#context;
    const output = context.world[stream];
    const prefixer = new LinePrefixer(`${machine}: `);
    const transcoder = new OutputTranscoder();
    const how = { follow: true, hold: true, encoding: 'base64', signal: this.#signal } as const;
    const problems: string[] = [];
    let held = Buffer.alloc(0);
    try {
      for await (const { bytes, chunk } of followLog(context, { selector, attempt, stream, ...how })) {
        problems.push(...[describeMissingOutput(chunk, stream)].filter(Boolean));
        held = Buffer.concat([held, prefixer.next(await transcoder.next(bytes, chunk?.codePage))]);
        const afterLastLine = held.lastIndexOf(newline) + 1;
        const end = held.length - afterLastLine > heldBytesMax ? held.length : afterLastLine;
        const lines = held.subarray(0, end);
        held = held.subarray(end);
        await writeAndFlush(output, lines);
        noteRemarks(context, chunk, `${machine}: `);
      }
    } catch (error) {
      if (this.#signal.aborted) return false;
      problems.push(english(context.failureOf(error).message));
    }
    const rest = prefixer.next(await transcoder.end());
    await writeAndFlush(output, Buffer.concat([held, rest, Buffer.from(prefixer.end())]));
    for (const problem of problems) context.note(`skein: ${machine}: ${problem}`);
    return problems.length === 0;
  }
}
