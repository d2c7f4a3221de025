import { existsSync, renameSync, rmSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SystemUnderTest } from './system-under-test.ts';
import { killLiveServers } from './rivals/server-process.ts';

/**
 * Makes sure that an interrupted benchmark leaves no servers or files behind. While a swarm exists, the swarm handles
 * signals and exits the process; this cleanup runs in the exit handler.
 */
export function installCleanup(folder: string, contestants: readonly SystemUnderTest[]) {
  const interrupted = (): never => process.exit(130);
  const onExit = (): void => {
    killLiveServers();
    for (const pid of contestants.flatMap((contestant) => contestant.pids())) killIfRunning(pid);
    if (!existsSync(folder)) return;
    // Rename first: a removal already in progress could delete files under this one and make it stop early.
    const leftover = `${folder}-leftover`;
    renameSync(folder, leftover);
    rmSync(leftover, { recursive: true, force: true, maxRetries: 5 });
  };
  const interruptions = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  const swarmTakesOver = (): void => {
    for (const signal of interruptions) process.off(signal, interrupted);
  };
  const swarmIsGone = (): void => {
    swarmTakesOver();
    for (const signal of interruptions) process.on(signal, interrupted);
  };
  swarmIsGone();
  process.on('exit', onExit);
  return {
    swarmTakesOver,
    swarmIsGone,
    done: () => {
      swarmTakesOver();
      process.off('exit', onExit);
    },
  };
}

/** Runs `work` in a temporary folder. However the run ends, `servers` are stopped and the folder is removed. */
export async function withTempFolder(
  name: string,
  servers: readonly { stop(): Promise<void> }[],
  work: (folder: string, cleanup: ReturnType<typeof installCleanup>) => Promise<void>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), `skein-${name}-`));
  // Swarms create their folders inside this one, so an interruption during a swarm's removal leaves nothing either.
  process.env['TMPDIR'] = folder;
  const cleanup = installCleanup(folder, []);
  try {
    await work(folder, cleanup);
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    cleanup.done();
  }
}

function killIfRunning(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
