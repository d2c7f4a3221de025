/** Unpacks the homes that releases have written, and makes them what they would be had they never been moved or aged. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, readFile, realpath, rename, stat, utimes, writeFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { expect, vi } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { pathKey } from '../../../src-main/services/files/ledger/runs.ts';
import { folderFingerprint } from '../../../src-main/services/swarm/folder-fingerprint.ts';
import type { ClusterProcesses } from '../../e2e/cluster/node-processes.ts';
import { launcher } from '../../launcher.ts';

/** Where the user's folder was when 0.8 and 0.9 wrote their homes. */
const originalWork = '/tmp/skein-home/work';

export const poll = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: 60_000 });

export function extract(fixture: string, folder: string): void {
  execFileSync('tar', ['-xzf', join(import.meta.dirname, `../../fixtures/${fixture}.tar.gz`), '-C', folder]);
}

async function replaceInFile(path: string, pattern: RegExp, text: string): Promise<void> {
  await writeFile(path, (await readFile(path, 'utf8')).replaceAll(pattern, text));
}

/** Does nothing where there is no such file or folder, since each release wrote only some of them. */
export async function replaceInFiles(path: string, pattern: RegExp, text: string): Promise<void> {
  if (!existsSync(path)) return;
  if ((await stat(path)).isFile()) return replaceInFile(path, pattern, text);
  const files = (await readdir(path, { withFileTypes: true })).filter((entry) => entry.isFile());
  for (const { name } of files) await replaceInFile(join(path, name), pattern, text);
}

const pathsIn = async (folder: string): Promise<string[]> =>
  existsSync(folder) ? (await readdir(folder)).map((name) => join(folder, name)) : [];

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** A file of the ledger is named after the result folder that it describes. */
async function renameLedgerFiles(ledger: string): Promise<void> {
  for (const path of await pathsIn(ledger)) {
    const folder = /"folder":"(.*?)"/.exec(await readFile(path, 'utf8'))?.[1] ?? '';
    await rename(path, join(ledger, `folder-${sha256(folder).slice(0, 32)}`));
  }
}

/** A workspace is named after its submitter and its project's path. It expires a month after its last use. */
async function adaptWorkspaces(workspaces: string, work: string): Promise<void> {
  for (const path of await pathsIn(workspaces)) {
    await replaceInFiles(path, /"usedAt":\d+/g, `"usedAt":${Date.now()}`);
    const record = await readFile(join(path, 'record.json'), 'utf8');
    const { name, submitter } = JSON.parse(record) as { name: string; submitter: string };
    const id = sha256(`${join(work, name)}\0`).slice(0, 16);
    await rename(path, join(workspaces, `${sha256(`${submitter}/${id}`).slice(0, 20)}-1`));
  }
}

/** The log of a project's ignored files is named after the project's path. */
async function renameFollowedLogs(followed: string, work: string): Promise<void> {
  const logOf = (root: string): string => join(followed, sha256(root).slice(0, 32));
  for (const name of await readdir(work)) {
    const log = logOf(`${originalWork}/${name}`);
    if (existsSync(log)) await rename(log, logOf(pathKey(join(work, name))));
  }
}

const partsWithPaths = [
  'submissions',
  'plans',
  'hooks',
  '.skein-ledger',
  '.skein-undo',
  '.skein-hashes',
  '.skein-answers.json',
];

/** Points a home at the user's folder `work`, whose path is stored as `@WORK@`, and renews what would have expired. */
export async function adaptHome(home: string, work: string): Promise<void> {
  for (const part of partsWithPaths)
    await replaceInFiles(join(home, part), /@WORK@/g, JSON.stringify(work).slice(1, -1));
  // A journal that looks like a copy would lose its votes.
  const fingerprint = JSON.stringify(await folderFingerprint(join(home, 'journal')));
  await replaceInFiles(join(home, 'node.json'), /"journal":"[^"]*"/g, `"journal":${fingerprint}`);
  await renameLedgerFiles(join(home, '.skein-ledger'));
  await adaptWorkspaces(join(home, 'workspaces'), work);
  await renameFollowedLogs(join(home, '.skein-followed'), work);

  for (const part of ['kept-results', 'held'])
    await replaceInFiles(join(home, part), /"madeAt":[\d.]+/g, `"madeAt":${Date.now()}`);
  await replaceInFiles(join(home, '.skein-table'), /^\[\d+,/gm, `[${Date.now()},`);
  // A schedule would otherwise catch up on a missed run.
  await replaceInFiles(join(home, 'plans'), /"nextAt":\d+/g, `"nextAt":${Date.now() + 3_600_000}`);
  // The copies for undo expire a week after their log was last written.
  for (const path of await pathsIn(join(home, '.skein-undo'))) await utimes(path, new Date(), new Date());
}

/** Unpacks the homes that a release wrote, and returns their user's folder. */
export async function unpack(release: string, folder: string, homes = ['ada']): Promise<string> {
  extract(`home-${release}`, folder);
  const work = join(await realpath(folder), 'work');
  for (const name of homes) await adaptHome(join(folder, name), work);
  return work;
}

/** The homes of 0.7 and 0.8 have the same first ten jobs. */
export const release7 = { version: '0.7', commit: '51998f1c', jobCount: 13 };
export const release8 = { version: '0.8', commit: '6427e7de', jobCount: 21 };
export const release9 = { version: '0.9', commit: 'a5228234', jobCount: 10 };

/** Starts a node on an unpacked home, and waits until it has all its jobs. */
export async function startWithJobs(processes: ClusterProcesses, jobCount: number) {
  const { home, connection } = await processes.start('ada');
  const listed = async () => (await connection.client.tasks.list()).view.jobs;
  await vi.waitFor(async () => expect(await listed()).toHaveLength(jobCount), { timeout: 60_000 });
  return { home, client: connection.client };
}

/** Waits until the swarm has the feature level of this version. */
export async function untilNewestLevel(client: SkeinClient): Promise<void> {
  await poll(async () => {
    const { coordinator, versions } = (await client.swarm.overview()).view;
    return coordinator === null ? 'no coordinator' : versions;
  }).toBeNull();
}

/** Runs a command and returns what it prints. `words` are split at spaces, and `rest` are passed as they are. */
export const commandLine =
  (home: string, cwd: string) =>
  (words: string, ...rest: string[]): string =>
    execFileSync(process.execPath, [launcher, '--home', home, ...words.split(' '), ...rest], { cwd, stdio: 'pipe' })
      .toString()
      .trim();

/** The text of each file below `folder`, and null for each folder. */
export async function contentsOf(folder: string): Promise<Record<string, string | null>> {
  const contents: Record<string, string | null> = {};
  for (const name of await readdir(folder, { recursive: true })) {
    const path = join(folder, name);
    contents[name.replaceAll(sep, '/')] = (await stat(path)).isDirectory() ? null : await readFile(path, 'utf8');
  }
  return contents;
}
