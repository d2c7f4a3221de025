import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { languageNames } from '../../../shared/language/languages.ts';
import { renameFileSync } from '../../os/single-files.ts';

/** A damaged field gets its default, and the fields of a later version are kept. */
const schema = z.looseObject({
  /** Null to follow the system. The page stores this and `muted`, and sends copies for the time without a page. */
  language: z.catch(z.nullable(z.enum(languageNames)), null),
  muted: z.catch(z.array(z.string()), []),
  bounds: z.catch(z.nullable(z.object({ x: z.int32(), y: z.int32(), width: z.int32(), height: z.int32() })), null),
  isMaximized: z.catch(z.boolean(), false),
  zoomLevel: z.catch(z.number(), 0),
  /** The user has been told of every lock that was lost up to this time. */
  lostLocksReportedAt: z.catch(z.number(), () => Date.now()),
  hasExplainedClosing: z.catch(z.boolean(), false),
});
type Values = z.infer<typeof schema>;

/** What the app remembers, in its Electron profile. */
export class Preferences {
  /** Up to Skein 0.5, the user's choices were only in the page's storage. */
  readonly areOnlyInPage: boolean;
  readonly #file: string;
  #values: Values;

  constructor(profile: string) {
    this.#file = join(profile, 'desktop.json');
    this.areOnlyInPage = !existsSync(this.#file) && existsSync(join(profile, 'Local Storage'));
    try {
      this.#values = schema.parse(JSON.parse(readFileSync(this.#file, 'utf8')));
    } catch {
      this.#values = schema.parse({});
    }
  }

  get values(): Readonly<Values> {
    return this.#values;
  }

  /** Synchronous, because the app may be about to exit. */
  set(change: Partial<Values>): void {
    this.#values = { ...this.#values, ...change };
    try {
      writeFileSync(`${this.#file}.new`, JSON.stringify(this.#values));
      renameFileSync(`${this.#file}.new`, this.#file);
    } catch (error) {
      console.warn('the preferences could not be saved:', error);
    }
  }
}
