import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';

/** The monitor exits when our end of its stdin closes: on unsubscribing, or when this process exits for any reason. */
const script =
  'command -v gdbus >/dev/null || exit 127; gdbus monitor --system --dest org.freedesktop.login1 "$@" & cat >/dev/null; kill $!';

export interface LogindListener {
  /** Called with one line per signal, as printed by `gdbus monitor`. */
  readonly onSignal: (line: string) => void;
  readonly failed: (reason: unknown) => void;
  /** Restricts the signals to this logind object path. Default: all objects. */
  readonly object?: string;
  /** Overrides PATH, for tests. */
  readonly path?: string | undefined;
}

/** Whether this machine was booted with systemd, using the same test as sd_booted(3). */
export const hasLogind = (): boolean => existsSync('/run/systemd/system');

/**
 * Subscribes to systemd-logind's signals through GLib's `gdbus`, since Node has no D-Bus support. Returns a function
 * that unsubscribes.
 */
export function subscribeToLogind({
  onSignal,
  failed,
  object,
  path = process.env['PATH'],
}: LogindListener): () => void {
  const wanted = object === undefined ? [] : ['--object-path', object];
  const monitor = spawn('sh', ['-c', script, 'sh', ...wanted], {
    stdio: ['pipe', 'pipe', 'ignore'],
    env: { ...process.env, PATH: path },
  });
  monitor.on('error', failed);
  monitor.stdin.on('error', () => undefined);
  monitor.on('exit', (code) => {
    if (code === 127) failed('gdbus is missing');
  });
  monitor.unref();
  createInterface(monitor.stdout).on('line', onSignal);
  return () => monitor.stdin.end();
}
