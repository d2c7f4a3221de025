/**
 * Decides which files are left out of a job's inputs or a project. It combines `--exclude`, `.skeinignore` files, git's
 * ignore rules, and the rule that a node's own state is never sent.
 */
import { readFileSync, statSync, type Stats } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { IgnorePattern, IgnorePatterns } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { nullIfOutOfReach, readFailure } from '../../common/file-failure.ts';
import { machineFileKindOf, type MachineFileKind } from './machine-files.ts';
import { nodeStateIn } from './node-state.ts';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import ignore, { type Ignore } from 'ignore';
import { composed } from '../../../os/composed-names.ts';

/** The sources of ignore rules, highest precedence first. */
const sources = ['node-state', 'exclude', '.skeinignore', '.git', '.gitignore'] as const;
export type RuleSource = (typeof sources)[number];

/** The patterns of one ignore file. */
interface Layer {
  readonly source: RuleSource;
  readonly matcher: Ignore;
  /** The current folder relative to that of the ignore file: empty, or ending in `/`. */
  readonly prefix: string;
}

/** What the rules say about an entry. */
export interface Verdict {
  /** Why the entry is left out; null if it is included. */
  readonly excludedBy: RuleSource | MachineFileKind | null;
  /** The pattern by which git ignores the entry, whether its files stay or travel. Absent if a stronger rule leaves the entry out. */
  readonly pattern?: IgnorePattern;
}

const included: Verdict = { excludedBy: null };

/** Where the rules are in a project. */
interface ProjectPlace {
  readonly root: string;
  /** The current folder relative to `root`: empty, or ending in `/`. */
  readonly path: string;
  readonly staying: IgnorePatterns['staying'];
}

/** Among the patterns that stay, it stands for all. Only the submitter uses it, to find out which patterns have files. */
export const everyPattern: IgnorePattern = { folder: '', line: '' };

export const isSamePattern = (one: IgnorePattern, other: IgnorePattern): boolean =>
  one.folder === other.folder && one.line === other.line;

/** The tracked entries of a folder, by name. */
export type TrackedTree = Map<string, TrackedTree>;

export function isTracked(root: TrackedTree | undefined, path: string): boolean {
  let tree = root;
  for (const name of composed(path).split('/')) tree = tree?.get(name);
  return tree !== undefined;
}

/** The information that git keeps outside the `.gitignore` files of a work tree. `git-rules.ts` reads it. */
export interface GitRules {
  /** The patterns of the user's global ignore file. */
  readonly global: readonly string[];
  /** By the path of the work tree. Each repository may configure a different global ignore file. */
  readonly repositories: ReadonlyMap<string, { readonly global: readonly string[]; readonly tracked: TrackedTree }>;
  readonly warnings: readonly Text[];
  /** Changes whenever the rules or the tracked files do. */
  readonly digest: string;
}

interface GitState {
  /** Whether `.gitignore` files are read: never, only inside a repository, or everywhere. */
  readonly mode: 'off' | 'in-repository' | 'on';
  readonly rules?: GitRules | undefined;
  readonly tracked?: TrackedTree | undefined;
  /** The pattern by which git ignores the folder. As in git, it decides about everything inside that is not tracked. */
  readonly ignoredBy?: IgnorePattern | undefined;
  readonly project?: ProjectPlace | undefined;
}

/**
 * The ignore rules for the entries of one folder, with git's precedence: a deeper file overrides those above it.
 * Ignore files are read synchronously because `fs.glob` decides in a synchronous callback which folders to skip.
 */
export class IgnoreRules {
  /** Highest precedence first. */
  readonly #layers: readonly Layer[];
  readonly #git: GitState;
  readonly #isNodeState: ReturnType<typeof nodeStateIn>;

  private constructor(layers: readonly Layer[], git: GitState, isNodeState: ReturnType<typeof nodeStateIn> = null) {
    this.#isNodeState = isNodeState;
    this.#layers = layers.toSorted((one, other) => sources.indexOf(one.source) - sources.indexOf(other.source));
    this.#git = git;
  }

