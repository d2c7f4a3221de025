import { existsSync } from 'node:fs';
import type { SpawnSpec } from './spawned-process.ts';

const defaultPath = '/bin:/usr/bin';
/** How long a PATH lookup is cached. */
const cacheMs = 100;

/** Looks up executables as `execvp` does, but in the PATH of the new process's environment. */
export class PathLookup {
  #last = { program: '', searched: '', place: '', untilMs: 0 };

  /** Yields the existing files with the command's name, in the order in which to try them. */
  *candidates({ argv: [program = ''], cwd, env }: SpawnSpec): Generator<string, undefined> {
    const searched = env['PATH'] ?? defaultPath;
    const last = this.#last;
    if (last.program === program && last.searched === searched && performance.now() < last.untilMs) yield last.place;
    if (program === '') return;
    const paths = program.includes('/')
      ? [program]
      : searched.split(':').map((folder) => `${folder === '' ? '.' : folder}/${program}`);
    let isCacheable = true;
    for (const place of paths) {
      const isAbsolute = place.startsWith('/');
      isCacheable &&= isAbsolute;
      if (!existsSync(isAbsolute ? place : `${cwd}/${place}`)) continue;
      if (isCacheable) this.#last = { program, searched, place, untilMs: performance.now() + cacheMs };
      yield place;
    }
  }
}
