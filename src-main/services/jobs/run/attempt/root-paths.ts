/** An absolute path into the submitter's folder means the task's copy. `roots` are the spellings of that folder. */
import type { ViewDetails } from '../../../../../shared/domain/view.ts';

/** The start of a word, of a quotation, or of a value: `--out=`, `-I`, `@`, `file://`, a list of folders, but not `host:`. */
const before = String.raw`(?<=^|[\s='"\`,;(<>|&@\[]|(?:^|[\s'"])-[A-Za-z]+|:\/\/\/?|file:|(?:^|[\s='".]|\/[^\s:]*):)`;
/** In a script a space ends the path. A whole argument such as `/work/data 2` names another folder. */
const after = String.raw`(?=$|[\/\\'"\`,;:)<>|&\]]|(?<=[\s\S]ROOT)\s)`;

const isWindowsPath = (root: string): boolean => !root.startsWith('/');
const escaped = (text: string): string => text.replace(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);

/** Matches a root as a shell may spell it. Windows takes either slash. */
function sourceOf(root: string): string {
  if (isWindowsPath(root))
    return root
      .split(/[\\/]/)
      .map(escaped)
      .join(String.raw`(?:\\\\?|\/)`);
  return escaped(root).replaceAll(' ', String.raw`\\? `);
}

export type RootMapping = (root: string, following: string) => string | null;

export class RootPaths {
  readonly #pattern: RegExp | null;

  constructor(roots: readonly string[] = []) {
    // The top of a disk would match every path, also those of installed programs.
    const folders = roots.map((root) => root.replace(/[\\/]+$/, '')).filter((root) => /[\\/]./.test(root));
    const root = `(?:${folders
      .toSorted((one, other) => other.length - one.length)
      .map(sourceOf)
      .join('|')})`;
    const isFromWindows = folders.some(isWindowsPath);
    const rest = isFromWindows ? String.raw`((?:\\+[^\\'"<>|&;]*)*)` : '()';
    const source = `${before}(${root})` + after.replace('ROOT', () => root) + rest;
    this.#pattern = folders.length === 0 ? null : new RegExp(source, isFromWindows ? 'gi' : 'g');
  }

  occursIn(text: string): boolean {
    return this.#pattern !== null && text.search(this.#pattern) >= 0;
  }

  /** Replaces each root in `text` with the result of `folder`, which also gets the text that follows. Null leaves it. */
  replace(text: string, folder: RootMapping, platform: NodeJS.Platform = process.platform): string {
    if (this.#pattern === null) return text;
    return text.replace(this.#pattern, (match: string, root: string, rest: string, at: number) => {
      const mapped = folder(root, text.slice(at + root.length));
      return mapped === null ? match : mapped + (platform === 'win32' ? rest : rest.replace(/\\+/g, '/'));
    });
  }
}

const byRoots = new WeakMap<readonly string[], RootPaths>();
const none = new RootPaths();

/** Cached, because all tasks of a job have the same roots. */
export function rootPathsOf({ roots }: { readonly roots?: readonly string[] | undefined }): RootPaths {
  if (roots === undefined) return none;
  const paths = byRoots.get(roots) ?? new RootPaths(roots);
  byRoots.set(roots, paths);
  return paths;
}

const byDetails = new WeakMap<ViewDetails, RootPaths>();

/** The absolute paths of a job that lead into its view. */
export const typedPathsOf = (details: ViewDetails): RootPaths =>
  byDetails.getOrInsertComputed(details, ({ typed }) => new RootPaths(typed.map(({ spelling }) => spelling)));

/** The same for every way in which `RootPaths` lets a root be spelled. */
const keyOf = (root: string): string =>
  isWindowsPath(root)
    ? root
        .toLowerCase()
        .split(/[\\/]+/)
        .filter(Boolean)
        .join('/')
    : root.replaceAll('\\ ', ' ').replace(/\/+$/, '');

/** Maps the `typedPathsOf` a job to a view whose paths begin with `prefix`. What is installed in the home's hidden folders stays the worker's. */
export function mappingInto({ typed, home, reached }: ViewDetails, prefix: string): RootMapping {
  return (root, following) => {
    const { path } = typed.find(({ spelling }) => keyOf(spelling) === keyOf(root)) ?? {};
    if (path === undefined) return null;
    const isHidden = path === home && /^\/\.[^./]/.test(following);
    if (isHidden && !reached.some((each) => (path + following).startsWith(each))) return null;
    return `${prefix}/${path}`;
  };
}
