import { randomBytes } from 'node:crypto';
import { open, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { homeFiles } from '../home-folder.ts';
import { homeWriteError, makeHome } from '../make-home.ts';
import { isProcessAlive } from '../process-alive.ts';
import { removeFile } from '../../os/single-files.ts';

/** A claim older than this, with no node answering, was left by a crash, and its pid has been reused. */
const startupMs = 60_000;
const claimAttemptsMax = 5;

/** One process's exclusive right to run a node on a home folder. */
export interface HomeClaim {
  release(): Promise<void>;
}

/**
 * Creates the home folder, private to this user, and claims it. Throws `already-exists` if another node runs on it.
 * `isAnswering` checks whether a node answers on the home's control socket.
 */
export async function claimHome(home: string, isAnswering: () => Promise<boolean>): Promise<HomeClaim> {
  await makeHome(home);
  const claim = await claimFile(join(home, homeFiles.lock), isAnswering).catch((error: unknown) => {
    throw homeWriteError(home, error);
  });
  if ('heldBy' in claim) throw alreadyRunning(home, claim.heldBy);
  return claim;
}

/** Creates the lock file, replacing one that a crash left. If another process holds it, returns the file's content. */
async function claimFile(path: string, isAnswering: () => Promise<boolean>): Promise<HomeClaim | { heldBy: string }> {
  const mark = `${process.pid} ${randomBytes(8).toString('hex')}\n`;
  for (let attempt = 1; attempt <= claimAttemptsMax; attempt += 1) {
    if (await createExclusively(path, mark)) return { release: () => removeIfUnchanged(path, mark) };
    const found = await readFile(path, 'utf8').catch(() => null);
    if (found === null) continue; // Its owner has just released the claim.
    if (await isHeld(path, found, isAnswering)) return { heldBy: found };
    // Comparing and removing are two steps. Without a lock around them, a slow process could remove the claim that a
    // faster one has made in between.
    const takeover = await claimFile(`${path}.takeover`, isAnswering);
    if ('heldBy' in takeover) return takeover;
    await removeIfUnchanged(path, found).finally(() => takeover.release());
  }
  return { heldBy: '' };
}

async function createExclusively(path: string, content: string): Promise<boolean> {
  try {
    const file = await open(path, 'wx', 0o600);
    await file
      .writeFile(content)
      .finally(() => file.close())
      .catch(async (error: unknown) => {
        // An empty file would look like the claim of a node that is starting.
        await removeFile(path);
        throw error;
      });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

async function isHeld(path: string, content: string, isAnswering: () => Promise<boolean>): Promise<boolean> {
  const pid = Number.parseInt(content, 10);
  if (pid === process.pid) return false; // Left by an earlier process with the same pid.
  if (await isAnswering()) return true;
  if (Number.isInteger(pid) && pid > 0 && !isProcessAlive(pid)) return false;
  // The process is alive or the file is still being written. Allow it time to start, but no more, since the pid may
  // have been reused.
  const info = await stat(path).catch(() => null);
  return info !== null && Date.now() - info.mtimeMs < startupMs;
}

async function removeIfUnchanged(path: string, mark: string): Promise<void> {
  const found = await readFile(path, 'utf8').catch(() => null);
  if (found === mark) await removeFile(path);
}

function alreadyRunning(home: string, content: string): FailureError {
  const pid = Number.parseInt(content, 10);
  return failureError(
    'already-exists',
    `another node already runs on ${home}${Number.isInteger(pid) ? ` (process ${pid})` : ''}`,
    'Use that one, stop it with “skein daemon stop”, or give this one its own folder with --home.',
  );
}
