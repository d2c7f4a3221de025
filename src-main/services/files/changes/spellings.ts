/**
 * Handles renames that change only the letter case of a name, its *spelling*. On some disks inode numbers cannot show whether two
 * spellings are one file, so the folder's listing is used instead.
 */
import { posix } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { readdir } from '../paths/read-only-fs.ts';
import type { RenameStep } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';

interface Respelling {
  readonly from: string;
  readonly to: string;
}

/** Looks up how names are spelled on the disk. Lists each folder only once. */
export class Spellings {
  readonly #run: ChangeRun;
  readonly #lists = new Map<string, ReadonlySet<string>>();

  constructor(run: ChangeRun) {
    this.#run = run;
  }

  /** Whether the parent folder lists the name with exactly this spelling. */
  async isListed(name: string): Promise<boolean> {
    const folder = posix.dirname(name);
    const list =
      this.#lists.get(folder) ?? new Set(await readdir(toFsPath(this.#run.log.pathOf(folder))).catch(() => []));
    this.#lists.set(folder, list);
    return list.has(posix.basename(name));
  }

  /** Whether two spellings of a path lead to different entries. */
  async areDistinct(one: string, other: string): Promise<boolean> {
    const otherParts = other.split('/');
    const depth = one.split('/').findIndex((part, index) => part !== otherParts[index]) + 1;
    const upToDifference = (name: string): string => name.split('/').slice(0, depth).join('/');
    if ((await this.isListed(upToDifference(one))) && (await this.isListed(upToDifference(other)))) return true;
    // On a disk that ignores letter case, the other spelling would be found although it is not listed.
    const [stat] = await this.#run.store.userFiles.inspect([this.#run.log.pathOf(upToDifference(other))]);
    return stat === null;
  }
}

/** Gives entries their new spellings, unless they have those already. */
export async function respellAll(run: ChangeRun, changes: readonly Respelling[]): Promise<void> {
  const spellings = new Spellings(run);
  const pending: Respelling[] = [];
  for (const { from, to } of changes)
    if ((await spellings.isListed(from)) && !(await spellings.isListed(to))) pending.push({ from, to });
  await run.read(pending.map(({ from }) => from));

  const isFolder = ({ from }: Respelling): boolean => run.found(from).stat?.type === 'folder';
  // Linux ignores a rename between two names of the same file, so files are renamed through a temporary name.
  const files = pending.filter((change) => !isFolder(change) && run.found(change.from).stat);
  await run.rotate(
    files.map(({ from, to }): RenameStep[] => [
      { type: 'rename', name: from, newName: to, expected: run.found(from), metadata: {}, lines: [] },
    ]),
  );
  await run.takeSteps(
    pending.filter(isFolder).map(({ from, to }) => ({ type: 'respell', name: from, newName: to, lines: [] })),
  );
}
