import { realpath, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { formatStamp, stampOfStats } from '../../../shared/domain/file-stamp.ts';
import { formatProgramUse, type ProgramUse } from '../../../shared/domain/program-use.ts';
import { records } from '../../formats/records.ts';
import { readHead } from '../../os/own-layout.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ExecutableCheck, ExecutableResolver } from '../../ports/executable-lookup.ts';
import type { ExecutableVersionProbe, VersionQuery } from '../../ports/executable-version.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord, type ValueOfRecord } from '../../store/record.ts';
import { succeeds } from '../common/succeeds.ts';
import type { ProgramRegistry } from './program-registry.ts';

/** How long a run also answers later questions, since forms ask again with every change. */
const reuseMs = { sufficient: 20_000, otherwise: 2_000 };
const checkTimeoutMs = 8_000;
const fillDelayMs = 1_000;
/** Libraries change without their executable, so a stored answer that is in use is confirmed, well after the job's start. */
const confirmation = { everyMs: 3_600_000, delayMs: 30_000 };

export interface ProgramInventoryOptions {
  readonly home: string;
  readonly programs: ProgramRegistry;
  readonly hasProgram: ExecutableCheck;
  readonly programPath: ExecutableResolver;
  readonly queryVersion: VersionQuery;
  readonly runTool: RunTool;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn'>;
}

interface Executable {
  readonly name: string;
  readonly file: string;
  /** Its real path, size and times. */
  readonly stamp: string;
  /** Whether the file is a known program itself. A wrapper, or a tool such as Go, may start another one tomorrow. */
  readonly isDirect: boolean;
}

/** Something that only starting an executable can tell. */
interface Question {
  readonly executable: Executable;
  readonly key: string;
  readonly mayStore: boolean;
  /** Null if the executable fails. */
  readonly ask: (isBackground: boolean) => Promise<string | null>;
}

/** Which programs this machine has, with their versions and features. See ARCHITECTURE.md. */
export class ProgramInventory {
  readonly #options: ProgramInventoryOptions;
  readonly #record: StoredRecord<ValueOfRecord<typeof records.programs>>;
  #stored: Promise<ValueOfRecord<typeof records.programs>> | undefined;
  readonly #runs = new Map<string, { endedAt: number; readonly answer: Promise<string | null> }>();
  readonly #confirmedAt = new Map<string, number>();
  readonly #timers = new Set<() => void>();
  #isFilled = false;
  #isStopped = false;

  constructor(options: ProgramInventoryOptions) {
    this.#options = options;
    this.#record = new StoredRecord(records.programs, options.home, { logger: options.logger });
  }

  /** Looks on the disk each time, which starts nothing. */
  readonly hasProgram: ExecutableCheck = (program, path) => this.#options.hasProgram(program, path);

  readonly programPath: ExecutableResolver = (program, path) => this.#options.programPath(program, path);

  readonly versionOf: ExecutableVersionProbe = async (name) => {
    const executable = (await this.#locate(name)) ?? { name, file: name, stamp: '', isDirect: false };
    return this.#answer(this.#versionQuestion(executable), () => true);
  };

  /** What this machine lacks, as `ffmpeg` or `ffmpeg[libx264]`. Throws if a program does not answer in time. */
  async missing(uses: readonly ProgramUse[]): Promise<string[]> {
    const missing: string[] = [];
    for (const use of uses) {
      const executable = await this.#locate(use.program);
      const features = executable
        ? await this.#options.programs.missingFeatures(use, (argv, suffices) =>
            this.#answer(this.#featureQuestion(executable, argv), suffices),
          )
        : [];
      if (executable === null || features.length > 0) missing.push(formatProgramUse({ ...use, features }));
    }
    return missing;
  }

  /** The stored output of a feature's test, for the executable that a task with this PATH gets. Starts nothing for the task. */
  readonly storedOutput = async (argv: readonly string[], path: string): Promise<string | null> => {
    const executable = await this.#locate(argv[0] ?? '', path);
    return executable && this.#storedAnswer(this.#featureQuestion(executable, argv));
  };

  /** Once, and in the background, finds out what jobs usually ask and is not stored yet. */
  fillSoon(): void {
    if (this.#isFilled) return;
    this.#isFilled = true;
    this.#later(fillDelayMs, async () => {
      for (const { name, features } of this.#options.programs.all) {
        const executable = features?.usual === undefined ? null : await this.#locate(name);
        if (this.#isStopped || executable === null || features?.usual === undefined) continue;
        const { argv } = features.test(features.usual);
        for (const question of [this.#featureQuestion(executable, argv), this.#versionQuestion(executable)])
          if (question.mayStore && (await this.#lookUp(question)) === null) await succeeds(this.#run(question, true));
      }
    });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const cancel of this.#timers) cancel();
    await this.#record.settled();
  }

  #versionQuestion(executable: Executable): Question {
    const { programs, queryVersion } = this.#options;
    const argument = programs.get(basename(executable.name).replace(/\.(exe|cmd|bat)$/i, ''))?.versionArgument;
    return {
      executable,
      key: 'version',
      mayStore: executable.isDirect && argument !== undefined,
      ask: (isBackground) => queryVersion(executable.name, argument, isBackground),
    };
  }

  #featureQuestion(executable: Executable, [, ...args]: readonly string[]): Question {
    const { programs, runTool } = this.#options;
    return {
      executable,
      key: JSON.stringify(args),
      mayStore: executable.isDirect && programs.get(executable.name)?.features?.usual !== undefined,
      ask: async (isBackground) => {
        const signal = AbortSignal.timeout(checkTimeoutMs);
        const result = await runTool([executable.file, ...args], { signal, isBackground });
        // A busy machine is not an unsuitable one, so it gives no answer.
        signal.throwIfAborted();
        return result.ok ? result.value : null;
      },
    };
  }

  /** A stored answer counts only if it suffices: what was missing may have been installed since. */
  async #answer(question: Question, suffices: (answer: string) => boolean): Promise<string | null> {
    const stored = await this.#storedAnswer(question);
    if (stored !== null && suffices(stored)) return stored;
    const id = idOf(question);
    const now = this.#options.clock.now();
    for (const [other, { endedAt }] of this.#runs) if (now - endedAt >= reuseMs.sufficient) this.#runs.delete(other);
    const last = this.#runs.get(id);
    if (last !== undefined) {
      const answer = await last.answer;
      if (now - last.endedAt < reuseMs.otherwise || (answer !== null && suffices(answer))) return answer;
      const newer = this.#runs.get(id);
      if (newer !== undefined && newer !== last) return newer.answer;
    }
    const run = { endedAt: Infinity, answer: this.#run(question, false) };
    this.#runs.set(id, run);
    void run.answer.then(
      () => (run.endedAt = this.#options.clock.now()),
      () => this.#runs.delete(id),
    );
    return run.answer;
  }

  async #storedAnswer(question: Question): Promise<string | null> {
    const answer = await this.#lookUp(question);
    const id = idOf(question);
    const now = this.#options.clock.now();
    if (answer !== null && now - (this.#confirmedAt.get(id) ?? -Infinity) >= confirmation.everyMs) {
      this.#confirmedAt.set(id, now);
      this.#later(confirmation.delayMs, () => this.#run(question, true));
    }
    return answer;
  }

  async #lookUp({ executable: { name, stamp }, key, mayStore }: Question): Promise<string | null> {
    const entry = mayStore ? (await this.#load())[name] : undefined;
    return entry?.stamp === stamp ? (entry.answers[key] ?? null) : null;
  }

  async #run(question: Question, isBackground: boolean): Promise<string | null> {
    const { executable, key, mayStore, ask } = question;
    const answer = await ask(isBackground);
    if (!mayStore) return answer;
    this.#confirmedAt.set(idOf(question), this.#options.clock.now());
    // The answer may be that of a file that has just replaced this one.
    if (answer === (await this.#lookUp(question)) || (await this.#locate(executable.name))?.stamp !== executable.stamp)
      return answer;
    const stored = await this.#load();
    const { name, stamp } = executable;
    const { [key]: _replaced, ...others } = stored[name]?.stamp === stamp ? stored[name].answers : {};
    stored[name] = { stamp, answers: answer === null ? others : { ...others, [key]: answer } };
    if (!this.#isStopped) void this.#record.write(stored);
    return answer;
  }

  #load(): Promise<ValueOfRecord<typeof records.programs>> {
    return (this.#stored ??= this.#record.read().then((stored) => ({ ...stored })));
  }

  async #locate(name: string, path = process.env['PATH'] ?? ''): Promise<Executable | null> {
    const { programs, programPath } = this.#options;
    const command = (process.platform === 'win32' && programs.installationOf(name)?.nameOnWindows) || name;
    const { file } = await programPath(command, path);
    if (file === null) return null;
    try {
      const real = await realpath(file);
      const stamp = `${real} ${formatStamp(stampOfStats(await stat(real)), 'exact')}`;
      return { name, file, stamp, isDirect: programs.installationOf(name) !== undefined && isDirect(command, real) };
    } catch {
      // A file may be executable without being readable.
      return { name, file, stamp: file, isDirect: false };
    }
  }

  #later(afterMs: number, work: () => Promise<unknown>): void {
    if (this.#isStopped) return;
    const cancel = this.#options.clock.setTimer(afterMs, () => {
      this.#timers.delete(cancel);
      void succeeds(work());
    });
    this.#timers.add(cancel);
  }
}

const idOf = ({ executable: { name, stamp }, key }: Question): string => JSON.stringify([name, stamp, key]);

/** ELF, PE and Mach-O. */
const nativeFormat = /^(.ELF|MZ|[\xce\xcf]\xfa\xed\xfe|\xca\xfe\xba\xbe)/;
/** Where Scoop, Chocolatey, pixi and version managers put native launchers. */
const launcherFolder = /[\\/](shims|chocolatey[\\/]bin|\.pixi[\\/]bin|WindowsApps)[\\/][^\\/]+$/i;

/** Snap and mise link every command to one launcher, whereas `convert` may be a link to `convert-im6`. */
const isDirect = (command: string, real: string): boolean =>
  basename(real).toLowerCase().startsWith(command) && !launcherFolder.test(real) && nativeFormat.test(readHead(real));
