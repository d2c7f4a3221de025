/** Names that differ only in letter case. File numbers cannot tell on every disk whether they are one entry, but a folder's list can. */
import { posix } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { readdir } from '../paths/read-only-fs.ts';
import type { RenameStep } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';

/** Reads each folder once. */
export class Spellings {
  readonly #run: ChangeRun;
  readonly #lists = new Map<string, ReadonlySet<string>>();

  constructor(run: ChangeRun) {
    this.#run = run;
  }

  /** Whether its folder has an entry with exactly this spelling. */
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
    const depth = one.split('/').findIndex((part, at) => part !== otherParts[at]) + 1;
    const firstDifference = (name: string): string => name.split('/').slice(0, depth).join('/');
    if ((await this.isListed(firstDifference(one))) && (await this.isListed(firstDifference(other)))) return true;
    const [stat] = await this.#run.store.userFiles.inspect([this.#run.log.pathOf(firstDifference(other))]);
    return stat === null;
  }
}

/** Gives entries their new spellings, unless they have those already. */
export async function respellAll(
  run: ChangeRun,
  changes: readonly { readonly from: string; readonly to: string }[],
): Promise<void> {
  const spellings = new Spellings(run);
  const open: (typeof changes)[number][] = [];
  for (const { from, to } of changes)
    if ((await spellings.isListed(from)) && !(await spellings.isListed(to))) open.push({ from, to });
  await run.read(open.map(({ from }) => from));
  const isFolder = ({ from }: { from: string }): boolean => run.at(from).stat?.type === 'folder';
  // Linux takes both names for the same file and does nothing, so files go by way of a temporary name.
  const files = open.filter((change) => !isFolder(change) && run.at(change.from).stat);
  await run.rotate(
    files.map(({ from, to }): RenameStep[] => [
      { type: 'rename', name: from, newName: to, expected: run.at(from), metadata: {}, lines: [] },
    ]),
  );
  await run.take(
    open.filter(isFolder).map(({ from, to }) => ({ type: 'respell', name: from, newName: to, lines: [] })),
  );
}
