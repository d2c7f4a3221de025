import { execFile, type ExecFileException } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fail, ok, type Failure } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import { lowerToolPriority } from './low-priority.ts';
import { skipShims, withoutInstallerDialog } from './mac-tool-shims.ts';

/** Enough for ffprobe's list of the packets of a video that lasts several days. */
const maxBuffer = 256 * 1_024 * 1_024;

/** `precondition-failed` means that the tool would fail on the same input again. */
function failureCodeOf({ code, signal }: ExecFileException, stderr: string): Failure['code'] {
  if (/No space left|not enough space|quota exceeded/i.test(stderr)) return 'disk-full';
  if (/Permission denied|Read-only file system/i.test(stderr)) return 'disk-failed';
  // The tool could not start, or was stopped. FFmpeg exits with 255 after a signal.
  const isStopped = signal
    ? /KILL|TERM|INT|HUP/.test(signal)
    : typeof code !== 'number' || [126, 127, 255].includes(code);
  return isStopped ? 'internal' : 'precondition-failed';
}

export const runTool: RunTool = (
  command,
  { cwd, env, input, signal, onLog, onLine, isBackground, reportsFailure = false },
) =>
  new Promise((resolve) => {
    const [program = '', ...args] = typeof command === 'string' ? [command] : command;
    const options = {
      cwd,
      env: withoutInstallerDialog({ ...process.env, ...env }),
      signal,
      maxBuffer,
      shell: typeof command === 'string',
      windowsHide: true,
    };
    const missing = () => resolve(fail('not-found', msg('run.programMissing', { program })));
    const executable = options.shell ? program : skipShims(program, options.env['PATH']);
    if (executable === null) return missing();
    const child = execFile(executable, args, options, (error, stdout, stderr) => {
      onLog?.(stderr);
      if (error === null || (reportsFailure && stdout !== '')) return resolve(ok(stdout));
      if (error.code === 'ENOENT') return missing();
      const reason = stderr.trim().split('\n').at(-1) || String(error.code ?? error.signal);
      resolve(fail(failureCodeOf(error, stderr), msg('run.toolFailed', { program, reason: reason.slice(0, 300) })));
    });
    if (isBackground === true) lowerToolPriority(child);
    if (onLine && child.stdout) createInterface(child.stdout).on('line', onLine);
    // The program need not read its input.
    child.stdin?.on('error', () => undefined).end(input);
  });
