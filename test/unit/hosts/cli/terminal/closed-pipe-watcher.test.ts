import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { watchForClosedPipe } from '../../../../../src-main/hosts/cli/terminal/closed-pipe-watcher.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'skein-reader-'));
});
afterEach(() => rmSync(root, { recursive: true }));

it.skipIf(process.platform !== 'linux')(
  'detects that the reader of a pipe has closed it, even without a write',
  async () => {
    const path = join(root, 'pipe');
    execFileSync('mkfifo', [path]);
    const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const writer = openSync(path, constants.O_WRONLY);
    const { promise, resolve } = Promise.withResolvers<string>();
    const quiet = watchForClosedPipe(writer, () => resolve('too early'));
    quiet();
    const end = watchForClosedPipe(writer, () => resolve('gone'));
    closeSync(reader);
    try {
      expect(await promise).toBe('gone');
    } finally {
      end();
      closeSync(writer);
    }
  },
);
