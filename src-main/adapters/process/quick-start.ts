/**
 * Starts programs by the system's `posix_spawn`, which shares this process's memory with the new one until its program is there.
 * Node forks, which copies what describes that memory first: three times the work of both. On macOS Node does it this way itself.
 */
import { EventEmitter } from 'node:events';
import { readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Socket } from 'node:net';
import { constants } from 'node:os';
import { resolve } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { getSystemErrorMessage, getSystemErrorName } from 'node:util';

export interface ProgramToStart {
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** An open file, or what it is to have. */
  readonly stdin: number | 'pipe' | 'ignore';
}

/** As much of a `ChildProcess` as its owner needs. */
export interface StartedProgram {
  readonly pid?: number | undefined;
  readonly stdin: Writable | null;
  readonly stdout: Readable | null;
  readonly stderr: Readable | null;
  on(event: 'error', listener: (error: Error) => void): unknown;
  once(event: 'exit', listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown;
}

type Call = (...values: readonly unknown[]) => number;

/** What the library that calls functions of C offers of itself. */
interface Native {
  load(path: null): { func(prototype: string): Call };
}

/** From the headers of both C libraries of Linux, for the processors that Skein comes for. */
const closedOnExec = 0o2_000_000;
const ownSession = 0x80;
const givenMask = 0x08;
const givenDefaults = 0x04;
const withoutWaiting = 1;
const anyChild = -1;
const becomeSubreaper = 36;
/** Larger than any of their structures. */
const structureBytes = 1_024;
const usualPath = '/bin:/usr/bin';

const errors = constants.errno;

export interface QuickStart {
  /** Throws what the system answers, with its `code`. */
  start(program: ProgramToStart): StartedProgram;
  /**
   * From now on this process is the parent of whatever its programs leave behind (prctl(2), subreaper), and waits for all its
   * children: so it must start none in another way.
   */
  adoptOrphans(): void;
  /** False when it is sure that nothing lives on of the programs that have ended. */
  mayHaveOrphans(): boolean;
}

/** Null where it does not work: on other systems, and where npm left out the library. */
export function quickStart(): QuickStart | null {
  if (process.platform !== 'linux') return null;
  try {
    const native = createRequire(import.meta.url)(`@koromix/koffi-linux-${process.arch}`) as Native;
    return new Spawner(native.load(null));
  } catch {
    return null;
  }
}

class Running extends EventEmitter implements StartedProgram {
  readonly pid: number;
  readonly stdin: Writable | null;
  readonly stdout: Readable;
  readonly stderr: Readable;

  constructor(pid: number, [stdin, stdout, stderr]: readonly [Writable | null, Readable, Readable]) {
    super();
    this.pid = pid;
    this.stdin = stdin;
    this.stdout = stdout;
    this.stderr = stderr;
  }
}

class Spawner implements QuickStart {
  readonly #spawn: Call;
  readonly #begin: Call;
  readonly #changeFolder: Call;
  readonly #open: Call;
  readonly #use: Call;
  readonly #end: Call;
  readonly #pipe: Call;
  readonly #close: Call;
  readonly #wait: Call;
  readonly #control: Call;
  /** The same for all: a session of their own, and no signal held up or ignored, as Node itself ignores some. */
  readonly #attributes = Buffer.alloc(structureBytes);
  readonly #running = new Map<number, Running>();
  #adopts = false;

