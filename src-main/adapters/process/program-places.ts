import { existsSync } from 'node:fs';
import type { ProgramToStart } from './started-program.ts';

const usualPath = '/bin:/usr/bin';
/** For so long a program that was found is taken to be the first of its name still. */
const knownMs = 100;

/** Looks for programs as `execvp` does, but where their own environment says. */
export class ProgramPlaces {
  #last = { program: '', searched: '', place: '', untilMs: 0 };

  /** Where something of that name is, in the order in which it is to be tried. */
  *of({ argv: [program = ''], cwd, env }: ProgramToStart): Generator<string, undefined> {
    const searched = env['PATH'] ?? usualPath;
    const last = this.#last;
    if (last.program === program && last.searched === searched && performance.now() < last.untilMs) yield last.place;
    if (program === '') return;
    const places = program.includes('/')
      ? [program]
      : searched.split(':').map((folder) => `${folder === '' ? '.' : folder}/${program}`);
    let isSameForAll = true;
    for (const place of places) {
      const isAbsolute = place.startsWith('/');
      isSameForAll &&= isAbsolute;
      if (!existsSync(isAbsolute ? place : `${cwd}/${place}`)) continue;
      if (isSameForAll) this.#last = { program, searched, place, untilMs: performance.now() + knownMs };
      yield place;
    }
  }
}
