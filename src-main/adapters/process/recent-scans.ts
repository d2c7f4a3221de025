/** Keeps the scans of folders fresh, at a cost of about 1 % of the time during which tasks start. */
import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { open, stat, type FileHandle } from 'node:fs/promises';
import { scanFolder, type FolderScan } from './folder-scan.ts';

const freshMs = { min: 5_000, max: 15 * 60_000, perMsOfScan: 100 };
/** A slower scan, such as that of `/usr`, is stored for the user's other nodes and for the next start. */
const storedFromMs = 1_000;

/** 1 when the scan is due to be repeated. */
function ageOf({ endedAtMs, durationMs }: FolderScan): number {
  const lifetimeMs = Math.min(Math.max(durationMs * freshMs.perMsOfScan, freshMs.min), freshMs.max);
  return Math.abs(Date.now() - endedAtMs) / lifetimeMs;
}

export class RecentScans {
  readonly #last = new Map<string, FolderScan>();
  readonly #running = new Map<string, Promise<FolderScan>>();

  /** A scan that is due serves as long again while it is repeated, so a busy machine never waits. Throws a FailureError. */
  async of(folder: string): Promise<FolderScan> {
    const last = this.#last.get(folder);
    if (last !== undefined && ageOf(last) < 1) return last;
    const next = this.#running.getOrInsertComputed(folder, () => this.#renew(folder));
    if (last === undefined || ageOf(last) >= 2) return next;
    // A lasting failure reaches the tasks once the last scan is too old.
    next.catch(() => undefined);
    return last;
  }

  async #renew(folder: string): Promise<FolderScan> {
    try {
      const file = await storeFor(folder);
      // The store only saves time, so a failure to read or write it costs just another scan.
      const stored = await readScan(file).catch(() => null);
      // At a node's start, one that is due serves too, and the next task has it repeated.
      const ageMax = this.#last.has(folder) ? 1 : 2;
      const scan = stored !== null && ageOf(stored) < ageMax ? stored : await scanFolder(folder);
      if (scan !== stored && scan.durationMs >= storedFromMs) await writeScan(file, scan).catch(() => undefined);
      this.#last.set(folder, scan);
      return scan;
    } finally {
      this.#running.delete(folder);
    }
  }
}

/** What a scan finds depends on the user's groups, and a path may mean another folder after a mount. */
async function storeFor(folder: string): Promise<string> {
  const found = await stat(folder).catch(() => null);
  const key = JSON.stringify([folder, found?.dev, found?.ino, process.getgroups?.()]);
  const hash = createHash('sha256').update(key).digest('hex').slice(0, 16);
  return `/tmp/skein-scan-${process.geteuid?.() ?? 0}-${hash}.json`;
}

async function readScan(file: string): Promise<FolderScan> {
  await using handle = await openOwn(file, constants.O_RDONLY);
  return JSON.parse(await handle.readFile('utf8')) as FolderScan;
}

async function writeScan(file: string, scan: FolderScan): Promise<void> {
  await using handle = await openOwn(file, constants.O_WRONLY | constants.O_CREAT);
  await handle.truncate();
  await handle.writeFile(JSON.stringify(scan));
}

/** Another user may have taken the name. */
async function openOwn(file: string, flags: number): Promise<FileHandle> {
  const handle = await open(file, flags | constants.O_NOFOLLOW | constants.O_NONBLOCK, 0o600);
  const { uid, mode, nlink } = await handle.stat();
  if (uid === process.geteuid?.() && mode === (constants.S_IFREG | 0o600) && nlink === 1) return handle;
  await handle.close();
  throw new Error(`${file} is not this user's own file`);
}
