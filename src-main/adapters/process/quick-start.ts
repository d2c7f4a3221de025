/**
 * Starts programs by the system's `posix_spawn`, which shares this process's memory with the new one until its program is there.
 * Node forks, which copies what describes that memory first: three times the work of both. On macOS Node does it this way itself.
 * The call lasts until the program is there, so other threads make it, several side by side.
 */
import { Socket } from 'node:net';
import { constants } from 'node:os';
import { getSystemErrorMessage, getSystemErrorName } from 'node:util';
import * as c from './c-library.ts';
import { ProgramPlaces } from './program-places.ts';
import type { OwnExit, ProgramToStart, StartedProgram } from './started-program.ts';

const anyChild = -1;
/** As many as Node has threads for. */
const startsAtOnce = 4;

const errors = constants.errno;

/** Null where it does not work. */
export function quickStart(): QuickStart | null {
  const library = c.cLibrary();
  return library === null ? null : new QuickStart(library);
}

export class QuickStart {
  readonly #c: c.CLibrary;
  /** The same for all: a session of their own, and no signal held up or ignored, as Node itself ignores some. */
  readonly #attributes = Buffer.alloc(c.structureBytes);
  /** For the numbers that a call writes. */
  readonly #answer = Buffer.alloc(8);
  /** What the calls need, one for each that may be under way. */
  readonly #free = Array.from({ length: startsAtOnce }, newMemory);
  readonly #waiting: ((memory: Memory) => void)[] = [];
  readonly #running = new Map<number, (exit: OwnExit) => void>();
  /** For each call under way, the processes that have ended meanwhile: its own may be among them. */
  readonly #endedMeanwhile = new Set<Map<number, OwnExit>>();
  readonly #places = new ProgramPlaces();
  #adopts = false;

