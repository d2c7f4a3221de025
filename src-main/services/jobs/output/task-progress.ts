import { escapeControls } from '../../../../shared/domain/escape-controls.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { Role } from '../../../../shared/domain/member.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { isPublicJob, mayReadJob, type Job } from '../../../core/tasks/job.ts';
import { decodeMessage } from '../../../formats/request-type.ts';
import { messages, progressRowsMax, requests } from '../../../formats/requests.ts';
import type { Broadcast } from '../../../ports/broadcast.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { OutputFiles } from '../../../ports/output-files.ts';
import { consoleCodePage, decodeOutput } from '../../../windows/code-page.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { AttemptFolder } from '../../files/task-folders/attempt-folder.ts';
import type { ProgramRegistry } from '../../programs/program-registry.ts';

export const progressTopic = 'skein/progress/1';
const pollMs = 1_000;
/** A report that is not repeated within this time is dropped: its task has ended or its machine has gone. */
const staleMs = 8_000;
const repeatMs = 3_000;
const lineBytesMax = 1_024;
const pollsPerOutputScan = 3;
/** How much is read from the start and from the end of each output stream. */
const headBytes = 16_384;
const tailBytes = 4_096;
const textCharsMax = 80;

/** The progress that a task reports. */
export interface ProgressReport {
  /** From 0 to 100. */
  readonly percent: number;
  readonly text: string;
}

type ProgressRow = readonly [job: JobId, index: number, percent: number, text: string];

interface LocalTask {
  readonly key: Pick<AttemptKey, 'job' | 'index'>;
  readonly folder: Pick<AttemptFolder, 'progress' | 'stdout' | 'stderr'>;
  readonly argv: readonly string[];
  /** Called at each poll once the task has written to its progress file. */
  readonly onWritten?: (() => void) | undefined;
  /** The file that the task waits for, if any. It takes the place of the task's own text. */
  readonly waitsFor?: () => Text | null;
}

/** The polling state of one local task. */
interface PollState {
  /** The start of each stream by path, cached once the stream is long enough. */
  readonly heads: Map<string, string>;
  /** The last progress that was found in the task's output. */
  printed: ProgressReport | null;
}

export interface TaskProgressOptions {
  readonly programs: ProgramRegistry;
  readonly clock: Clock;
  readonly broadcast: Broadcast;
  readonly outputFiles: OutputFiles;
  readonly self: NodeId;
  readonly rpc: PeerRpc;
  readonly jobOf: (id: JobId) => Pick<Job, 'submitter' | 'where' | 'spec'> | null;
  readonly connected: () => readonly NodeId[];
  readonly roleOf: (node: NodeId) => Role | null;
  readonly changed: () => void;
}

/**
 * Polls the progress of local tasks, from their progress file or their output, and broadcasts it to the other machines.
 * The text beside a percentage is output, so unless the job is public, it is sent only to the machines that may read it.
 */
export class TaskProgress {
  readonly #options: TaskProgressOptions;
  readonly #local = new Map<LocalTask, PollState>();
  readonly #reports = new Map<string, ProgressReport & { readonly at: number }>();
  /** The texts that were sent to this machine directly, because the broadcast lacks them. */
  readonly #texts = new Map<string, { readonly text: string; readonly at: number }>();
  #pollCount = 0;
  #sent = { text: '', at: 0 };
  #cancelPoll: (() => void) | null = null;

