import { readableName } from './file-name-encoding.ts';

const kindsMax = 12;
const examplesMax = 2;

/** Such as `120 × .cr3 (a.cr3, b.cr3, …), notes.txt`, so that a hundred sidecar files do not hide a photo. */
export function countByExtension(paths: readonly string[]): string {
  const byExtension = new Map<string, string[]>();
  for (const path of paths) {
    const kind = /\.\w+$/.exec(path)?.[0].toLowerCase() ?? path;
    byExtension
      .set(kind, byExtension.get(kind) ?? [])
      .get(kind)
      ?.push(path);
  }
  const kinds = [...byExtension].sort(([, one], [, other]) => other.length - one.length);
  const shown = kinds.slice(0, kindsMax).map(([extension, files]) => {
    const examples = files
      .slice(0, examplesMax)
      .map((file) => readableName(file))
      .join(', ');
    return files.length === 1
      ? examples
      : `${files.length} × ${extension} (${examples}${files.length > examplesMax ? ', …' : ''})`;
  });
  const others = kinds.slice(kindsMax).reduce((sum, [, files]) => sum + files.length, 0);
  return shown.join(', ') + (others > 0 ? ` (+${others})` : '');
}
