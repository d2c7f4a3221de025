/** Tells which paths a job leaves out by name: through `--exclude`, an ignore file, an answer about git's patterns, or as dependencies. */
import { basename, dirname, isAbsolute, resolve, sep } from 'node:path';
import type { Subject } from '../../../../shared/contract/questions.ts';
import { asIgnorePattern, Exclusions } from '../inputs/exclusions.ts';
import { isSamePattern } from '../inputs/ignore-rules.ts';
import { machineFileKindOf } from '../inputs/machine-files.ts';
import { ProjectPatterns } from '../inputs/project-patterns.ts';
import { pathWithin } from '../paths/path-matching.ts';
import type { ConsentFacts } from './consent-rules.ts';
import type { JobScope } from './job-scope.ts';
import type { Places } from './places.ts';
import { toViewPath } from './view-paths.ts';

type Kind = 'dependencies' | 'staying' | null;

export interface LeftOutFacts extends Pick<ConsentFacts, 'isNodeState' | 'isExcluded' | 'isStaying'> {
  readonly isDependency?: boolean;
}

/** All paths are real ones, also those of the scope. Methods throw a FailureError for an unreadable ignore file. */
export class LeftOut {
  readonly #scope: JobScope;
  readonly #places: Places;
  readonly #patterns: readonly string[];
  readonly #staying: readonly Extract<Subject, { type: 'pattern' }>[];
  readonly #isGitDeclined: boolean;
  readonly #ignored: ProjectPatterns | null;
  readonly #exclusionsByFolder = new Map<string, Exclusions>();
  readonly #kindsByFolder = new Map<string, Kind>();

  constructor(scope: JobScope, places: Places) {
    this.#scope = scope;
    this.#places = places;
    const declined = scope.answers.filter(({ travels }) => !travels).map(({ subject }) => subject);
    this.#isGitDeclined = declined.some(({ type }) => type === 'git');
    this.#patterns = [...scope.exclude.patterns, ...(this.#isGitDeclined ? ['.git'] : [])];
    this.#staying = declined.filter((subject) => subject.type === 'pattern');
    const keepsSome = scope.keepsIgnored === true || this.#staying.length > 0;
    this.#ignored = keepsSome ? new ProjectPatterns(scope.root, { exclude: [], git: [] }, scope.gitRules) : null;
  }

  factsOf(local: string, isFolder: boolean): LeftOutFacts {
    if (this.#places.holdsJobFolder(toViewPath(local))) return {};
    const source = this.#exclusionsIn(dirname(local)).excludedBy(local, isFolder);
    const kind = this.#kindOf(local, isFolder);
    return {
      isNodeState: source === 'node-state',
      isExcluded: source !== null,
      isStaying: kind === 'staying',
      isDependency: kind === 'dependencies',
    };
  }

  /** The subject of the answer that leaves a path out. Undefined if none does, or if a flag of the job says the same. */
  subjectAgainst(local: string, isFolder: boolean): Subject | undefined {
    const { root, exclude, keepsIgnored } = this.#scope;
    if (this.#isGitDeclined && basename(local) === '.git')
      return exclude.patterns.some((pattern) => basename(pattern) === '.git') ? undefined : { type: 'git' };
    const { isExcluded, isStaying } = this.factsOf(local, isFolder);
    const path = pathWithin(root, local);
    if (isExcluded === true || isStaying !== true || keepsIgnored === true || path === null) return undefined;
    const pattern = this.#ignored?.of({ path, type: isFolder ? 'folder' : 'file' });
    return pattern && this.#staying.find((other) => isSamePattern(other, pattern));
  }

  /**
   * Outside the folder of `--exclude`, its names count from the nearest folder that a task passes on its way to something named.
   * Counted from the root, `--exclude data` would hide all that lies beside `/data/project`.
   */
  #exclusionsIn(folder: string): Exclusions {
    return this.#exclusionsByFolder.getOrInsertComputed(folder, () => {
      const { base } = this.#scope.exclude;
      if (folder === base) return new Exclusions(base, { exclude: this.#patterns });
      const isOnTheWay = this.#places.isOnTheWay(toViewPath(folder)) && pathWithin(base, folder) === null;
      if (!isOnTheWay && folder !== dirname(folder)) return this.#exclusionsIn(dirname(folder));
      return new Exclusions(folder, { exclude: this.#patternsOutside(folder) });
    });
  }

  /** The patterns that apply below another folder than their own: names, and paths that lead there. */
  #patternsOutside(folder: string): string[] {
    const { base } = this.#scope.exclude;
    return this.#patterns.flatMap((pattern) => {
      const isName = !/\/./.test(asIgnorePattern(pattern, base).replace(/^!?(\*\*\/)?/, ''));
      if (isName) return pattern;
      const leadsOut = isAbsolute(pattern) || pattern.replaceAll(sep, '/').startsWith('../');
      return leadsOut && pathWithin(folder, resolve(base, pattern)) !== null ? resolve(base, pattern) : [];
    });
  }

  /** An entry has the kind of its folder, unless the user has named it. */
  #kindOf(local: string, isFolder: boolean): Kind {
    const folder = dirname(local);
    if (folder === local || this.#places.isNamed(toViewPath(local))) return null;
    const inherited = this.#kindsByFolder.getOrInsertComputed(folder, () => this.#kindOf(folder, true));
    if (inherited !== null) return inherited;
    if (machineFileKindOf(local, isFolder) === 'dependencies') return 'dependencies';
    return this.#isStaying(local, isFolder) ? 'staying' : null;
  }

  #isStaying(local: string, isFolder: boolean): boolean {
    const path = this.#ignored && pathWithin(this.#scope.root, local);
    const pattern = path === null ? undefined : this.#ignored?.of({ path, type: isFolder ? 'folder' : 'file' });
    if (pattern === undefined) return false;
    return this.#scope.keepsIgnored === true || this.#staying.some((other) => isSamePattern(other, pattern));
  }
}