  constructor(library: c.CLibrary) {
    this.#c = library;
    const allSignals = Buffer.alloc(c.structureBytes);
    library.sigfillset(allSignals);
    library.posix_spawnattr_init(this.#attributes);
    library.posix_spawnattr_setflags(
      this.#attributes,
      c.POSIX_SPAWN_SETSID | c.POSIX_SPAWN_SETSIGMASK | c.POSIX_SPAWN_SETSIGDEF,
    );
    library.posix_spawnattr_setsigdefault(this.#attributes, allSignals);
    library.posix_spawnattr_setsigmask(this.#attributes, Buffer.alloc(c.structureBytes));
    process.on('SIGCHLD', () => {
      for (const child of this.#adopts ? [anyChild] : [...this.#running.keys()]) this.#takeEnded(child);
    });
  }

  /**
   * From now on this process is the parent of whatever its programs leave behind (prctl(2), subreaper), and waits for all its
   * children: so it must start none in another way.
   */
  adoptOrphans(): void {
    this.#adopts = this.#c.prctl(c.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) === 0;
  }

  /** False when it is sure that nothing lives on of the programs that have ended. */
  mayHaveOrphans(): boolean {
    // Linux gives them to the first thread, which has no other children.
    return !this.#adopts || this.#takeEnded(anyChild, c.WNOTHREAD);
  }

  /** Of the program and of all that it has started so far. */
  setPriority(pid: number, priority: number): void {
    this.#c.setpriority(c.PRIO_PGRP, pid, priority);
  }

  /** Rejects with what the system answers, with its `code`. */
  async start(program: ProgramToStart): Promise<StartedProgram> {
    const memory = this.#free.pop() ?? (await new Promise<Memory>((resolve) => this.#waiting.push(resolve)));
    const ended = new Map<number, OwnExit>();
    const theirs: number[] = [];
    const ours: number[] = [];
    const pipe = (at: 0 | 1 | 2): number => {
      if (this.#c.pipe2(this.#answer, c.O_CLOEXEC) !== 0) throw systemError(errors.EMFILE);
      const [from, to] = [this.#answer.readInt32LE(0), this.#answer.readInt32LE(4)];
      const [own, other] = at === 0 ? [to, from] : [from, to];
      ours.push(own);
      theirs.push(other);
      this.#c.posix_spawn_file_actions_adddup2(memory.actions, other, at);
      return own;
    };
    this.#endedMeanwhile.add(ended);
    this.#c.posix_spawn_file_actions_init(memory.actions);
    try {
      const { cwd, stdin } = program;
      this.#c.posix_spawn_file_actions_addchdir_np(memory.actions, cwd);
      if (typeof stdin === 'number') this.#c.posix_spawn_file_actions_adddup2(memory.actions, stdin, 0);
      else if (stdin === 'ignore') this.#c.posix_spawn_file_actions_addopen(memory.actions, 0, '/dev/null', 0, 0);
      const input = stdin === 'pipe' ? pipe(0) : null;
      const [output, errorOutput] = [pipe(1), pipe(2)];
      const pid = await this.#startAny(memory, program);
      ours.length = 0;
      const early = ended.get(pid);
      const exit =
        early === undefined ? new Promise<OwnExit>((end) => this.#running.set(pid, end)) : Promise.resolve(early);
      const own = this.#running.get(pid);
      if (early === undefined) this.#takeEnded(pid);
      return {
        pid,
        exit,
        isOver: () => early !== undefined || this.#running.get(pid) !== own,
        stdin: input === null ? null : new Socket({ fd: input, readable: false, writable: true }),
        outputs: (isGone) => this.#outputs(output, errorOutput, isGone),
      };
    } finally {
      for (const fd of [...theirs, ...ours]) this.#c.close(fd);
      this.#c.posix_spawn_file_actions_destroy(memory.actions);
      this.#endedMeanwhile.delete(ended);
      const next = this.#waiting.shift();
      if (next === undefined) this.#free.push(memory);
      else next(memory);
    }
  }

  /** From the first of its places at which it may be executed. */
  async #startAny(memory: Memory, program: ProgramToStart): Promise<number> {
    const { argv, cwd, env } = program;
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    // C takes it for the end.
    if ([cwd, ...argv, ...variables].some((text) => text.includes('\0'))) throw systemError(errors.EINVAL);
    const start = (path: string, words: readonly string[]): Promise<number> =>
      new Promise((resolve, reject) => {
        const values = [memory.pid, path, memory.actions, this.#attributes, [...words, null], [...variables, null]];
        this.#c.posix_spawn.async(...values, (error: Error | null, answer: number) =>
          error === null ? resolve(answer) : reject(error),
        );
      });
    let refused = errors.ENOENT;
    for (const place of this.#places.of(program)) {
      let error = await start(place, argv);
      // A script that does not say what it is for.
      if (error === errors.ENOEXEC) error = await start('/bin/sh', ['/bin/sh', place, ...argv.slice(1)]);
      if (error === 0) return memory.pid.readInt32LE();
      if (error !== errors.EACCES && error !== errors.ENOENT && error !== errors.ENOTDIR) throw systemError(error);
      if (error === errors.EACCES) refused = error;
    }
    throw systemError(refused);
  }

  #outputs(output: number, errorOutput: number, isGone: boolean): ReturnType<StartedProgram['outputs']> {
    if (isGone && this.#isEmpty(output) && this.#isEmpty(errorOutput)) {
      this.#c.close(output);
      this.#c.close(errorOutput);
      return null;
    }
    const reading = (fd: number): Socket => new Socket({ fd, readable: true, writable: false });
    return [reading(output), reading(errorOutput)];
  }

  #isEmpty(pipe: number): boolean {
    return this.#c.ioctl(pipe, c.FIONREAD, this.#answer) === 0 && this.#answer.readInt32LE() === 0;
  }

  /** One signal may stand for several. Answers whether any such child is left. */
  #takeEnded(child: number, options = 0): boolean {
    for (;;) {
      const pid = this.#c.waitpid(child, this.#answer, c.WNOHANG | options);
      if (pid <= 0) return pid === 0;
      const exit = exitOf(this.#answer.readInt32LE());
      const end = this.#running.get(pid);
      this.#running.delete(pid);
      if (end !== undefined) end(exit);
      else for (const ended of this.#endedMeanwhile) ended.set(pid, exit);
    }
  }
}

interface Memory {
  readonly actions: Buffer;
  readonly pid: Buffer;
}

const newMemory = (): Memory => ({ actions: Buffer.alloc(c.structureBytes), pid: Buffer.alloc(4) });

function exitOf(status: number): OwnExit {
  const number = status & 0x7f;
  if (number === 0) return { type: 'exited', exitCode: (status >> 8) & 0xff };
  const [signal = `signal ${String(number)}`] =
    Object.entries(constants.signals).find(([, other]) => other === number) ?? [];
  return { type: 'signalled', signal };
}

const systemError = (number: number): Error =>
  Object.assign(new Error(getSystemErrorMessage(-number)), { code: getSystemErrorName(-number) });
