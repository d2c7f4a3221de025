/** Detects that another process is still writing a file that Skein is about to read. */
import { fstatSync, lstatSync, readlinkSync, statSync } from 'node:fs';
import { readdir, realpath } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { readableName } from '../../shared/domain/file-name-encoding.ts';
import { hasSameSizeAndTime, stampOfStats, type SizeAndTime } from '../../shared/domain/file-stamp.ts';
import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';

/** A file counts as complete once it has been unchanged for this long, so only recently written files cause a delay. */
const quietMs = 250;
/** How many periods of `quietMs` a writer gets to finish. */
const roundsMax = 6;
/** Older files are not searched for among the open files of other processes. */
const recentMs = 60_000;

export const detectsOpenFiles = process.platform === 'linux';

/** The real path of a file, and its state a moment ago. */
interface SeenFile extends SizeAndTime {
  readonly absolute: string;
}

export const stillBeingWrittenWarning = (name: string): Text =>
  msg('files.stillBeingWritten', { path: readableName(name) });

/** Also true for a time slightly ahead, as the clock of a file server may be. */
const isWithin = ({ modifiedMs }: SizeAndTime, ms: number): boolean => Math.abs(Date.now() - modifiedMs) < ms;

export const isRecentlyModified = (file: SizeAndTime): boolean => isWithin(file, recentMs);

/**
 * Waits briefly for files that were just written to stop changing. Returns the paths of those that go on changing, or that a
 * process still has open for writing. `statesOf` returns null for a file that is gone.
 */
export async function waitForWriters(
  files: readonly SeenFile[],
  statesOf: (paths: readonly string[]) => Promise<readonly (SizeAndTime | null)[]>,
): Promise<ReadonlySet<string>> {
  let changing = files.filter((file) => isWithin(file, quietMs));
  for (let round = 0; round < roundsMax && changing.length > 0; round++) {
    const newest = changing.reduce((most, { modifiedMs }) => Math.max(most, modifiedMs), 0);
    await sleep(round === 0 ? Math.max(0, Math.min(quietMs, newest + quietMs - Date.now())) : quietMs);
    const states = await statesOf(changing.map(({ absolute }) => absolute));
    changing = changing.flatMap((file, at) => {
      const now = states[at] ?? null;
      return now === null || hasSameSizeAndTime(file, now) ? [] : [{ ...file, ...now }];
    });
  }
  // An empty file that is open is usually where the shell redirects Skein's own output.
  const open = await openForWriting(files.filter((file) => file.bytes > 0 && isRecentlyModified(file)));
  return new Set([...changing.map(({ absolute }) => absolute), ...open]);
}

/** Runs `read` once the file (a path or a descriptor) has settled. Calls `unfinished` if it has not, or changed during `read`. */
export async function readWhenSettled<Value>(
  source: string | number,
  read: () => Promise<Value>,
  unfinished: () => void,
): Promise<Value> {
  const path = typeof source === 'number' ? `/proc/self/fd/${source}` : source;
  const absolute = await realpath(path).catch(() => path);
  const first = statFile(source);
  if (first === null) return read();
  const written = await waitForWriters([{ ...first, absolute }], () => Promise.resolve([statFile(source)]));
  if (written.size > 0) unfinished();
  const before = statFile(source);
  const value = await read();
  const after = statFile(source);
  if (written.size === 0 && after !== null && (before === null || !hasSameSizeAndTime(before, after))) unfinished();
  return value;
}

/** Returns null for anything but a regular file: a pipe signals its own end, and a missing file is reported by the read. */
function statFile(source: string | number): SizeAndTime | null {
  try {
    const stats = typeof source === 'number' ? fstatSync(source) : statSync(source);
    return stats.isFile() ? stampOfStats(stats) : null;
  } catch {
    return null;
  }
}

/**
 * Finds writers that pause, such as a slow download. Only Linux exposes open files cheaply, and only for the user's own
 * processes.
 */
export async function openForWriting(
  files: readonly SeenFile[],
  access: 'write-only' | 'any' = 'write-only',
): Promise<readonly string[]> {
  if (files.length === 0 || !detectsOpenFiles) return [];
  const wanted = new Map(files.map(({ absolute }) => [readableName(absolute), absolute]));
  const writtenThrough = (descriptor: string): string[] => {
    try {
      const path = wanted.get(readlinkSync(descriptor));
      // The permissions of the link show the mode in which the file was opened. Editors and databases that merely keep a file open
      // can also read it, so only write-only counts.
      return path !== undefined && (lstatSync(descriptor).mode & (access === 'any' ? 0o200 : 0o600)) === 0o200
        ? [path]
        : [];
    } catch {
      // The descriptor has been closed.
      return [];
    }
  };
  // The links are read synchronously: that touches no disk, and waking a thread for each would take several times as long.
  const writtenBy = async (pid: string): Promise<string[]> => {
    const descriptors = await readdir(`/proc/${pid}/fd`).catch(() => []);
    return descriptors.flatMap((fd) => writtenThrough(`/proc/${pid}/fd/${fd}`));
  };
  const processes = (await readdir('/proc').catch(() => [])).filter((name) => /^\d+$/.test(name));
  return (await Promise.all(processes.map(writtenBy))).flat();
}
