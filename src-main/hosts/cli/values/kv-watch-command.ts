import type { KvChange } from '../../../../shared/contract/kv.ts';
import type { CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { followUntilInterrupted } from '../connection/reconnect.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';

export interface WatchFlags {
  readonly key?: string;
  readonly fromRevision?: string;
}

/** Prints one line (or JSON document) per key change until interrupted. */
export async function watchKeys(context: CliContext, flags: WatchFlags, prefix: string | undefined): Promise<number> {
  const fromRevision = parseIntegerOption('--from-revision', flags.fromRevision, 1, Number.MAX_SAFE_INTEGER);
  let isAnnounced = false;
  await followUntilInterrupted(context, async (client, signal) => {
    const frames = await client.kv.watch({ prefix, key: flags.key, fromRevision }, { signal });
    for await (const { through, changes } of frames) {
      if (!isAnnounced) context.note(`Watching from revision ${fromRevision ?? through + 1}. Press Ctrl+C to stop.`);
      isAnnounced = true;
      for (const change of changes) if (!context.outJson('KvChange', change)) context.outRaw(formatChange(change));
    }
  });
  return exitCodes.interrupted;
}

function formatChange(change: KvChange): string {
  if (change.type === 'removed') return `${change.revision}\t${change.cause}\t${change.key}`;
  const { revision, key, value } = change.entry;
  return `${revision}\tput\t${key}\t${value.replaceAll('\n', '\\n')}`;
}
