import { lowestLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { NodeDurableRecord, NodeMessage } from '../../src-main/core/node/messages.ts';
import type { Entry } from '../../src-main/core/paxos/messages.ts';
import type { Command, LoggedRequest } from '../../src-main/core/state-machine/command.ts';
import { decodeFrame, encodeFrames } from '../../src-main/wire/frame.ts';

/**
 * Returns the feature level that introduced a command. Written independently of the product's rule, since that is what
 * is being checked.
 */
export function expectedFeatureLevel(command: Command): number {
  if ('capacity' in command && command.capacity.limits !== undefined) return 21;
  if (command.type === 'locks-requested' && command.ticketed === true) return 3;
  if (command.type === 'messages-put' && command.messages.some(({ large }) => large !== undefined)) return 13;
  if (command.type === 'messages-claimed') return 15;
  if (/^(message|queue|rest)/.test(command.type)) return 10;
  if (command.type === 'tasks-taken') return 11;
  if (command.type === 'machine-described') return command.facts.wake === undefined ? 14 : 21;
  if (command.type === 'sessions-renewed') return 28;
  if (/^(job-numbered|job-unblocked|inputs-copied)$/.test(command.type)) return 33;
  if (
    command.type === 'attempts-finished' &&
    command.results.some(({ outcome }) => /^(lost|returned)$/.test(outcome.type))
  )
    return 33;
  if (command.type === 'job-arranged') return 20;
  if (command.type !== 'job-submitted') return lowestLevel;
  if ([command.number, command.attended, command.blocked].some((value) => value !== undefined)) return 33;
  if (command.taskCount > 100_000) return command.spec.outputs.length === 0 ? 23 : 27;
  const { atOnce, once, timeoutUsual, cores, memoryBytes, files } = command.spec;
  if ([cores, memoryBytes, files].some((value) => value !== undefined)) return 22;
  if (command.spec.policy === 'fastest') return 20;
  if ([atOnce, once, timeoutUsual].some((value) => value !== undefined)) return 20;
  if (command.spec.eachMachine !== undefined) return 19;
  if (command.spec.after !== undefined) return 18;
  if (command.spec.stopAfter !== undefined) return 17;
  const { needs, notOn, prefer } = command.spec;
  if ([needs, notOn, prefer].some((asked) => asked !== undefined)) return 16;
  if (command.spec.messages !== undefined) return 15;
  if (command.lacking !== undefined) return 12;
  if (command.spec.assign !== undefined) return 11;
  if (command.signature !== undefined) return 9;
  if (command.spec.among !== undefined) return 4;
  return command.spec.priority === undefined ? lowestLevel : 2;
}

const isNewer = (command: Command): boolean => expectedFeatureLevel(command) > lowestLevel;

const entryIsNewer = (entry: Entry<LoggedRequest>): boolean =>
  entry.type === 'payload' && (entry.payload.role !== undefined || isNewer(entry.payload.request.command));

function messageIsNewer(message: NodeMessage): boolean {
  switch (message.type) {
    case 'accept':
    case 'learn-reply':
      return message.entries.some(entryIsNewer);
    case 'promise':
    case 'epoch-promise':
      return message.votes.some(({ entry }) => entryIsNewer(entry));
    case 'propose':
      return message.requests.some(({ command }) => isNewer(command));
    default:
      return false;
  }
}

/** Returns the frame as a level 1 decoder sees it: without the messages that contain newer features. */
export function decodeAsOlderVersion(frame: Uint8Array): readonly Uint8Array[] {
  const decoded = decodeFrame(frame);
  if (!decoded.ok || !decoded.value.messages.some(messageIsNewer)) return [frame];
  return encodeFrames(decoded.value.messages.filter((message) => !messageIsNewer(message)));
}

/** Whether a level 1 version can read the journal records that a newer one wrote after the snapshot. */
export const isReadableByOlderVersion = (records: readonly NodeDurableRecord[]): boolean =>
  !records.some((record) => 'entries' in record && record.entries.some(entryIsNewer));
