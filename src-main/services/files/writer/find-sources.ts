/** Finds the files from which the writer can restore versions: copies in the undo store, or files in the folder that begin with them. */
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
  /** Skips hashing the copies. Only a preview may: a program that still had the file open can have changed a hard-linked copy. */
  readonly trustsCopies?: boolean;
}

interface Search {
  readonly version: FileVersion;
  /** The paths that have not been tried yet, best first. */
  readonly candidates: Omit<SourceFile, 'bytes'>[];
  source?: SourceFile;
}

/** Returns a source for each wanted file, or undefined if none has its version. */
export async function findSources(
  wanted: readonly WantedFile[],
  { log, copies, files, trustsCopies = false }: SearchOptions,
): Promise<readonly (SourceFile | undefined)[]> {
  const searches = wanted.map(({ name, version, fallback }): Search => {
    const candidates = [...copies.candidatesFor(name, version)];
    if (fallback !== undefined) candidates.push({ kind: 'in-folder', path: log.pathOf(fallback) });
    // The fallback file may have been removed since, in which case there is a copy of it.
    if (fallback !== undefined && fallback !== name)
      for (const { path } of copies.candidatesFor(fallback, version)) candidates.push({ kind: 'copy', path });
    return { version, candidates };
  });

  // Each round tries the next candidate of every unfinished search, so that the disk is asked in batches.
  let unfinished = searches;
  while (unfinished.length > 0) {
    const tried = unfinished.flatMap((search) =>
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
    for (const match of present) if (!damaged.has(match)) match.search.source = match.source;
    unfinished = unfinished.filter(({ source, candidates }) => source === undefined && candidates.length > 0);
  }
  return searches.map(({ source }) => source);
}
