import { readFileSync } from 'node:fs';

/** Returns a file of /proc or /sys; empty if the kernel lacks it, or its process has exited or belongs to another user. */
export function readKernelFile(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
