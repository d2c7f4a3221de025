import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { MemberRole } from '../../../shared/domain/member.ts';
import type { NodeTiming } from '../machine/timing.ts';
import type { UptimeRecord } from '../ranks/uptime-record.ts';
import type { Command, LoggedRequest } from '../state-machine/command.ts';
import type { RecoveredNodeData } from './messages.ts';
import { fencesOf } from '../state-machine/fences.ts';

export interface NodeOptions {
  readonly self: { readonly node: NodeId; readonly incarnation: string };
  readonly recovered: RecoveredNodeData;
  /** Uptime observations saved by the previous run of the process. Only a hint, and optional. */
  readonly evidence?: UptimeRecord | null;
  /** Seed for all of this node's random numbers. */
  readonly seed: number;
  readonly members: readonly MemberRole[];
  /** The highest feature level that this node supports; set lower only to simulate an older version. */
  readonly supports?: number;
  readonly timing?: Partial<NodeTiming>;
  /** Wall clock, used for the display timestamps of entries that this node proposes and for counting hours of uptime. */
  readonly wall: () => WallTime;
}

/** Estimates a logged request's size in bytes, never much too low. Only submitted jobs and stored values are large. */
export const estimateRequestBytes = ({ request }: LoggedRequest): number => estimateCommandBytes(request.command);

export const estimateCommandBytes = (command: Command): number =>
  estimateUnfencedBytes(command) + 800 * fencesOf(command).length;

function estimateUnfencedBytes(command: Command): number {
  switch (command.type) {
    case 'job-submitted': {
      const { argv, env, outputs, encrypted } = command.spec;
      const pairs = [...Object.entries(env), ...Object.entries(encrypted?.keys ?? {})];
      return [...argv, ...outputs, ...pairs.flat(), encrypted?.data ?? ''].reduce(
        (bytes, text) => bytes + 2 * text.length,
        2_000,
      );
    }
    case 'kv-transacted':
      return [...command.compares, ...command.thenOperations, ...command.elseOperations].reduce(
        (bytes, step) => bytes + ('value' in step ? 2 * step.value.length : 0) + 200,
        400,
      );
    case 'messages-put':
      return command.messages.reduce((bytes, { body, key }) => bytes + 2 * (body.length + key.length) + 200, 400);
    case 'sessions-renewed':
      return 400 + 16 * command.renewals.length;
    default:
      return 400;
  }
}
