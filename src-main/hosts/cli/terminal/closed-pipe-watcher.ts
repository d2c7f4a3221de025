import { spawn } from 'node:child_process';

/**
 * Calls `onClosed` when a pipe's reader goes away. A process that writes nothing does not notice this and Node cannot
 * poll for it, so GNU `tail` does the detection; without GNU `tail` the callback never fires. Returns a function that
 * stops watching.
 */
export function watchForClosedPipe(pipe: number, onClosed: () => void): () => void {
  // With `--pid`, `tail` exits and releases the pipe even if this process is killed.
  const tail = spawn('tail', ['-f', `--pid=${process.pid}`, '/dev/null'], { stdio: ['ignore', pipe, 'ignore'] });
  tail.on('error', () => undefined);
  tail.on('exit', (_code, signal) => {
    if (signal === 'SIGPIPE') onClosed();
  });
  tail.unref();
  return () => void tail.kill();
}
