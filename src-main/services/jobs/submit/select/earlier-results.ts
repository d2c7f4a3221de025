import { basename, dirname, extname, join } from 'node:path';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { ResultIndex, withoutRenameSuffix } from '../record/result-index.ts';

/**
 * The files that `--skip-results` leaves out. A matching name is not enough, since an original may be called `logo-small.png`:
 * the file must have the name that this job gives the result of a file beside it, or be a result that this machine has delivered.
 */
export async function findEarlierResults(
  peer: ResultLookupDependencies,
  files: readonly SelectedFile[],
  {
    skipResults: pattern,
    outputs: outputPatterns = [],
  }: { readonly skipResults?: string | undefined; readonly outputs?: readonly string[] | undefined },
): Promise<ReadonlySet<SelectedFile>> {
  if (pattern === undefined) return new Set();
  const matches = compileGlobMatcher(pattern);
  const nameOf = ({ path }: SelectedFile): string => withoutRenameSuffix(basename(path));
  // Each file's path without its extension, in both forms of `{unique}`.
  const originalStems = new Set(
    files.flatMap(({ path }) => {
      const stem = join(dirname(path), basename(path, extname(path)));
      return [stem, stem + extname(path).replace('.', '-')];
    }),
  );
  // The literal end of each output's name, after its last placeholder or wildcard.
  const endings = outputPatterns.map((output) => basename(output).replace(/^.*[}*?\]]/, ''));
  const hasOriginal = (file: SelectedFile): boolean => {
    const name = nameOf(file);
    const endsLikeOutput = endings.length === 0 || endings.some((ending) => name.endsWith(ending));
    // `logo-small.png` would be the result of `logo`.
    return endsLikeOutput && originalStems.has(join(dirname(file.path), name.replace(/[-_][^-_]*$/, '')));
  };

  const candidates = files.filter((file) => matches(nameOf(file)));
  const delivered = await ResultIndex.of(
    peer,
    candidates.filter((file) => !hasOriginal(file)),
    ({ outputs }) => outputs.some((output) => matches(basename(output))),
  );
  return new Set(candidates.filter((file) => hasOriginal(file) || delivered.has(file)));
}
