import { createReadStream } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { addAbortSignal } from 'node:stream';
import { submitJob, type Submitted } from '../../../../shared/contract/submit-job.ts';
import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import type { Submission } from '../../../../shared/contract/submission.ts';
import type { PieceSize } from '../../../../shared/domain/piece-size.ts';
import {
  commonLines,
  headerOf,
  possibleHeader,
  repeatedHeader,
  missingLineEnd,
  readStart,
} from '../../../os/repeated-header.ts';
import { usage, writeAndFlush, type CliContext } from '../cli-context.ts';
import { untilUnanswered } from '../connection/stop-request.ts';
import { JobCanceller } from './job-canceller.ts';
import { exitCodeOf, exitCodes } from '../exit-codes.ts';
import { printFailure } from '../terminal/failure-output.ts';
import { outcomeExitCode } from '../jobs/job-outcome.ts';
import { printTaskOutput } from '../jobs/print-task-output.ts';
import { forwardableStdin } from '../task-streams/standard-input.ts';
import { waitForJob } from '../jobs/wait-for-job.ts';
import { cutRecords } from '../../../os/cut-records.ts';
import { removeFile } from '../../../os/single-files.ts';
import { makeTemporaryFolder, removeTree } from '../../../os/own-folders.ts';
import { withCallerEnv } from './submit-job.ts';

export const defaultBlockSize = '32M';
/** Blocks in progress per slot: one runs while the next travels. */
const blocksPerSlot = 2;
const blocksMax = 64;
/** As for the tasks of one job: fewer failures on a machine repeat nothing, since the command may have side effects. */
const failuresMin = 5;
const cancelTimeoutMs = 15_000;

/**
 * Runs a job for each block of standard input and writes their output in order. Blocks wait in temporary files, and input is
 * read only as fast as output is taken. A failed block ends the output, so that it never has a gap.
 */
export async function runPipe(
  context: CliContext,
  submission: Submission,
  size: PieceSize,
  hasHeader: boolean,
): Promise<number> {
  if (size.unit !== 'bytes' && size.unit !== 'lines')
    throw usage('--pipe cuts text, by bytes or lines', 'For example: --by 100M or --by 10000lines');
  const input = forwardableStdin(context.world);
  if (input === null) throw usage('--pipe needs standard input', 'For example: skein split --pipe -- COMMAND < FILE');
  const { client } = await context.node();
  const { slotsTotal } = (await client.swarm.overview()).view.tasks;
  const window = submission.atOnce ?? Math.min(blocksMax, blocksPerSlot * Math.max(1, slotsTotal));
  const folder = await makeTemporaryFolder('pipe');
  const pipe = new Pipe(context, submission, hasHeader);
  const unhooks = [
    context.world.onInterrupt(() => pipe.stop(exitCodes.interrupted)),
    context.world.onReaderGone(() => pipe.stop(exitCodes.runUnread)),
  ];
  const unwritten: Promise<void>[] = [];
  try {
    const pathOf = (index: number): string => join(folder, `block-${index + 1}`);
    for await (const path of cutRecords(addAbortSignal(pipe.stopped, input), {
      size,
      hasHeader,
      isTable: hasHeader,
      pathOf,
    })) {
      unwritten.push(pipe.add(path));
      if (unwritten.length >= window) await unwritten.shift();
      pipe.stopped.throwIfAborted();
    }
    await unwritten.at(-1);
  } catch (error) {
    pipe.fail(error);
  }
  await pipe.cancelUnfinished();
  await removeTree(folder);
  for (const unhook of unhooks) unhook();
  return pipe.exitCode === exitCodes.done && pipe.isSearch && !pipe.hasOutput ? reportNoMatch(context) : pipe.exitCode;
}

/** A search succeeds in a piece without a match, but fails if there is none in the whole input. */
export function reportNoMatch(context: CliContext): number {
  context.note('skein: no match in any piece');
  return exitCodes.taskFailed;
}

class Pipe {
  exitCode: number = exitCodes.done;
  hasOutput = false;
  /** Whether the command is a search, which fails if it finds nothing. */
  isSearch = false;
  readonly #context: CliContext;
  readonly #submission: Submission;
  readonly #hasHeader: boolean;
  readonly #stop = new AbortController();
  readonly stopped = this.#stop.signal;
  readonly #whenStopped = new Promise<void>((resolve) => this.stopped.addEventListener('abort', () => resolve()));
  readonly #unfinished = new Set<Promise<Submitted>>();
  readonly #warned = new Set<string>();
  readonly #succeededOn = new Set<string>();
  readonly #failedOn = new Map<number, string>();
  readonly #leftOut = new Set<string>();
  #written = Promise.resolve();
  /** What the first result started with, which may be a header. */
  #firstStart = '';
  #lineEnd = '';
  #printedError: unknown;

  constructor(context: CliContext, submission: Submission, hasHeader: boolean) {
    this.#context = context;
    this.#submission = submission;
    this.#hasHeader = hasHeader;
  }

