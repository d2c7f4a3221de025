/** Checks the files that are now where this node was started from. Other releases rely on `trialFlag` and on what it prints. */
import { existsSync, realpathSync, writeSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join } from 'node:path';
import * as z from 'zod/mini';
import { isFailure, failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { parseJson } from '../../../shared/domain/json.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { runToEnd, startOnTrial, thisRelease } from '../../compose/trial-start.ts';
import { makeTemporaryFolder, removeTree } from '../../os/own-folders.ts';
import { helperFiles } from '../../os/program-files.ts';
import { readStamp } from '../../os/read-stamp.ts';
import type { Logger } from '../../ports/logger.ts';
import { startNodeHost } from './node-host.ts';

/** Followed by an empty folder and the node's arguments. */
export const trialFlag = '--trial-start';
const trialSeconds = 60;
/** A machine is checked before and after it is drained, which takes no time if it is idle. */
const checkValidMs = 5_000;
const reasonCharsMax = 300;
const releaseSchema = z.object({ version: z.string(), supports: z.number() });

const resolveLinks = (path: string): string => (existsSync(path) ? realpathSync(path) : path);

function archiveOf(launcher: string) {
  const lib = join(resolveLinks(launcher), '../lib');
  return { node: join(lib, basename(process.execPath)), entry: join(lib, 'out/node/main.js') };
}

export class InstalledVersion {
  readonly #entry: string;
  /** The `skein` in PATH, if it led to this unpacked archive. An update points it to another folder. */
  readonly #launcher: string | undefined;
  readonly #stampAtStart: string;
  /** The trial starts under way, by stamp. */
  readonly #trials = new Map<string, Promise<string>>();
  #passed = { stamp: '', version: '', at: -Infinity };

  constructor(mainModule: string) {
    // The path as it was given, because an update may point a link in it elsewhere.
    const given = process.argv[1] ?? '';
    this.#entry = resolveLinks(given) === mainModule ? given : mainModule;
    this.#launcher = (process.env['PATH'] ?? '')
      .split(delimiter)
      .map((folder) => join(folder, 'skein'))
      .find((launcher) => isAbsolute(launcher) && archiveOf(launcher).entry === mainModule);
    this.#stampAtStart = this.stamp;
  }

  get #paths(): { readonly node: string; readonly entry: string } {
    return this.#launcher === undefined ? { node: process.execPath, entry: this.#entry } : archiveOf(this.#launcher);
  }

  /** Starts it, when followed by the node's arguments. */
  get command(): readonly [string, ...string[]] {
    const { node, entry } = this.#paths;
    return [node, ...process.execArgv, entry];
  }

  get stamp(): string {
    const { entry } = this.#paths;
    // In a clone, most updates leave the entry point as it is.
    const files = entry.endsWith('.ts') ? [entry, join(entry, '../../../../package.json')] : [entry];
    return files.map((file) => readStamp(file, 'installed')).join('');
  }

  get isReplaced(): boolean {
    return this.stamp !== this.#stampAtStart;
  }

  /** Returns its version if it can take this node's place with these arguments. Throws `precondition-failed`. */
  async check(args: readonly string[]): Promise<string> {
    const { stamp } = this;
    if (stamp === this.#passed.stamp && performance.now() - this.#passed.at < checkValidMs) return this.#passed.version;
    const trial = this.#trials.get(stamp) ?? this.#checkNow(stamp, args).finally(() => this.#trials.delete(stamp));
    this.#trials.set(stamp, trial);
    return trial;
  }

  async #checkNow(stamp: string, args: readonly string[]): Promise<string> {
    const scratch = await makeTemporaryFolder('trial').catch((error: unknown) => {
      throw refusal(msg('restart.doesNotStart', { reason: String(error) }));
    });
    const { version, supports } = await this.#try([trialFlag, scratch, ...args]).finally(() => removeTree(scratch));
    if (supports < thisRelease.supports) throw refusal(msg('restart.installedIsOlder'));
    this.#passed = { stamp, version, at: performance.now() };
    return version;
  }

  async #try(args: readonly string[]): Promise<z.infer<typeof releaseSchema>> {
    const [program, ...first] = this.command;
    const { error, stdout, stderr } = await runToEnd(program, [...first, ...args], trialSeconds * 1_000);
    const printed = parseJson(stdout.trimEnd().split('\n').at(-1) ?? '');
    const release = releaseSchema.safeParse(printed).data;
    if (error === null && release !== undefined) return release;
    if (stderr.includes(`Unknown option '${trialFlag}'`)) throw refusal(msg('restart.installedIsOlder'));
    if (error?.killed === true) throw refusal(msg('restart.startsTooSlowly', { seconds: trialSeconds }));
    const output = isFailure(printed) && typeof printed.message === 'string' ? printed.message : stderr;
    const line = (/^\w*Error\b.*/m.exec(output) ?? /\S.*/.exec(output))?.[0].slice(0, reasonCharsMax);
    const status = error?.signal ?? error?.code ?? 0;
    const reason = line ?? msg('restart.endedWith', { program, status });
    throw refusal(msg('restart.doesNotStart', { reason }));
  }
}

const refusal = (message: Text): FailureError =>
  failureError('precondition-failed', message, msg('restart.keepsRunning', { version: thisRelease.version }));

/** The installed version's side of `check`. */
export async function runTrial(home: string, scratch: string, log: Logger): Promise<never> {
  for (const file of import.meta.filename.endsWith('.ts') ? [] : helperFiles)
    realpathSync(join(import.meta.dirname, file));
  const skein = await startOnTrial(home, scratch);
  const { services } = skein;
  const host = await startNodeHost({
    home: scratch,
    services,
    webPort: 0,
    uiFolder: null,
    requestStop: () => undefined,
    log,
  });
  await host.stop();
  await skein.stop();
  writeSync(1, JSON.stringify(thisRelease));
  process.exit(0);
}
