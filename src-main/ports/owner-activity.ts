/** User activity and power state, as reported by the desktop app. */
export interface DesktopActivity {
  /** Seconds since the last keyboard or mouse input; null if the system does not report it. */
  readonly idleSeconds: number | null;
  readonly isOnBattery: boolean;
}

/** Signals that the machine's own users need it. Null means unknown. */
export interface OwnerActivityProbe {
  isOnBattery(): Promise<boolean | null>;
  /** Whether a user is active at the keyboard, the mouse or a remote terminal, or was in the last few minutes. */
  isUserActive(): Promise<boolean | null>;
  /** Calls `listener` when a user may have returned, on systems that report this. Returns an unsubscribe function. */
  follow(listener: () => void): () => void;
}
