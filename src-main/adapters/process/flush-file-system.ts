import { execFile } from 'node:child_process';
import { release } from 'node:os';
import type { FlushFileSystem } from '../../ports/file-system-flush.ts';

const timeoutMs = 2_000;

/** Since Linux 5.8, `syncfs` reports write errors (`man 2 syncfs`). */
const [major = 0, minor = 0] = release().split('.').map(Number);
const reportsWriteErrors = process.platform === 'linux' && (major > 5 || (major === 5 && minor >= 8));

/**
 * Flushes a file system with coreutils' `sync -f`, since Node has no `syncfs`. Null where write errors would go
 * unreported.
 */
export const flushFileSystem: FlushFileSystem | null = reportsWriteErrors ? flushBySync : null;

function flushBySync(folder: string): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), timeoutMs);
    const sync = execFile('sync', ['-f', folder], (error) => {
      clearTimeout(timer);
      resolve(error === null);
    });
    sync.unref();
  });
}
