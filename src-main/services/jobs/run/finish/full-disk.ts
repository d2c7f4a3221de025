/** Detects that a command failed because this machine's disk was full, rather than through a fault of its own. */
import { open } from 'node:fs/promises';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ProcessExit } from '../../../../ports/process-runner.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { broken } from '../attempt/attempt-outcomes.ts';
import type { FinishContext } from './finish-context.ts';

/** A task that meets a full disk this often, each time after space was freed, probably fills it itself. */
const fillsMax = 3;
const tailBytes = 4_096;

/** Whether the process, which started at `since`, may have been unable to write. */
export async function ranOutOfSpace(
  exit: ProcessExit,
  since: number,
  { disk, folder }: FinishContext,
): Promise<boolean> {
  if ((await disk.wasFullSince(since)) || exit.dropped.stdout + exit.dropped.stderr > 0) return true;
  if (exit.isSilent === true || (exit.type === 'exited' && exit.exitCode === 0)) return false;
  // Compressors and compilers delete their incomplete file, which leaves a little space again.
  const tail = await tailOf(folder.stderr).catch(() => '');
  return /No space left|not enough space|ENOSPC/i.test(tail) && disk.reportNoSpace();
}

async function tailOf(path: string): Promise<string> {
  await using file = await open(path);
  const from = Math.max(0, (await file.stat()).size - tailBytes);
  return (await file.read(Buffer.alloc(tailBytes), 0, tailBytes, from)).buffer.toString();
}

/** Ends the attempt without using up a retry. After `fillsMax` such attempts, the task fails for good. */
export function diskFilledUp({ timesDiskFilled }: FinishContext): AttemptEnd {
  const message = msg('run.diskFilledUp');
  const end =
    timesDiskFilled() + 1 < fillsMax
      ? broken(message, true)
      : broken(msg('run.keepsFillingDisk', { count: fillsMax }), false);
  return { ...end, failure: { code: 'disk-full', message } };
}
