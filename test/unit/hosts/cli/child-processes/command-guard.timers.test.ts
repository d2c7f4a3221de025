import childProcess, { type ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { guardCommand } from '../../../../../src-main/hosts/cli/child-processes/command-guard.ts';

it.skipIf(process.platform === 'win32')('a guard that cannot start is reported once', () => {
  const shell = Object.assign(new EventEmitter(), { unref: () => undefined });
  const spawn = vi.spyOn(childProcess, 'spawn').mockReturnValue(shell as unknown as ChildProcess);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spawn.mockRestore();
    syncBuiltinESMExports();
  });
  using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  guardCommand('mark', 0).ended();
  shell.emit('error', new Error('spawn /bin/sh EMFILE'));
  expect(spawn).toHaveBeenCalledTimes(2);
  expect(write.mock.calls).toEqual([[expect.stringMatching(/will keep running .*EMFILE/)]]);
});
