/** Finds a file from which an earlier version can be restored. */
import type { FileVersion } from '../../../formats/change-log.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { SourceFile } from './batch.ts';
import type { Copies } from './copies.ts';

export interface WantedFile {
  readonly name: string;
  readonly version: FileVersion;
  /** A file in the folder that may begin with this version. */
  readonly fallback?: string | undefined;
}

interface SearchOptions {
  readonly log: ChangeLog;
  readonly copies: Copies;
  readonly files: UserFiles;
  /** Copies are then not compared with their hashes. A linked one may have been edited by a program that had it open. */
  readonly trustsCopies?: boolean;
}

/** Undefined for a version that is nowhere. */
export async function findSources(
  wanted: readonly WantedFile[],
  { log, copies, files, trustsCopies = false }: SearchOptions,
): Promise<readonly (SourceFile | undefined)[]> {
  const searches = wanted.map(({ name, version, fallback }) => {
    const candidates = [...copies.candidatesFor(name, version)];
    if (fallback !== undefined) candidates.push({ kind: 'in-folder', path: log.pathOf(fallback) });
    // That file may have been removed by now.
    if (fallback !== undefined && fallback !== name)
      for (const { path } of copies.candidatesFor(fallback, version)) candidates.push({ kind: 'copy', path });
    return { version, candidates, source: undefined as SourceFile | undefined };
  });
  for (let open = searches; open.length > 0; open = open.filter((each) => !each.source && each.candidates.length > 0)) {
    const tried = open.flatMap((search) =>
      search.candidates.splice(0, 1).map((candidate) => ({ search, ...candidate })),
    );
    const stats = await files.inspect(tried.map(({ path }) => path));
    const present = tried.flatMap(({ search, kind, path }, index) => {
      const stat = stats[index];
      const isLongEnough = stat?.type === 'file' && stat.bytes >= search.version.bytes;
      return isLongEnough ? { search, source: { kind, path, bytes: stat.bytes } } : [];
    });
    const doubtful = present.filter(({ source }) => !trustsCopies || source.kind === 'in-folder');
    const hashes = await files.hash(doubtful.map(({ search, source }) => ({ ...source, bytes: search.version.bytes })));
    const damaged = new Set(doubtful.filter(({ search }, index) => hashes[index] !== search.version.hash));
    for (const each of present) if (!damaged.has(each)) each.search.source = each.source;
  }
  return searches.map(({ source }) => source);
}