  /** The rules in `folder`, to which the `exclude` patterns are relative. Throws a FailureError for an unreadable ignore file. */
  static at(folder: string, exclude: readonly string[], git: GitRules | undefined): IgnoreRules {
    const fromAncestors = IgnoreRules.#fromAncestorsOf(folder, {
      mode: git ? 'in-repository' : 'off',
      rules: git,
    }).named();
    const rules = new IgnoreRules(fromAncestors.#layers, {
      ...fromAncestors.#git,
      mode: git ? 'on' : 'off',
    }).#withFilesOf(folder);
    const addedLayers = [...layerOf('exclude', exclude), ...layerOf('.git', git ? ['.git'] : [])];
    return new IgnoreRules([...addedLayers, ...rules.#layers], rules.#git, rules.#isNodeState);
  }

  /** The rules at the top of a project. Files above it do not count, because its copy on a worker is elsewhere. */
  static ofProject(folder: string, { exclude, git, staying }: IgnorePatterns, rules?: GitRules): IgnoreRules {
    const project = { root: folder, path: '', staying };
    const fromFiles = new IgnoreRules([], { mode: 'on', rules, project }).#withFilesOf(folder);
    return new IgnoreRules(
      [
        ...layerOf('exclude', exclude),
        ...layerOf('.git', ['.git']),
        ...fromFiles.#layers,
        ...layerOf('.gitignore', git),
      ],
      fromFiles.#git,
      nodeStateIn(folder),
    );
  }

  /** The rules that the ancestors of `folder` impose on its entries. */
  static #fromAncestorsOf(folder: string, git: GitState): IgnoreRules {
    const parent = dirname(folder);
    if (parent === folder) return new IgnoreRules([], git);
    return IgnoreRules.#fromAncestorsOf(parent, git).#withFilesOf(parent).#inheritedBy(basename(folder));
  }

  /** Returns the rule source that excludes this entry of the folder; null if it is included. */
  excludedBy(name: string, isFolder: boolean): RuleSource | null {
    const { source } = this.#match(name, isFolder);
    return source === '.gitignore' && this.#isTracked(name) ? null : source;
  }

  /**
   * Decides about an entry of a project. If the project lists the patterns that stay, the files of git's other patterns are
   * included, and those of `machine-files.ts` are not.
   */
  verdictOn(name: string, isFolder: boolean): Verdict {
    const { source, pattern, isReincluded } = this.#match(name, isFolder);
    if (source !== null && source !== '.gitignore') return { excludedBy: source };
    // Git's rules do not apply to tracked files.
    if (isReincluded || this.#isTracked(name)) return included;

    const { project } = this.#git;
    if (project?.staying === undefined) return pattern === undefined ? included : { excludedBy: source, pattern };
    const kind = machineFileKindOf(join(project.root, project.path, name), isFolder);
    if (kind !== null) return { excludedBy: kind };
    if (pattern === undefined) return included;
    return {
      excludedBy: project.staying.some((other) => other === everyPattern || isSamePattern(other, pattern))
        ? source
        : null,
      pattern,
    };
  }

  #isTracked(name: string): boolean {
    return this.#git.tracked?.has(composed(name)) === true;
  }

  /**
   * Returns these rules for a folder that the user has named explicitly. Its entries are wanted even if git ignores the
   * folder.
   */
  named(): IgnoreRules {
    return new IgnoreRules(this.#layers, { ...this.#git, ignoredBy: undefined }, this.#isNodeState);
  }

  /**
   * Returns the rules for the subfolder `name`, located at `folder`. Passing its `listing` avoids probing for ignore
   * files.
   */
  enter(name: string, folder: string, listing?: readonly string[]): IgnoreRules {
    return this.#inheritedBy(name).#withFilesOf(folder, listing);
  }

  /** Like `enter`, for a nested repository whose `.git` may be absent. `patterns` are those that git keeps outside the work tree. */
  enterRepository(name: string, folder: string, patterns: readonly string[]): IgnoreRules {
    const subfolderRules = this.#inheritedBy(name).named();
    const inherited = subfolderRules.#layers.filter(({ source }) => source !== '.gitignore');
    const rules = new IgnoreRules(inherited, subfolderRules.#git).#withFilesOf(folder);
    return new IgnoreRules([...rules.#layers, ...layerOf('.gitignore', patterns)], rules.#git, rules.#isNodeState);
  }

  /** `isReincluded` means that a `!` line of Skein's own rules names the entry. */
  #match(name: string, isFolder: boolean): { source: RuleSource | null; pattern?: IgnorePattern; isReincluded?: true } {
    if (this.#isNodeState?.(name) === true) return { source: 'node-state' };
    const { ignoredBy, project } = this.#git;
    for (const { source, matcher, prefix } of this.#layers) {
      const { rule, unignored } = matcher.test(prefix + composed(name) + (isFolder ? '/' : ''));
      if (rule === undefined && !unignored) continue;
      if (source !== '.gitignore') return unignored ? { source: null, isReincluded: true } : { source };
      if (rule === undefined || ignoredBy !== undefined) break;
      const path = composed(project?.path ?? '');
      const folder = path.length > prefix.length ? path.slice(0, -prefix.length - 1) : '.';
      return { source, pattern: { folder, line: rule.pattern } };
    }
    return ignoredBy === undefined ? { source: null } : { source: '.gitignore', pattern: ignoredBy };
  }

  /** The rules that the subfolder `name` inherits, without its own ignore files. */
  #inheritedBy(name: string): IgnoreRules {
    const layers = this.#layers.map(({ source, matcher, prefix: parentPrefix }) => {
      const prefix = `${parentPrefix}${composed(name)}/`;
      // The library ignores everything in an ignored folder, but this one was re-included by a stronger rule or by its name.
      const reinclude = `!/${'*/'.repeat(prefix.split('/').length - 1)}`;
      return { source, prefix, matcher: matcher.ignores(prefix) ? newMatcher().add(matcher).add(reinclude) : matcher };
    });
    const tracked = this.#git.tracked?.get(composed(name));
    const { project } = this.#git;
    // Any other ignored folder is entered only because the user has named it.
    const staysIgnored = tracked !== undefined || project?.staying !== undefined;
    return new IgnoreRules(layers, {
      ...this.#git,
      tracked,
      ignoredBy: staysIgnored ? this.#match(name, true).pattern : undefined,
      project: project && { ...project, path: `${project.path}${name}/` },
    });
  }

  /** Adds the ignore files in `folder` to these rules. */
  #withFilesOf(folder: string, listing?: readonly string[]): IgnoreRules {
    const mayHave = (name: string): boolean => listing?.includes(name) ?? true;
    const read = (name: RuleSource): readonly Layer[] =>
      layerOf(name, mayHave(name) ? readIgnoreFile(join(folder, name)) : []);
    const { mode, rules, tracked, project } = this.#git;
    const isRepository = mode !== 'off' && mayHave('.git') && statOrNull(join(folder, '.git')) !== null;
    const git: GitState = isRepository
      ? { mode: 'on', rules, project, tracked: rules?.repositories.get(folder)?.tracked ?? tracked }
      : this.#git;
    return new IgnoreRules(
      [
        ...read('.skeinignore'),
        ...(git.mode === 'on' ? read('.gitignore') : []),
        ...(isRepository ? layerOf('.gitignore', patternsOutside(folder, rules)) : []),
        // The rules of an outer repository do not reach into a nested one.
        ...this.#layers.filter(({ source }) => !isRepository || source !== '.gitignore'),
      ],
      git,
      nodeStateIn(folder, listing),
    );
  }
}

