import { readFileSync, writeFileSync } from 'node:fs';
import type { SpawnedProcess } from './spawned-process.ts';

/** The delay avoids the system calls for very short tasks. */
const delayMs = 50;
const processesMax = 256;

/** Makes Linux kill this task rather than the node or the owner's programs when memory runs out: proc_pid_oom_score_adj(5). */
export function preferAsOomVictim(child: SpawnedProcess): void {
  if (process.platform === 'linux') setTimeout(raiseScores, delayMs, child).unref();
}

/** Later children inherit the score; those that exist already need it set. */
function raiseScores(child: SpawnedProcess): void {
  if (child.hasExited()) return;
  const pids = [String(child.pid)];
  for (const pid of pids) {
    try {
      writeFileSync(`/proc/${pid}/oom_score_adj`, '1000');
      if (pids.length < processesMax)
        pids.push(...(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []));
    } catch {
      // The process has exited or changed its user.
    }
  }
}
