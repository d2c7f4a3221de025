/** Rows of the messaging benchmark: service calls, topics, queues and port forwarding. */
export const talkRowNames = ['call', 'calls', 'http', 'post', 'posts', 'queue', 'waiting', 'forward'] as const;
export type TalkRow = (typeof talkRowNames)[number];

export interface TalkOptions {
  readonly rows: readonly TalkRow[];
  readonly rivals: boolean;
  readonly rounds: number;
  readonly sliceMs: number;
  /** Bytes to send through a forwarded port. */
  readonly bytes: number;
  /** Folder for CPU profiles of the node processes, or null for no profiling. */
  readonly profiles: string | null;
}
