import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { english } from '../../../shared/language/message.ts';
import { withDescendants } from '../../../src-main/adapters/process/process-tree.ts';
import { privacyHint } from '../../../src-main/os/privacy-hint.ts';

it.skipIf(process.platform === 'win32' || !existsSync('/bin/ps'))(
  'ps finds a descendant in a session of its own',
  async () => {
    const script = `process.stdout.write(String(child_process.spawn('sleep', ['60'], { detached: true }).pid))`;
    const host = spawn(process.execPath, ['-e', script]);
    const command = Number((await once(host.stdout, 'data'))[0]);
    onTestFinished(() => void process.kill(command));
    expect(withDescendants(host.pid!)).toEqual([host.pid, command]);
  },
);

it('only a refusal by the privacy protection of macOS points to its settings', () => {
  expect(english(privacyHint('EPERM', 'darwin'))).toContain('Privacy & Security');
  expect(english([privacyHint('EACCES', 'darwin'), privacyHint('EPERM', 'linux')])).toEqual([undefined, undefined]);
});
