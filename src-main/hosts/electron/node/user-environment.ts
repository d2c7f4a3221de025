import { gpuVariablesOf } from '../../../../shared/domain/gpu-variables.ts';
import { loginShellVariables } from '../../../adapters/process/login-shell.ts';

/** A start-up file that hangs must not keep the node from starting. */
const shellTimeoutMs = 10_000;

/**
 * The environment for the node and its tasks. An app started from the Dock or a menu lacks what the user's shell adds to PATH
 * (Homebrew, pyenv) and the variables that hide graphics cards. An AppImage adds its own mount to several search paths.
 */
export async function userEnvironment(env: NodeJS.ProcessEnv, timeoutMs = shellTimeoutMs): Promise<NodeJS.ProcessEnv> {
  if (process.platform === 'win32') return env;
  const own = withoutAppImage(env);
  const shell = await loginShellVariables(own, timeoutMs);
  const folders = [shell['PATH'] ?? '', own['PATH'] ?? ''].flatMap((path) => path.split(':'));
  return { ...gpuVariablesOf(shell), ...own, PATH: [...new Set(folders)].filter((folder) => folder !== '').join(':') };
}

function withoutAppImage(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { APPDIR: mount, APPIMAGE: image, ...rest } = env;
  if (mount === undefined || image === undefined) return env;
  const entries = Object.entries(rest).flatMap(([name, value = '']) => {
    if (!value.includes(mount)) return [[name, value] as const];
    const others = value.split(':').filter((part) => part !== '' && !part.startsWith(mount));
    return others.length === 0 ? [] : [[name, others.join(':')] as const];
  });
  return Object.fromEntries(entries);
}
