import { isDeepStrictEqual } from 'node:util';
import type { ChangeLine, FileVersion, Version } from '../../../formats/change-log.ts';

/** Files with the same content may all differ in their times, so the search for an equal version has to end. */
const versionsPerContentMax = 4;

/** A log names the version of a renamed file five times, and twice more for each undo. This keeps equal versions in memory only once. */
export class VersionPool {
  readonly #byHash = new Map<string, readonly FileVersion[]>();

  /** Replaces the versions in a line that has just been parsed by equal ones from earlier lines. */
  share(line: ChangeLine): ChangeLine {
    if (line.kind === 'placed') {
      line.before &&= this.#shared(line.before);
      line.after &&= this.#shared(line.after);
    } else if (line.kind === 'undone') {
      line.from &&= this.#shared(line.from);
    } else if (line.kind === 'deleted') {
      for (const file of line.files) file.given = this.#shared(file.given);
      for (const move of line.moves ?? []) move.given = this.#sharedFile(move.given);
      for (const result of line.results) result.version &&= this.#shared(result.version);
    }
    return line;
  }

  #shared(version: Version): Version {
    return version.type === 'file' ? this.#sharedFile(version) : version;
  }

  #sharedFile(version: FileVersion): FileVersion {
    const known = this.#byHash.get(version.hash) ?? [];
    const equal = known.find((other) => isDeepStrictEqual(other, version));
    if (equal === undefined) this.#byHash.set(version.hash, known.slice(1 - versionsPerContentMax).concat([version]));
    return equal ?? version;
  }
}
