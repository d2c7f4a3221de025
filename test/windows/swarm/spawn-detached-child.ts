/**
 * `node spawn-detached-child.ts FILE exit|stay`: starts a detached child through a process that exits at once, and
 * writes the pids to FILE.
 */
import { spawn, spawnSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';

const [script = '', file = '', role, parent] = process.argv.slice(1);
if (role === 'middle') {
  const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 600_000)'], { detached: true, stdio: 'ignore' });
  child.unref();
  writeFileSync(`${file}.new`, JSON.stringify({ detached: child.pid, ...JSON.parse(parent ?? '{}') }));
  renameSync(`${file}.new`, file);
} else {
  spawnSync(process.execPath, [
    script,
    file,
    'middle',
    JSON.stringify({ program: process.pid, starter: process.ppid }),
  ]);
  if (role === 'stay') setTimeout(() => undefined, 600_000);
}
