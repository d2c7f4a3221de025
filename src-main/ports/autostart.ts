import type { AutostartOutcome } from '../../shared/domain/autostart.ts';

/** Controls whether the operating system starts Skein when the user logs in. */
export interface AutostartSetting {
  /** Returns null if autostart is not available. */
  isOn(): Promise<boolean | null>;
  /** Throws a FailureError with the system's message. */
  setEnabled(on: boolean): Promise<void>;
  /** Turns it on unless the user has set it. Null if this node must leave it alone. Never throws. */
  ensure(): Promise<AutostartOutcome | null>;
}
