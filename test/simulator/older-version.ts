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
  if ('capacity' in command && command.capacity.limits !== undefined) return 32;
  if (command.type === 'locks-requested' && command.ticketed === true) return 3;
  if (command.type === 'job-lock-queued' || command.type === 'results-rejected') return 36;
  if (command.type === 'lock-force-released' && command.node !== undefined) return 38;
  if (command.type === 'job-deleted') return 35;
  if (command.type === 'tasks-taken') return 19;
  if (/^(message|queue|rest|sessions-renewed|job-arranged)/.test(command.type)) return 32;
  if (command.type === 'machine-described') return command.facts.wake === undefined ? 19 : 32;
  if (/^(job-numbered|job-unblocked|inputs-copied)$/.test(command.type)) return 34;
  if (command.type === 'attempts-finished')
    return command.results.some(({ outcome }) => /^(lost|returned)$/.test(outcome.type)) ? 34 : lowestLevel;
  if (command.type !== 'job-submitted') return lowestLevel;
  const has = (...values: unknown[]): boolean => values.some((value) => value !== undefined);
  const { spec } = command;
  if (has(command.number, command.attended, command.blocked)) return 34;
  if (command.taskCount > 100_000 || spec.policy === 'fastest') return 32;
  if (has(spec.messages, spec.cores, spec.memoryBytes, spec.files, spec.atOnce, spec.once, spec.timeoutUsual))
    return 32;
  if (has(spec.eachMachine, spec.after, spec.stopAfter, spec.needs, spec.notOn, spec.prefer, spec.among)) return 19;
  if (has(spec.assign, command.lacking, command.signature)) return 19;
  return spec.priority === undefined ? lowestLevel : 3;
}

/** From this level on, a renewal may be acknowledged without a log entry. */
export const unloggedRenewalsLevel = 36;

const entryLevel = (entry: Entry<LoggedRequest>): number =>
  entry.type === 'payload'
    ? Math.max(entry.payload.role === undefined ? lowestLevel : 32, expectedFeatureLevel(entry.payload.request.command))
    : lowestLevel;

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
      return unloggedRenewalsLevel > level;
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