  /** Submits a block. Resolves when its output has been written, or the pipe has stopped. */
  add(path: string): Promise<void> {
    const submitted = this.#submit(path);
    this.#unfinished.add(submitted);
    this.#written = Promise.all([submitted, this.#written])
      .then(([{ job, warnings, isSearch }]) => {
        this.isSearch = isSearch === true;
        for (const warning of warnings) if (!this.#warned.has(warning)) this.#context.note(`skein: ${warning}`);
        for (const warning of warnings) this.#warned.add(warning);
        return this.#write(String(job), path);
      })
      .then(
        () => void this.#unfinished.delete(submitted),
        (error: unknown) => this.fail(error),
      );
    return Promise.race([this.#written, this.#whenStopped]);
  }

  stop(exitCode: number): void {
    this.exitCode = exitCode;
    this.#stop.abort();
  }

  fail(error: unknown): void {
    if (this.stopped.aborted) return;
    const failure = this.#context.failureOf(error);
    printFailure(this.#context.world, failure, false);
    this.#printedError = error;
    this.stop(exitCodeOf(failure));
  }

  async cancelUnfinished(): Promise<void> {
    if (this.#unfinished.size === 0) return;
    const context = this.#context;
    const done = new AbortController();
    const cancel = async ({ job }: Submitted): Promise<void> => {
      const canceller = new JobCanceller(context, job);
      const givenUp = Promise.withResolvers<void>();
      void canceller.cancel('its pipe was closed', givenUp.resolve);
      // A result that arrived later would create the temporary folder again.
      const ended = waitForJob(context, String(job), cancelTimeoutMs).catch(() => undefined);
      await canceller.close({ hasEnded: (await Promise.race([ended, givenUp.promise])) !== undefined });
    };
    // Only the first failure has been printed, but each may name a job.
    const report = (error: unknown): void => {
      const failure = context.failureOf(error);
      if (error !== this.#printedError && isUnanswered(failure)) printFailure(context.world, failure, false);
    };
    // A node withdraws a submission that it has not answered when the connection closes.
    const unanswered = untilUnanswered(context, Promise.allSettled(this.#unfinished), done.signal);
    const cancelOnceSubmitted = (submitted: Promise<Submitted>): Promise<unknown> =>
      Promise.race([submitted, unanswered]).then((answer) => (answer === null ? undefined : cancel(answer)), report);
    await Promise.allSettled([...this.#unfinished].map(cancelOnceSubmitted));
    done.abort();
  }

  async #submit(path: string): Promise<Submitted> {
    const { client } = await this.#context.node();
    const { argv, name = argv[0] ?? '', notOn = [] } = this.#submission;
    const files = {
      stdin: { type: 'file', path, stays: true },
      stdoutTo: `${basename(path)}.out`,
      outputFolder: dirname(path),
    } as const;
    const block = {
      ...withCallerEnv(this.#context, this.#submission),
      ...files,
      ...(this.#leftOut.size > 0 && { notOn: [notOn, ...this.#leftOut].flat() }),
      isPiece: true,
      name: `${name.slice(0, 100)} (${basename(path)})`,
    };
    return submitJob(client.tasks, block, { toFailure: (error) => this.#context.failureOf(error) });
  }

  async #write(job: string, block: string): Promise<void> {
    const result = `${block}.out`;
    const context = this.#context;
    this.stopped.throwIfAborted();
    const detail = await this.#ended(job);
    if (await this.#isFaultOfMachine(detail)) {
      const again = this.#submit(block);
      this.#unfinished.add(again);
      await this.#write(String((await again).job), block);
      return void this.#unfinished.delete(again);
    }
    await printTaskOutput(context, detail.tasks, ['stderr']);
    const code = outcomeExitCode(detail, false);
    if (code !== exitCodes.done) {
      const reason = detail.job.delivery?.error || detail.job.reason;
      context.note(`skein: ${basename(block)} failed, so the output ends before it (job ${job}: ${reason})`);
      return this.stop(code);
    }
    const start = this.#hasHeader ? await this.#repeatedHeaderBytes(block, result) : 0;
    let last: Buffer | undefined;
    for await (const chunk of createReadStream(result, { start, highWaterMark: 1 << 20 }) as AsyncIterable<Buffer>) {
      if (last === undefined && this.#lineEnd !== '')
        await writeAndFlush(context.world.stdout, Buffer.from(this.#lineEnd));
      await writeAndFlush(context.world.stdout, (last = chunk));
    }
    if (last !== undefined && this.#hasHeader) this.#lineEnd = missingLineEnd(await readStart(result), last);
    this.hasOutput ||= last !== undefined;
    await Promise.all([removeFile(block), removeFile(result)]);
  }

  async #ended(job: string): Promise<JobDetail> {
    const detail = await waitForJob(this.#context, job, null);
    this.stopped.throwIfAborted();
    const last = detail.tasks[0]?.attempts.at(-1);
    if (last?.state === 'succeeded') this.#succeededOn.add(last.node.id);
    if (last?.state === 'failed') this.#failedOn.set(detail.job.id, last.node.id);
    return detail;
  }

  /** Each block is a job, so the scheduler cannot see that a machine fails them all. The blocks under way show it. */
  async #isFaultOfMachine({ job, tasks }: JobDetail): Promise<boolean> {
    const node = tasks[0]?.attempts.at(-1)?.node;
    if (node === undefined || job.state !== 'failed' || this.#submission.once === true) return false;
    if (this.#leftOut.has(node.id)) return true;
    for (const other of this.#unfinished) {
      if (this.#succeededOn.has(node.id)) return false;
      const { job: id } = await other;
      if (!this.#failedOn.has(id)) await this.#ended(String(id));
    }
    const failures = [...this.#failedOn.values()].filter((id) => id === node.id).length;
    if (failures < failuresMin || this.#succeededOn.size === 0 || this.#succeededOn.has(node.id)) return false;
    this.#leftOut.add(node.id);
    this.#context.note(
      `skein: ${node.name} is left out: ${failures} blocks failed there, while other machines succeed`,
    );
    return true;
  }

  async #repeatedHeaderBytes(block: string, result: string): Promise<number> {
    const header = headerOf(await readStart(block));
    const start = possibleHeader(await readStart(result), header);
    const common = commonLines(this.#firstStart, start);
    this.#firstStart ||= start;
    return (await repeatedHeader(common, { header, source: block, results: [result] })).length;
  }
}

const isUnanswered = ({ code }: { readonly code: string }): boolean =>
  code === 'not-running' || code === 'unknown-outcome';
