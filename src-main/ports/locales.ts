import type { Locale } from '../../shared/domain/locale.ts';

/** The locales of this machine. */
export interface Locales {
  /** The name of one that reads UTF-8, and has the numbers of the C locale. */
  readonly fallback: string;
  /** Replaces the locales that this machine lacks by the fallback. */
  usable(locale: Locale): Promise<Locale>;
  /** That of the user's session. */
  ofSession(): Promise<Locale>;
}
