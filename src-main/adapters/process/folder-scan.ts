/** Finds what a sandbox must mask in a folder that it shows, and the links from there into `/var/lib`. */
import { execFile, type ChildProcess } from 'node:child_process';
import { failureError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { lowerToolPriority } from './low-priority.ts';

export interface FolderScan {
  /** Sockets, pipes and what other users may not read, as far as this user can open them. None lies inside another. */
  readonly privatePaths: readonly string[];
  readonly dataLinks: readonly string[];
  readonly endedAtMs: number;
  readonly durationMs: number;
}

const timeoutMs = 10 * 60_000;
const outputBytesMax = 64 * 1_024 * 1_024;
/** What has vanished, or is closed to this user, is out of a task's reach too. */
const harmlessError = /: (No such file or directory|Permission denied)$/;

const isDataLink = ['-lname', '*var/lib/*'];
/** A read-only mount does not keep a process from connecting to a socket, or from writing to a pipe. */
const isPrivate = '( -type s -o -type p -o ! -perm -o=r -o -type d ( ! -perm -o=x -o ! -readable ) )'.split(' ');
const isOpenToUs = '( -readable -o -writable -o -executable )'.split(' ');
const expression = [
  ...[...isDataLink, '-printf', 'l%p\\0'],
  ...['-o', '!', '-type', 'l', ...isPrivate, '-prune', ...isOpenToUs, '-printf', 'p%p\\0'],
];

const running = new Set<ChildProcess>();
process.once('exit', () => running.forEach((child) => child.kill()));

/** Uses `find`, which is several times faster than Node's `lstat` and does not hold up the node. Throws a FailureError. */
export function scanFolder(folder: string): Promise<FolderScan> {
  const startedAt = performance.now();
  const env = { PATH: `/usr/bin:/bin:${process.env['PATH'] ?? ''}`, LC_ALL: 'C' };
  const options = { env, cwd: '/', timeout: timeoutMs, maxBuffer: outputBytesMax };
  return new Promise((resolve, reject) => {
    const child = execFile('find', ['-H', folder, ...expression], options, (error, stdout, stderr) => {
      running.delete(child);
      const problem = stderr.split('\n').find((line) => line !== '' && !harmlessError.test(line));
      if (error !== null && (error.code !== 1 || problem !== undefined)) {
        const detail = problem ?? String(error.code ?? error.signal);
        return reject(failureError('precondition-failed', msg('machine.scanFailed', { folder, detail })));
      }
      const lines = stdout.split('\0');
      const marked = (mark: string) => lines.filter((line) => line.startsWith(mark)).map((line) => line.slice(1));
      resolve({
        privatePaths: marked('p').map(nameable),
        dataLinks: marked('l'),
        endedAtMs: Date.now(),
        durationMs: performance.now() - startedAt,
      });
    });
    running.add(child);
    // A scan is often repeated in the background just when a job begins, whose submitter waits for this machine's answers.
    lowerToolPriority(child);
  });
}

/** A name that is not valid UTF-8 cannot be passed to bubblewrap, so its folder is masked. */
const nameable = (path: string): string => path.replace(/\/[^/]*\uFFFD.*/s, '');
