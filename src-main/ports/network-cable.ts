/**
 * A simulated network cable, for outage drills. While it is pulled, none of Skein's traffic enters or leaves this
 * machine. Peers are not notified: they see silence, as in a real network failure.
 */
export interface Cable {
  /** The time until the cable reconnects by itself; null while it is connected. */
  readonly leftMs: number | null;
  /**
   * Disconnects for `forMs`, at most `cablePullMsMax`. Calling it again replaces the remaining time. Does not outlast this
   * process.
   */
  pull(forMs: number): void;
  plugIn(): void;
  onChange(listener: () => void): () => void;
}
