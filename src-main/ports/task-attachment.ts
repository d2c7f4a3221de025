import type { AttachChannel } from '../../shared/domain/attach.ts';
import type { LocalSocket } from './local-sockets.ts';

/**
 * Connects to a task that this machine submitted. For `stdio`, waits until it runs. Resolves with null for a channel that
 * carries no data. Throws a FailureError.
 */
export type AttachToTask = (
  selector: string,
  channel: AttachChannel,
  signal: AbortSignal,
) => Promise<LocalSocket | null>;
