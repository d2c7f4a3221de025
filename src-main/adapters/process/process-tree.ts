/**
 * Finding and ending every process that grew from one started program. On Linux a tree is: whoever carries the
 * tree's mark in its environment, is in its process group, or in its session; so one that starts a group or session of
 * its own is found by its mark, and one that wipes its environment by its group or session. On Windows it is a job object.
 */
import { readdirSync, readFileSync } from 'node:fs';
import type { Tree } from '../../ports/process-runner.ts';
import { killTree } from '../../windows/job-object.ts';
import { creationTime } from '../../windows/processes.ts';

/** Environment variable that names the trees a process belongs to, the outermost first, with commas. A name is `<owner>.<run>.<number>`. */
export const treeVariable = 'SKEIN_TREE';

export interface LiveProcess {
  readonly pid: number;
  readonly parent: number;
  /** As `birthOf` gives it. */
  readonly birth: string;
  readonly group: number;
  readonly session: number;
  readonly marks: readonly string[];
}

function readQuietly(path: string): string | null {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    // The process ended meanwhile, or belongs to somebody else: either way it is none of ours to end.
    return null;
  }
}

function marksOf(environment: string | null): readonly string[] {
  if (environment === null) return [];
  const prefix = `${treeVariable}=`;
  const found = environment.startsWith(prefix) ? 0 : environment.indexOf(`\0${prefix}`) + 1;
  if (found === 0 && !environment.startsWith(prefix)) return [];
  const from = found + prefix.length;
  const end = environment.indexOf('\0', from);
  return environment
    .slice(from, end === -1 ? undefined : end)
    .split(',')
    .filter((mark) => mark !== '');
}

/** `starttime` in proc_pid_stat(5), counted from the state. */
const birthField = 19;

export function lookAt(pid: number): LiveProcess | null {
  const stat = readQuietly(`/proc/${String(pid)}/stat`);
  if (stat === null) return null;
  // The program's name, in brackets, may hold anything: fields are counted from its last bracket.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state, parent, group, session] = fields;
  if (state === 'Z' || state === 'X') return null;
  const marks = marksOf(readQuietly(`/proc/${String(pid)}/environ`));
  return {
    pid,
    parent: Number(parent),
    birth: fields[birthField] ?? '',
    group: Number(group),
    session: Number(session),
    marks,
  };
}

/** When the process with this number began, in ticks of the system; empty when there is none. Always empty on macOS. */
export function birthOf(pid: number): string {
  if (process.platform === 'win32') return String(creationTime(pid) ?? '');
  const stat = readQuietly(`/proc/${String(pid)}/stat`);
  return stat?.slice(stat.lastIndexOf(')') + 2).split(' ')[birthField] ?? '';
}

function listedPids(): readonly number[] {
  if (process.platform !== 'linux') return [];
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => Number.isInteger(pid) && pid !== process.pid);
}

/** Processes alive now, zombies apart. Linux only; empty elsewhere. */
export function liveProcesses(): readonly LiveProcess[] {
  return listedPids().flatMap((pid) => lookAt(pid) ?? []);
}

/** Between two looks this far apart a process id may have gone to somebody else. */
const strangersKeptMs = 500;
/** In the middle of its exec a process shows no environment: only one that looked strange this often is left alone. */
const strangeLooks = 2;

/**
 * Looks at the process table often and cheaply, by not reading again about strangers: a process without a mark, in nobody's
 * group and session, can never become part of a tree. Reading about one process takes 60 microseconds.
 */
export class ProcessTable {
  /** How many looks in succession saw this process as a stranger. */
  #strangers: ReadonlyMap<number, number> = new Map();
  #lookedMs = Number.NEGATIVE_INFINITY;

  /** Processes that may belong to one of `trees`, which must be all trees that are alive. */
  look(trees: Iterable<Tree>): readonly LiveProcess[] {
    const now = performance.now();
    const before = now - this.#lookedMs < strangersKeptMs ? this.#strangers : new Map<number, number>();
    const leaders = new Set([...trees].map((tree) => tree.pid));
    const strangers = new Map<number, number>();
    const found: LiveProcess[] = [];
    for (const pid of listedPids()) {
      const looks = before.get(pid) ?? 0;
      const one = looks < strangeLooks ? lookAt(pid) : null;
      if (one !== null && (one.marks.length > 0 || leaders.has(one.group) || leaders.has(one.session))) found.push(one);
      else if (one !== null || looks >= strangeLooks) strangers.set(pid, Math.min(looks + 1, strangeLooks));
    }
    this.#strangers = strangers;
    this.#lookedMs = now;
    return found;
  }
}

/** Members of `tree` among `processes`. */
export const membersOf = (tree: Tree, processes: readonly LiveProcess[]): readonly LiveProcess[] =>
  processes.filter((one) => one.marks.includes(tree.mark) || one.group === tree.pid || one.session === tree.pid);

/** Sends a signal; false when nobody is there (or nobody of ours). */
export function signal(target: number, name: NodeJS.Signals): boolean {
  try {
    process.kill(target, name);
    return true;
  } catch {
    // Gone already: what the caller wanted, or another user's, whom nobody here can signal.
    return false;
  }
}

/** Sends `name` to the whole tree. Windows has no signals: there the tree is killed. */
export function signalTree(tree: Tree, name: NodeJS.Signals, processes: readonly LiveProcess[]): void {
  if (process.platform === 'win32') return killTree(tree);
  signal(-tree.pid, name);
  // Twice to the same process would mean something else to some programs: at once, and without tidying up.
  for (const { pid, group } of membersOf(tree, processes)) if (group !== tree.pid) signal(pid, name);
  // Whoever is held hears that it is to end only when it goes on.
  if (name === 'SIGTERM') signalTree(tree, 'SIGCONT', processes);
}

/** Scans at most this often for stragglers that fork faster than they can be ended. */
const sweepsMax = 50;

/** Ends, at once, every process whose mark begins with `prefix`. Linux only: elsewhere nobody knows whether any is left. */
export function endMarked(prefix: string): { readonly ended: number; readonly isSure: boolean } {
  const ended = new Set<number>();
  for (let sweep = 0; sweep < sweepsMax; sweep++) {
    const found = liveProcesses().filter((one) => one.marks.some((mark) => mark.startsWith(prefix)));
    if (found.length === 0) return { ended: ended.size, isSure: process.platform === 'linux' };
    for (const one of found) {
      signal(one.pid, 'SIGKILL');
      ended.add(one.pid);
    }
  }
  return { ended: ended.size, isSure: false };
}

/** Kills trees before it returns: for the last moment of a process. */
export function endTreesNow(trees: readonly Tree[]): void {
  const processes = liveProcesses();
  for (const tree of trees) signalTree(tree, 'SIGKILL', processes);
}
