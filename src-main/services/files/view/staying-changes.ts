/** Finds the changes that stay on the worker, because they lie in a repository's own folder, in dependencies or in a cache that exists here. */
import { basename } from 'node:path';
import { outsidePrefix, type Staying } from '../../../formats/view-changes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { machineFileKindOf } from '../inputs/machine-files.ts';
import { lstat } from '../paths/read-only-fs.ts';
import { repositoryFolderName } from '../results/placing/result-paths.ts';
import type { JobConsent } from './job-consent.ts';
import { lineageOf } from './view-paths.ts';

type Kind = Staying[number]['kind'];

/** Names are those of a result list. */
export class StayingChanges {
  readonly #consent: JobConsent;
  readonly #vacated: ReadonlySet<string>;
  readonly #pathOf: (name: string) => string;
  readonly #kinds = new Map<string, Kind | null>();
  readonly #staying = new Map<string, Kind>();

  /** `vacated` has the originals that the task has deleted or renamed. */
  constructor(consent: JobConsent, vacated: ReadonlySet<string>, pathOf: (name: string) => string) {
    this.#consent = consent;
    this.#vacated = vacated;
    this.#pathOf = pathOf;
  }

  async has(name: string): Promise<boolean> {
    const { places } = this.#consent;
    let isTyped = places.isNamed(this.#pathOf(name));
    for (const folder of lineageOf(name).toReversed()) {
      if (outsidePrefix.startsWith(`${folder}/`) || folder === '') continue;
      const path = this.#pathOf(folder);
      const kind = await this.#kindOf(path);
      isTyped ||= kind !== null && places.isNamed(path);
      if (kind === 'repository' || (kind !== null && !isTyped)) {
        this.#staying.set(folder, kind);
        return true;
      }
      // A folder that is deleted or renamed takes everything along.
      if (this.#vacated.has(folder)) return false;
    }
    return false;
  }

  /** For a path that the rules of consent leave on the worker. */
  addSetting(name: string): void {
    this.#staying.set(name, 'setting');
  }

  all(): Staying {
    return [...this.#staying].map(([name, kind]) => ({ name, kind }));
  }

  async #kindOf(path: string): Promise<Kind | null> {
    const known = this.#kinds.get(path);
    if (known !== undefined) return known;
    const { places, disk } = this.#consent;
    const local = places.holdsJobFolder(path) ? null : disk.localPathOf(path);
    const kind = local === null ? null : await kindAt(local);
    this.#kinds.set(path, kind);
    return kind;
  }
}

async function kindAt(local: string): Promise<Kind | null> {
  const stats = await lstat(toFsPath(local)).catch(() => null);
  if (stats === null) return null;
  if (repositoryFolderName.test(basename(local))) return 'repository';
  const kind = machineFileKindOf(local, stats.isDirectory());
  return kind === 'system' ? null : kind;
}
