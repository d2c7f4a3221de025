import { mkdirSync, readdirSync, renameSync } from 'node:fs';
import type { Passed, Passing } from '../../../ports/content-store.ts';
import { strip, takeBack } from './marks.ts';

/** For a thread that may wait for the system. What fails is left to whoever removes the one folder and makes the other. */
export function passOn({ from, to }: Passing): Passed {
  try {
    strip(from.work, new Map());
    if (readdirSync(from.root).length === 1) {
      takeBack(from.root);
      renameSync(from.root, to.root);
      return 'root';
    }
    mkdirSync(to.root, { mode: 0o700 });
    renameSync(from.work, to.work);
    return 'work';
  } catch {
    return 'nothing';
  }
}
