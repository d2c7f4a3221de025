import { spawn } from 'node:child_process';
import type { FileManager } from '../../ports/file-manager.ts';

/** Null on a machine without a desktop. */
export function desktopFileManager({ platform, env }: Pick<NodeJS.Process, 'platform' | 'env'>): FileManager | null {
  if (platform === 'linux' && !env['DISPLAY'] && !env['WAYLAND_DISPLAY']) return null;
  const program = platform === 'win32' ? 'explorer' : platform === 'darwin' ? 'open' : 'xdg-open';
  return {
    show: (folder) =>
      new Promise((resolve) => {
        spawn(program, [folder], { stdio: 'ignore', detached: true, env })
          .once('spawn', () => resolve(true))
          .once('error', () => resolve(false))
          .unref();
      }),
  };
}