/** The patterns that git keeps outside this work tree: the global ignore file and `info/exclude`, without comments. */
export function patternsOutside(workTree: string, rules: GitRules | undefined): string[] {
  const global = rules?.repositories.get(workTree)?.global ?? rules?.global ?? [];
  const infoExclude = readIgnoreFile(join(gitFoldersOf(workTree).common, 'info', 'exclude'));
  return [...global, ...infoExclude].filter((line) => /^[^#]/.test(line));
}

/** Whether an entry of this name affects the rules in its folder. */
export const isRuleFile = (name: string): boolean =>
  name === '.gitignore' || name === '.skeinignore' || name === '.git' || name === 'identity.key';

/**
 * Returns the contents of a folder's rule files as one text, for detecting changes. Returns null for a node's home,
 * whose rules also depend on its other entries.
 */
export function ruleTextOf(folder: string, names: readonly string[], rules: GitRules | undefined): string | null {
  if (names.includes('identity.key')) return null;
  const linesOf = (name: string) =>
    name === '.git' ? patternsOutside(folder, rules) : readIgnoreFile(join(folder, name));
  return names.map((name) => [name, ...linesOf(name)].join('\n')).join('\0');
}

/** Git ignores case by default where the file system does. */
const newMatcher = (): Ignore =>
  ignore({ ignorecase: ['win32', 'darwin'].includes(process.platform), allowRelativePaths: true });

const layerOf = (source: RuleSource, patterns: readonly string[]): readonly Layer[] =>
  patterns.length === 0 ? [] : [{ source, matcher: newMatcher().add(patterns.map(composed)), prefix: '' }];

/**
 * Returns a work tree's `own` git folder, and the `common` one that it shares with other work trees. In a linked work
 * tree or a submodule, `.git` is a file that points to the real folder.
 */
export function gitFoldersOf(workTree: string): { readonly own: string; readonly common: string } {
  const dotGit = join(workTree, '.git');
  const pointer = /^gitdir: (.+)/.exec(readIgnoreFile(dotGit)[0] ?? '')?.[1];
  if (pointer === undefined) return { own: dotGit, common: dotGit };
  const own = resolve(workTree, pointer);
  return { own, common: resolve(own, readIgnoreFile(join(own, 'commondir'))[0] ?? '.') };
}

function statOrNull(path: string): Stats | null {
  try {
    return statSync(toFsPath(path), { throwIfNoEntry: false }) ?? null;
  } catch (error) {
    return nullIfOutOfReach(path)(error);
  }
}

/**
 * Returns no lines if the file does not exist. An unreadable file is an error, because continuing would send the files
 * it excludes.
 */
export function readIgnoreFile(path: string): readonly string[] {
  if (statOrNull(path)?.isFile() !== true) return [];
  try {
    const bytes = readFileSync(toFsPath(path));
    // `>` in Windows PowerShell writes UTF-16. The decoder drops the byte order mark.
    return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8').decode(bytes).split(/\r?\n/);
  } catch (error) {
    throw new FailureError(readFailure(readableName(path), error), { cause: error });
  }
}
