import { randomBytes } from 'node:crypto';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import { homeFiles } from '../home-folder.ts';

/**
 * Reads the token with which local clients authenticate to the web server. It is created on first use, readable only by
 * this user.
 */
export async function readApiToken(home: string): Promise<string> {
  const path = join(home, homeFiles.apiToken);
  const present = (await readFile(path, 'utf8').catch(() => '')).trim();
  if (/^[\w-]{43}$/.test(present)) return present;
  const token = randomBytes(32).toString('base64url');
  await writePrivateFileAtomically(path, `${token}\n`);
  return token;
}

/** The last web port, reused so that URLs and browser sessions survive a restart; null if there is none. */
export async function rememberedWebPort(home: string): Promise<number | null> {
  try {
    const parsed: unknown = JSON.parse(await readFile(join(home, homeFiles.web), 'utf8'));
    if (typeof parsed === 'object' && parsed !== null && 'port' in parsed) {
      const { port } = parsed;
      if (typeof port === 'number' && Number.isInteger(port) && port > 0 && port < 65_536) return port;
    }
  } catch {
    return null; // The file is missing or unreadable, so any free port will do.
  }
  return null;
}

export function rememberWebPort(home: string, port: number): Promise<void> {
  return writePrivateFileAtomically(join(home, homeFiles.web), `${JSON.stringify({ v: 1, port })}\n`);
}

/**
 * Atomically writes a small file that only this user can read. On failure, removes the temporary file and throws
 * `disk-full` or `disk-failed`, naming the file.
 */
export async function writePrivateFileAtomically(path: string, content: string): Promise<void> {
  const temporary = `${path}.${process.pid}.new`;
  try {
    await writeFile(temporary, content, { mode: 0o600, flush: true });
    await rename(temporary, path);
  } catch (cause) {
    await rm(temporary, { force: true }).catch(() => undefined);
    const code = cause instanceof Error && 'code' in cause ? String(cause.code) : String(cause);
    const full = code === 'ENOSPC' || code === 'EDQUOT';
    throw new FailureError(
      {
        code: full ? 'disk-full' : 'disk-failed',
        message: `${path} could not be written (${code})`,
        hint: full
          ? 'Free some space on this disk and try again.'
          : 'Check the disk and the permissions of this folder.',
      },
      { cause },
    );
  }
}
