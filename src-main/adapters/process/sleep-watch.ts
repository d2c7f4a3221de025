import { spawn, type ChildProcess } from 'node:child_process';
import { subscribeToLogind } from './logind-signals.ts';

export interface SleepWatchOptions {
  /** Called before the machine sleeps. Sleep is delayed until it resolves, but for at most a few seconds. */
  readonly beforeSleep: () => Promise<void>;
  readonly awake: () => void;
  /** Called if a required command is missing or `beforeSleep` rejects. */
  readonly failed: (reason: unknown) => void;
  /** Overrides PATH, for tests. */
  readonly path?: string;
}

/** Holds a delay lock until our end of its stdin closes. */
const inhibitCommand = 'systemd-inhibit';
const lockArguments = ['--what=sleep', '--mode=delay', '--who=Skein', '--why=Another machine takes over', 'cat'];

/**
 * Watches systemd-logind for sleep and wake-up, and delays sleep until `beforeSleep` is done. Returns a function that
 * stops watching.
 */
export function watchSleep(options: SleepWatchOptions): () => void {
  const { beforeSleep, awake, failed, path = process.env['PATH'] } = options;
  const takeLock = (): ChildProcess => {
    const env = { ...process.env, PATH: path };
    const child = spawn(inhibitCommand, lockArguments, { stdio: ['pipe', 'ignore', 'ignore'], env });
    child.on('error', failed);
    child.stdin.on('error', () => undefined);
    child.unref();
    return child;
  };
  const onLine = async (line: string): Promise<void> => {
    const [, isAboutToSleep] = /\.PrepareForSleep \((true|false),\)/.exec(line) ?? [];
    if (isAboutToSleep === 'true') {
      const held = lock;
      await beforeSleep().catch(failed);
      held.stdin?.end();
    } else if (isAboutToSleep === 'false') {
      awake();
      lock = takeLock();
    }
  };
  const unsubscribe = subscribeToLogind({
    path,
    failed,
    object: '/org/freedesktop/login1',
    onSignal: (line) => void onLine(line),
  });
  let lock = takeLock();
  return () => {
    unsubscribe();
    lock.stdin?.end();
  };
}
