import { lowestLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { NodeDurableRecord, NodeMessage } from '../../src-main/core/node/messages.ts';
import type { Entry } from '../../src-main/core/paxos/messages.ts';
import type { Command, LoggedRequest } from '../../src-main/core/state-machine/command.ts';
import { decodeFrame, encodeFrames } from '../../src-main/wire/frame.ts';
import { level39 } from '../released-levels.ts';

/** The commands that need no more than the simulator's oldest level. */
const universal =
  /^(session-|capacity-changed|level-raised|rank|kv-|locks?-(requested|abandoned|released|downgraded)|tasks-assigned|job-lock-queued)/;

/**
 * Returns the feature level that a command needs. Written independently of the product's rule, since that is what is being checked.
 * The coordinator ends delays and releases the locks of former members by itself, in a form that every release understands.
 */
export function expectedFeatureLevel(command: Command): number {
  if (command.type === 'lock-force-released') return command.node === undefined ? lowestLevel : level39;
  if ('capacity' in command && command.capacity.limits !== undefined) return level39;
  return universal.test(command.type) || command.type === 'lock-delay-ended' ? lowestLevel : level39;
}

const entryLevel = (entry: Entry<LoggedRequest>): number =>
  entry.type === 'payload' ? expectedFeatureLevel(entry.payload.request.command) : lowestLevel;

function isNewer(message: NodeMessage, level: number): boolean {
  switch (message.type) {
    case 'accept':
    case 'learn-reply':
      return message.entries.some((entry) => entryLevel(entry) > level);
    case 'promise':
    case 'epoch-promise':
      return message.votes.some(({ entry }) => entryLevel(entry) > level);
    case 'propose':
      return message.requests.some(({ command }) => expectedFeatureLevel(command) > level);
    case 'leases-extended':
      return level39 > level;
    case 'removing':
      return level <= level39;
    default:
      return false;
  }
}

/** Returns the frame as a decoder of that level sees it: without the messages that contain newer features. */
export function decodeAsOlderVersion(frame: Uint8Array, level: number): readonly Uint8Array[] {
  const decoded = decodeFrame(frame);
  if (!decoded.ok || !decoded.value.messages.some((message) => isNewer(message, level))) return [frame];
  return encodeFrames(decoded.value.messages.filter((message) => !isNewer(message, level)));
}

/** Whether a version of that level can read the journal records that a newer one wrote after the snapshot. */
export const isReadableByOlderVersion = (records: readonly NodeDurableRecord[], level: number): boolean =>
  !records.some((record) => 'entries' in record && record.entries.some((entry) => entryLevel(entry) > level));
