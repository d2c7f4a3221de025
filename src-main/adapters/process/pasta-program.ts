/** Chooses between the system's `pasta` and one that Skein has downloaded. */
import { execFile } from 'node:child_process';
import type { PastaNeed } from '../../ports/sandbox.ts';

/** That of 2023 lets a connection to a closed port time out, and does not tell its version. */
const goodSinceYear = 2_025;
const versionMsMax = 60_000;

interface PastaChoice {
  readonly program: string;
  readonly need: PastaNeed | null;
}

/** A recent one of the system comes first, because it gets the system's updates. */
export async function choosePasta(downloaded: string | null): Promise<PastaChoice> {
  const need = await needOfSystem();
  return need === null || downloaded === null ? { program: 'pasta', need } : { program: downloaded, need: null };
}

/** Versions are dates, such as `2025_06_11.0293c6f` or `0.0~git20250503.587980c-2`. */
function needOfSystem(): Promise<PastaNeed | null> {
  return new Promise((resolve) => {
    execFile('pasta', ['--version'], { cwd: '/', timeout: versionMsMax }, (error, stdout) => {
      if (error?.code === 'ENOENT') return resolve('missing');
      // Those of February to May 2025, as in Debian 13, exit before they have flushed their output to a pipe.
      if (error === null && stdout === '') return resolve(null);
      resolve(Number(/^pasta .*?(20\d\d)/m.exec(stdout)?.[1]) >= goodSinceYear ? null : 'outdated');
    });
  });
}
