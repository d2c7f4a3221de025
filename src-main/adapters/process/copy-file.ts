import { resolve } from 'node:path';
import type { CopyFile } from '../../ports/user-files.ts';
import { readCommandOutput } from './command-output.ts';

/** Node's own copy loses Finder's tags, which `cp` keeps. Undefined on other systems. */
export const copyWithFinderTags: CopyFile | undefined = process.platform === 'darwin' ? copyWithCp : undefined;

async function copyWithCp(from: string, to: string): Promise<void> {
  if ((await readCommandOutput(['/bin/cp', '-p', resolve(from), resolve(to)], undefined, copyMsMax)) === null)
    throw new Error(`cp could not copy ${from}`);
}

/** Only ends a copy that hangs. */
const copyMsMax = 6 * 3_600_000;
