import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { english, type Text } from '../../../shared/language/message.ts';
import { lineReader, type HelperCommand, type HelperReport } from './spawn-messages.ts';
import { msg } from '../../../shared/language/msg.ts';

export interface SpawnHelperClientOptions {
  readonly nodePath: string;
  readonly helperPath: string;
  readonly markPrefix: string;
  readonly onReport: (report: HelperReport) => void;
  /** Called once, when the helper has exited or could not be started. */
  readonly onGone: (reason: string) => void;
}

/** How much of the helper's stderr is kept for the error message. */
const stderrTailCharsMax = 2_000;
/** How long the helper gets to exit before it is killed. */
const closeMs = 5_000;
/** The helper needs little memory, and a small heap makes forking fast. */
const helperFlags = ['--max-old-space-size=64', '--max-semi-space-size=1', '--disable-warning=ExperimentalWarning'];
const helperVariables = ['PATH', 'HOME', 'TMPDIR', 'SystemRoot', 'TEMP', 'LD_LIBRARY_PATH'];

/** Starts the spawn helper process and exchanges messages with it over stdin and stdout. */
export class SpawnHelperClient {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #gone = Promise.withResolvers<void>();
  readonly #reportGone: (reason: Text) => void;
  readonly #queued: HelperCommand[] = [];

  constructor(options: SpawnHelperClientOptions) {
    this.#child = spawn(options.nodePath, [...helperFlags, options.helperPath, options.markPrefix], {
      // A separate process group keeps Ctrl+C from killing the helper before it has killed its children. On Windows,
      // Node would otherwise kill it together with this process.
      detached: true,
      windowsHide: true,
      env: Object.fromEntries(helperVariables.map((name) => [name, process.env[name]])),
    });
    let stderrTail = '';
    this.#child.stdout.setEncoding('utf8');
    this.#child.stdout.on(
      'data',
      lineReader((line) => options.onReport(JSON.parse(line) as HelperReport)),
    );
    this.#child.stderr.setEncoding('utf8');
    this.#child.stderr.on('data', (text: string) => {
      stderrTail = (stderrTail + text).slice(-stderrTailCharsMax);
    });
    let isReported = false;
    const gone = (reason: Text): void => {
      if (isReported) return;
      isReported = true;
      options.onGone(`${english(reason)} ${stderrTail}`.trim());
      this.#gone.resolve();
    };
    this.#reportGone = gone;
    this.#child.on('error', (error) => gone(error.message));
    this.#child.on('close', (code, signal) => gone(msg('run.helperSignalled', { signal: String(signal ?? code) })));
    // The pipe breaks when the helper exits; the handlers above report that.
    this.#child.stdin.on('error', (error) => {
      stderrTail = (stderrTail + error.message).slice(-stderrTailCharsMax);
    });
  }

  /** Sends the queued commands and then these in one write, which wakes the helper only once. */
  send(...commands: readonly HelperCommand[]): void {
    const all = [...this.#queued.splice(0), ...commands];
    if (all.length > 0) this.#child.stdin.write(all.map((command) => `${JSON.stringify(command)}\n`).join(''));
  }

  /** Queues commands to be sent together on the next tick. */
  sendSoon(...commands: readonly HelperCommand[]): void {
    if (this.#queued.length === 0) process.nextTick(() => this.send());
    this.#queued.push(...commands);
  }

  /** Kills an unresponsive helper and reports it as gone immediately. */
  abandon(): void {
    this.#child.kill('SIGKILL');
    this.#reportGone(msg('run.helperSilent'));
  }

  /** Closes the helper's stdin, which makes it kill all its process trees and exit. */
  async close(): Promise<void> {
    this.send();
    this.#child.stdin.end();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), closeMs);
    await this.#gone.promise;
    clearTimeout(timer);
  }
}
