import { fail } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ProcessRunner } from '../../../../ports/process-runner.ts';
import type { ExecutableResolver } from '../../../../ports/executable-lookup.ts';

/**
 * Wraps a runner so that bare names resolve only to executables installed on this machine. An owner who allows `ffmpeg`
 * means the installed one, not a file of that name sent with a job. Windows would search the task's folder first, and
 * so would a `PATH` that contains a dot.
 */
export const installedOnlyRunner = (
  runner: Pick<ProcessRunner, 'start'>,
  pathOf: ExecutableResolver,
): Pick<ProcessRunner, 'start'> => ({
  start: async (request) => {
    const [program = '', ...args] = request.argv;
    const { file, folders } = await pathOf(program, request.env['PATH'] ?? '');
    // Batch files such as npm.cmd would also search the task's folder for the executables that they call.
    const onWindows = process.platform === 'win32' ? { NoDefaultCurrentDirectoryInExePath: '1' } : {};
    const env = { ...request.env, ...onWindows, PATH: folders };
    const isBuiltIn = process.platform === 'win32' && program === 'cat' && file === null;
    if (isBuiltIn || /[\\/]/.test(program)) return runner.start({ ...request, env });
    if (file === null) return fail('not-found', msg('run.programMissing', { program }));
    return runner.start({ ...request, argv: [file, ...args], env });
  },
});