  constructor(library: ReturnType<Native['load']>) {
    const of = (name: string, values: string): Call => library.func(`int ${name}(${values})`);
    this.#spawn = of(
      'posix_spawn',
      'void *pid, const char *path, void *actions, void *attributes, const char **argv, const char **env',
    );
    this.#begin = of('posix_spawn_file_actions_init', 'void *actions');
    this.#changeFolder = of('posix_spawn_file_actions_addchdir_np', 'void *actions, const char *path');
    this.#open = of('posix_spawn_file_actions_addopen', 'void *actions, int fd, const char *path, int flags, int mode');
    this.#use = of('posix_spawn_file_actions_adddup2', 'void *actions, int from, int to');
    this.#end = of('posix_spawn_file_actions_destroy', 'void *actions');
    this.#pipe = of('pipe2', 'void *ends, int flags');
    this.#close = of('close', 'int fd');
    this.#wait = of('waitpid', 'int pid, void *status, int options');
    this.#control = of('prctl', 'int option, long a, long b, long c, long d');
    const allSignals = Buffer.alloc(structureBytes);
    of('sigfillset', 'void *signals')(allSignals);
    of('posix_spawnattr_init', 'void *attributes')(this.#attributes);
    of('posix_spawnattr_setflags', 'void *attributes, short flags')(
      this.#attributes,
      ownSession | givenMask | givenDefaults,
    );
    of('posix_spawnattr_setsigdefault', 'void *attributes, void *signals')(this.#attributes, allSignals);
    of('posix_spawnattr_setsigmask', 'void *attributes, void *signals')(this.#attributes, Buffer.alloc(structureBytes));
    process.on('SIGCHLD', () => this.#lookForEnded());
  }

  adoptOrphans(): void {
    this.#adopts = this.#control(becomeSubreaper, 1, 0, 0, 0) === 0;
  }

  mayHaveOrphans(): boolean {
    try {
      const children = readFileSync(`/proc/self/task/${String(process.pid)}/children`, 'utf8').split(' ');
      return !this.#adopts || children.some((pid) => pid !== '' && !this.#running.has(Number(pid)));
    } catch {
      // Not every kernel is built to tell.
      return true;
    }
  }

  start({ argv, cwd, env, stdin }: ProgramToStart): StartedProgram {
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    // C takes it for the end.
    if ([cwd, ...argv, ...variables].some((text) => text.includes('\0'))) throw systemError(errors.EINVAL);
    const actions = Buffer.alloc(structureBytes);
    const theirs: number[] = [];
    const ours: number[] = [];
    const pipe = (at: 0 | 1 | 2): number => {
      const ends = new Int32Array(2);
      if (this.#pipe(ends, closedOnExec) !== 0) throw systemError(errors.EMFILE);
      const [from = -1, to = -1] = ends;
      const [own, other] = at === 0 ? [to, from] : [from, to];
      ours.push(own);
      theirs.push(other);
      this.#use(actions, other, at);
      return own;
    };
    this.#begin(actions);
    try {
      this.#changeFolder(actions, cwd);
      if (typeof stdin === 'number') this.#use(actions, stdin, 0);
      else if (stdin === 'ignore') this.#open(actions, 0, '/dev/null', 0, 0);
      const input = stdin === 'pipe' ? pipe(0) : null;
      const [output, errorOutput] = [pipe(1), pipe(2)];
      const pid = this.#startAny(actions, { argv, cwd, env }, [...variables, null]);
      ours.length = 0;
      const running = new Running(pid, [
        input === null ? null : new Socket({ fd: input, readable: false, writable: true }),
        new Socket({ fd: output, readable: true, writable: false }),
        new Socket({ fd: errorOutput, readable: true, writable: false }),
      ]);
      this.#running.set(pid, running);
      return running;
    } finally {
      for (const fd of [...theirs, ...ours]) this.#close(fd);
      this.#end(actions);
    }
  }

  /** Looks for the program as `execvp` does, but where its own environment says. */
  #startAny(
    actions: Buffer,
    { argv, cwd, env }: Omit<ProgramToStart, 'stdin'>,
    variables: readonly (string | null)[],
  ): number {
    const [program = '', ...rest] = argv;
    const folders = (env['PATH'] ?? usualPath).split(':');
    const places = program.includes('/')
      ? [program]
      : folders.map((folder) => `${folder === '' ? '.' : folder}/${program}`);
    let refused = errors.ENOENT;
    for (const place of places) {
      if (program === '' || statSync(resolve(cwd, place), { throwIfNoEntry: false }) === undefined) continue;
      const pid = new Int32Array(1);
      const start = (path: string, words: readonly string[]): number =>
        this.#spawn(pid, path, actions, this.#attributes, [...words, null], variables);
      let error = start(place, argv);
      // A script that does not say what it is for.
      if (error === errors.ENOEXEC) error = start('/bin/sh', ['/bin/sh', place, ...rest]);
      if (error === 0) return pid[0] ?? 0;
      if (error !== errors.EACCES && error !== errors.ENOENT && error !== errors.ENOTDIR) throw systemError(error);
      if (error === errors.EACCES) refused = error;
    }
    throw systemError(refused);
  }

  /** One signal may stand for several. */
  #lookForEnded(): void {
    const status = new Int32Array(1);
    for (const child of this.#adopts ? [anyChild] : [...this.#running.keys()])
      for (let pid; (pid = this.#wait(child, status, withoutWaiting)) > 0;) this.#ended(pid, status[0] ?? 0);
  }

  #ended(pid: number, status: number): void {
    const running = this.#running.get(pid);
    this.#running.delete(pid);
    const signal = status & 0x7f;
    if (signal === 0) running?.emit('exit', (status >> 8) & 0xff, null);
    else running?.emit('exit', null, signalName(signal));
  }
}

const signalName = (number: number): string =>
  Object.entries(constants.signals).find(([, other]) => other === number)?.[0] ?? `signal ${String(number)}`;

const systemError = (number: number): Error =>
  Object.assign(new Error(getSystemErrorMessage(-number)), { code: getSystemErrorName(-number) });
