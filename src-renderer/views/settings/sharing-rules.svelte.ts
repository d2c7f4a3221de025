import type { Policy, PolicyChange } from '../../../shared/contract/peers.ts';
import type { SandboxConfig, SandboxState } from '../../../shared/contract/sandbox.ts';
import { useApp } from '../../state/app.svelte.ts';
import type { PolledValue } from '../../state/polled-value.svelte.ts';
import { pollSandbox } from '../../state/sandbox-state.ts';
import { emptyPolicy, toPolicyChange, type PolicyEdit } from './policy-edit.ts';
import { questionBefore, type Access, type AccessQuestion } from './wider-access.ts';

type SandboxEdit = Partial<SandboxConfig> & { readonly download?: true };

/**
 * This machine's policy and sandbox, for controls whose changes apply at once. A change that allows others more waits
 * until `question` is answered. Create it while a component initialises.
 */
export class SharingRules {
  question = $state.raw<(AccessQuestion & { readonly answer: (isAllowed: boolean) => void }) | null>(null);
  readonly #app = useApp();
  readonly #stored: PolledValue<Policy>;
  readonly #storedSandbox = pollSandbox();
  readonly #onsaved: () => void;
  /** The edits that are being confirmed or saved. If one is not saved, its control shows the stored setting again. */
  #pending = $state.raw<readonly PolicyEdit[]>([]);
  #pendingSandbox = $state.raw<SandboxEdit | null>(null);
  /** Edits are sent one after the other, because each starts from the one before. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(stored: PolledValue<Policy>, onsaved: () => void) {
    this.#stored = stored;
    this.#onsaved = onsaved;
  }

  get shown(): Policy {
    return Object.assign({ ...(this.#stored.value ?? emptyPolicy) }, ...this.#pending);
  }

  /** Null until the node has answered. */
  get shownSandbox(): SandboxState | null {
    return this.#storedSandbox.value && { ...this.#storedSandbox.value, ...this.#pendingSandbox };
  }

  /** What the node has last reported, without any pending edit. */
  get isSandboxed(): boolean {
    return this.#storedSandbox.value?.on === true;
  }

  get isChangingSandbox(): boolean {
    return this.#pendingSandbox !== null;
  }

  /** Resolves to whether the edit was saved. `anew` are saved jobs that the owner has reviewed and allowed already. */
  async change(edit: PolicyEdit, anew?: PolicyChange['anew']): Promise<boolean> {
    const change = { ...toPolicyChange(this.shown, edit), ...(anew && { anew }) };
    const before = this.#access;
    this.#pending = [...this.#pending, edit];
    const isConfirmed = anew !== undefined || (await this.#confirm(before));
    const isSaved = isConfirmed && (await this.#save(change));
    this.#pending = this.#pending.filter((each) => each !== edit);
    return isSaved;
  }

  async changeSandbox(edit: SandboxEdit): Promise<void> {
    const before = this.#access;
    this.#pendingSandbox = edit;
    if (await this.#confirm(before)) {
      const saved = await this.#app.notices.attempt(() => this.#app.client.sandbox.set(edit));
      this.#storedSandbox.refresh(saved);
      if (saved !== null) this.#onsaved();
    }
    this.#pendingSandbox = null;
  }

  get #access(): Access {
    return { ...this.shown, sandbox: this.shownSandbox ?? { on: false, network: false } };
  }

  /** Asks if what is shown now allows more than `before`. */
  async #confirm(before: Access): Promise<boolean> {
    const nameOf = (id: string): string => this.#app.peers.view?.peers.find((peer) => peer.id === id)?.name ?? id;
    const question = questionBefore(before, this.#access, nameOf);
    if (question === null) return true;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    this.question = { ...question, answer: resolve };
    const isAllowed = await promise;
    this.question = null;
    return isAllowed;
  }

  async #save(change: PolicyChange): Promise<boolean> {
    const saving = this.#queue.then(() => this.#app.notices.attempt(() => this.#app.client.policy.set(change)));
    this.#queue = saving;
    const saved = await saving;
    this.#stored.refresh(saved);
    if (saved !== null) this.#onsaved();
    return saved !== null;
  }
}
