import type { Policy, PolicyChange } from '../../../shared/contract/peers.ts';
import { useApp } from '../../state/app.svelte.ts';
import type { PolledValue } from '../../state/polled-value.svelte.ts';
import { emptyPolicy, toPolicyChange, type PolicyEdit } from './policy-edit.ts';

/** This machine's policy, for controls whose changes apply at once. Create it while a component initialises. */
export class SharingRules {
  readonly #app = useApp();
  readonly #stored: PolledValue<Policy>;
  readonly #onsaved: () => void;
  /** The edits that are being saved. If one fails, its control shows the stored setting again. */
  #pending = $state.raw<readonly PolicyEdit[]>([]);
  /** Edits are sent one after the other, because each starts from the one before. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(stored: PolledValue<Policy>, onsaved: () => void) {
    this.#stored = stored;
    this.#onsaved = onsaved;
  }

  get shown(): Policy {
    return Object.assign({ ...(this.#stored.value ?? emptyPolicy) }, ...this.#pending);
  }

  /** Resolves to whether the edit was saved. `anew` are saved jobs to allow in the version that the owner was shown. */
  async change(edit: PolicyEdit, anew?: PolicyChange['anew']): Promise<boolean> {
    const change = { ...toPolicyChange(this.shown, edit), ...(anew && { anew }) };
    this.#pending = [...this.#pending, edit];
    const saving = this.#queue.then(() => this.#app.notices.attempt(() => this.#app.client.policy.set(change)));
    this.#queue = saving;
    const saved = await saving;
    this.#stored.refresh(saved);
    this.#pending = this.#pending.filter((each) => each !== edit);
    if (saved !== null) this.#onsaved();
    return saved !== null;
  }
}
