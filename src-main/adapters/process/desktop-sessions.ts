import { readCommandOutput } from './command-output.ts';
import { hasLogind, subscribeToLogind } from './logind-signals.ts';

/** The logind signals that may mean that a user has become active. */
const activitySignals = /'IdleHint'|\.SessionNew /;
/** How long logind's answer is cached while its signals are received, and while they are not. */
const cacheMsWithSignals = 60_000;
const cacheMsWithoutSignals = 1_000;

/**
 * Detects an active desktop user through logind's `IdleHint` (org.freedesktop.login1(5)). Desktops report activity at
 * once, and idleness after a few minutes.
 */
export class DesktopSessions {
  readonly #path: string | undefined;
  readonly #hasLogind: boolean;
  #cached: { readonly at: number; readonly isUsed: Promise<boolean> } | null = null;
  #isSubscribed = false;

  /** `path` overrides PATH, for tests. */
  constructor(path?: string) {
    this.#path = path;
    this.#hasLogind = path !== undefined || hasLogind();
  }

  async isUsed(): Promise<boolean> {
    if (!this.#hasLogind) return false;
    const now = performance.now();
    if (
      this.#cached === null ||
      now - this.#cached.at >= (this.#isSubscribed ? cacheMsWithSignals : cacheMsWithoutSignals)
    )
      this.#cached = { at: now, isUsed: this.#query() };
    return this.#cached.isUsed;
  }

  follow(onChange: () => void): () => void {
    if (!this.#hasLogind) return () => undefined;
    this.#isSubscribed = true;
    const unsubscribe = subscribeToLogind({
      path: this.#path,
      onSignal: (line) => {
        if (!activitySignals.test(line)) return;
        this.#cached = null;
        onChange();
      },
      failed: () => (this.#isSubscribed = false),
    });
    return () => {
      this.#isSubscribed = false;
      unsubscribe();
    };
  }

  async #query(): Promise<boolean> {
    const list = (await readCommandOutput(['loginctl', 'list-sessions', '--no-legend'], this.#path)) ?? '';
    const ids = list.split('\n').flatMap((line) => line.trim().split(/\s+/)[0] || []);
    if (ids.length === 0) return false;
    const wanted = ['Type', 'Class', 'State', 'IdleHint'].map((name) => `--property=${name}`);
    const sessions = (await readCommandOutput(['loginctl', 'show-session', ...wanted, ...ids], this.#path)) ?? '';
    return sessions.split('\n\n').some(isUsedSession);
  }
}

/** Only graphical sessions report their own idle state. */
function isUsedSession(text: string): boolean {
  const lines = new Set(text.split('\n').map((line) => line.trim()));
  const isGraphical = ['x11', 'wayland', 'mir'].some((type) => lines.has(`Type=${type}`));
  return isGraphical && lines.has('Class=user') && !lines.has('State=closing') && lines.has('IdleHint=no');
}
