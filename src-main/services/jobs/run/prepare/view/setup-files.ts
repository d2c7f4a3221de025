/**
 * The files of a project that were not sent ahead, as a set-up sees them. It fetches those that it opens, and nothing else exists for
 * it. So it works as on a machine that is sent the whole project.
 */
import { makeFailure, type Failure } from '../../../../../../shared/domain/failure.ts';
import { flagsFor, formatNameList } from '../../../../../../shared/domain/format-name-list.ts';
import type { JobManifest } from '../../../../../../shared/domain/task.ts';
import { msg } from '../../../../../../shared/language/msg.ts';
import { composed } from '../../../../../os/composed-names.ts';
import type { ViewChange } from '../../../../../ports/view-journal.ts';
import type { ListedEntry, ViewSource } from '../../../../../ports/view-source.ts';
import { childOf, lineageOf } from '../../../../files/view/view-paths.ts';

export class SetupFiles {
  /** The name in the project of each file, by its path in the view. */
  readonly #names: ReadonlyMap<string, string>;
  /** The project's folders that hold them. */
  readonly #folders: ReadonlySet<string>;

  private constructor(top: string, names: readonly string[]) {
    this.#names = new Map(names.map((name) => [childOf(top, composed(name)), name]));
    const above = this.#names.keys().flatMap((path) => lineageOf(path).slice(1));
    this.#folders = new Set(above.filter((folder) => folder.length >= top.length));
  }

  /** Null if the whole project is sent ahead. */
  static of({ shared, view }: JobManifest): SetupFiles | null {
    if (view?.ahead === undefined) return null;
    const ahead = new Set(view.ahead);
    const names = shared.map(({ path }) => path).filter((path) => !ahead.has(path));
    return new SetupFiles(view.folder, names);
  }

  /** Hides everything else of the submitter's. */
  within(source: ViewSource): ViewSource {
    const has = (path: string): boolean => this.#names.has(path) || this.#folders.has(path);
    const narrow = <Other extends string | null>(folder: string, listing: readonly ListedEntry[] | Other) =>
      listing === null || typeof listing === 'string'
        ? listing
        : listing.filter(({ name }) => has(childOf(folder, name)));
    return {
      lacks: (path) => !has(path),
      lookUp: async (path, signal) => (has(path) ? source.lookUp(path, signal) : null),
      list: async (path, program, signal) => (has(path) ? narrow(path, await source.list(path, program, signal)) : []),
      listAhead: async (path, signal) => (has(path) ? narrow(path, await source.listAhead(path, signal)) : []),
      open: (file, program, signal) => source.open(file, program, signal),
      read: (file, start, length, signal) => source.read(file, start, length, signal),
      readAhead: (files, signal) => source.readAhead(files, signal),
    };
  }

  /** A workspace can keep no change to a file that it does not hold: tasks would miss that change, or later edits of the file. */
  refusalOf(changes: readonly ViewChange[]): Failure | null {
    const changed = changes.flatMap((change) => {
      if (change.type === 'created') return [];
      const given = change.type === 'linked' ? change.original : change.given;
      if (given === undefined) return [];
      if (given.type !== 'folder' || change.type !== 'renamed') return this.#names.get(given.path) ?? [];
      return [...this.#names].flatMap(([path, name]) => (path.startsWith(`${given.path}/`) ? name : []));
    });
    if (changed.length === 0) return null;
    const names = [...new Set(changed)];
    return makeFailure(
      'precondition-failed',
      msg('run.setupChangedFetched', { names: formatNameList(names) }),
      msg('run.sendSetupFiles', { flags: flagsFor('--input', names) }),
    );
  }
}
