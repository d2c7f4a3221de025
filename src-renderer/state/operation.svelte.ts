import { onDestroy, untrack } from 'svelte';
import { failureOf } from '../../shared/contract/client.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { t, translated } from '../../shared/language/i18n.ts';
import { useApp } from './app.svelte.ts';
import type { Notices } from './notices.svelte.ts';
import { holdingButton } from './single-press.ts';

/**
 * The state of what a form or button has asked the node to do, for showing it in place. A failure that comes after the
 * form has gone becomes a notice. Create it while a component initialises.
 */
export class Operation {
  busy = $state(false);
  failure = $state.raw<Failure | null>(null);
  readonly #notices: Pick<Notices, 'bad'>;
  #isShown = true;

  constructor(notices: Pick<Notices, 'bad'> = useApp().notices, onGone: (callback: () => void) => void = onDestroy) {
    this.#notices = notices;
    onGone(() => (this.#isShown = false));
  }

  /** Whether the component still exists. */
  get isShown(): boolean {
    return this.#isShown;
  }

  /** Resolves to whether `work` succeeded. While earlier work is running, it is not started. `title` names it in a notice. */
  async run(work: () => Promise<unknown>, title?: string): Promise<boolean> {
    if (untrack(() => this.busy)) return false;
    this.busy = true;
    this.failure = null;
    try {
      await holdingButton(work);
      return true;
    } catch (error) {
      const failure = failureOf(error);
      if (this.#isShown) this.failure = failure;
      else this.#notices.bad(title === undefined ? failure : withTitle(failure, title), globalThis.document?.hidden);
      return false;
    } finally {
      this.busy = false;
    }
  }
}

const withTitle = (failure: Failure, title: string): Failure => ({
  ...failure,
  message: t('app.outcomeOf', { title, outcome: translated(failure.message) }),
});