  constructor(options: TaskProgressOptions) {
    this.#options = options;
    options.broadcast.subscribe(progressTopic, (from, bytes) => this.#receive(from, bytes));
    options.rpc.serve(requests.progressTexts, ({ rows }) => {
      this.#pruneStale();
      for (const [job, index, text] of rows)
        this.#texts.set(taskKey(job, index), { text: sanitizeText(text), at: options.clock.now() });
      options.changed();
      return {};
    });
  }

  /** Starts polling a task's progress. Returns a function that stops it. */
  follow(task: LocalTask): () => void {
    this.#local.set(task, { heads: new Map(), printed: null });
    this.#cancelPoll ??= this.#options.clock.setTimer(pollMs, () => void this.#poll());
    return () => {
      this.#local.delete(task);
    };
  }

  /** A task's latest progress; null if it reports none. */
  progressOf(job: JobId, index: number): ProgressReport | null {
    const now = this.#options.clock.now();
    const found = this.#reports.get(taskKey(job, index));
    if (found === undefined || now - found.at > staleMs) return null;
    const sent = this.#texts.get(taskKey(job, index));
    return { percent: found.percent, text: sent !== undefined && now - sent.at <= staleMs ? sent.text : found.text };
  }

  stop(): void {
    this.#cancelPoll?.();
    this.#local.clear();
  }

  async #poll(): Promise<void> {
    const { self, clock } = this.#options;
    this.#pruneStale();
    this.#pollCount += 1;
    const rows: ProgressRow[] = [];
    for (const [task, state] of this.#local) {
      const written = await this.#readTail(task.folder.progress, lineBytesMax);
      if (written !== '') task.onWritten?.();
      const reported = parseProgressFile(written) ?? (await this.#scanOutput(task, state));
      const waitsFor = task.waitsFor?.() ?? null;
      const report =
        waitsFor === null ? reported : { percent: reported?.percent ?? 0, text: sanitizeText(english(waitsFor)) };
      if (report === null || !this.#local.has(task)) continue;
      const { job, index } = task.key;
      this.#record(job, index, this.#mayRead(job, self) ? report : { ...report, text: '' });
      if (rows.length < progressRowsMax) rows.push([job, index, report.percent, report.text]);
    }

    const text = JSON.stringify(rows);
    if (rows.length > 0 && (text !== this.#sent.text || clock.now() - this.#sent.at >= repeatMs)) {
      this.#sent = { text, at: clock.now() };
      this.#send(rows);
      this.#options.changed();
    }
    this.#cancelPoll = this.#local.size === 0 ? null : clock.onTick(pollMs, () => void this.#poll());
  }

  #send(rows: readonly ProgressRow[]): void {
    const { broadcast, rpc, connected, jobOf } = this.#options;
    const isPublic = (id: JobId): boolean => {
      const job = jobOf(id);
      return job !== null && isPublicJob(job.spec);
    };
    const forAll = rows.map(([job, index, percent, text]) => [job, index, percent, isPublic(job) ? text : '']);
    broadcast.publish(progressTopic, Buffer.from(JSON.stringify(forAll)));

    const withheld = rows.filter(([job, , , text]) => text !== '' && !isPublic(job));
    for (const node of connected()) {
      const readable = withheld.filter(([job]) => this.#mayRead(job, node));
      const texts = readable.map(([job, index, , text]): [JobId, number, string] => [job, index, text]);
      if (texts.length > 0) void rpc.askAll(requests.progressTexts, [node], { rows: texts });
    }
  }

  #mayRead(id: JobId, node: NodeId): boolean {
    const job = this.#options.jobOf(id);
    return job !== null && mayReadJob(job, node, this.#options.roleOf(node));
  }

  /**
   * Scans the output only on every few polls, which also skips short tasks: most print no progress. The last value
   * found stays until there is a new one.
   */
  async #scanOutput({ folder, argv }: LocalTask, state: PollState): Promise<ProgressReport | null> {
    // All tasks are scanned in the same poll, which then needs one broadcast.
    if (this.#pollCount % pollsPerOutputScan !== 0) return state.printed;
    for (const path of [folder.stderr, folder.stdout]) {
      const end = await this.#readTail(path, tailBytes);
      if (end === '') continue;
      const begin = state.heads.get(path) ?? (await this.#readHead(path));
      if (end.length >= tailBytes) state.heads.set(path, begin);
      const percent = this.#options.programs.progressOf({ command: argv.join(' '), begin, end });
      if (percent !== null) state.printed = { percent, text: '' };
    }
    return state.printed;
  }

  async #readTail(path: string, bytesMax: number): Promise<string> {
    const end = await this.#options.outputFiles.tail(path, bytesMax);
    return end.ok ? textOf(end.value.bytes) : '';
  }

  async #readHead(path: string): Promise<string> {
    const begin = await this.#options.outputFiles.read(path, 0, headBytes, 0);
    return begin.ok ? textOf(begin.value.bytes) : '';
  }

  #receive(from: NodeId, bytes: Uint8Array): void {
    const report = this.#options.roleOf(from) !== null ? decodeMessage(messages.taskProgress, bytes) : undefined;
    if (report === undefined) return;
    this.#pruneStale();
    for (const [job, index, percent, text] of report) this.#record(job, index, { percent, text: sanitizeText(text) });
    this.#options.changed();
  }

  #record(job: JobId, index: number, report: ProgressReport): void {
    this.#reports.set(taskKey(job, index), { ...report, at: this.#options.clock.now() });
  }

  #pruneStale(): void {
    const now = this.#options.clock.now();
    for (const received of [this.#reports, this.#texts])
      for (const [name, { at }] of received) if (now - at > staleMs) received.delete(name);
  }
}

/** Decodes output and treats a carriage return, which overwrites a line in a terminal, as a line break. */
const textOf = (bytes: Uint8Array): string =>
  decodeOutput(Buffer.from(bytes), consoleCodePage()).replaceAll('\r', '\n');

const taskKey = (job: JobId, index: number): string => `${job}.${index}`;

/**
 * Parses the last line of a progress file, such as `42 frame 420 of 1000`. Returns null unless it starts with a
 * percentage.
 */
export function parseProgressFile(file: string): ProgressReport | null {
  const lines = file.trimEnd().split(/[\r\n]/);
  const line = lines.at(-1) ?? '';
  const [, percent = '', text = ''] = /^\s*(\d{1,3}(?:\.\d+)?)\s*%?(?:\s+(.*))?$/.exec(line) ?? [];
  return percent === '' || Number(percent) > 100 ? null : { percent: Number(percent), text: sanitizeText(text) };
}

const sanitizeText = (text: string): string => escapeControls(text).slice(0, textCharsMax);
