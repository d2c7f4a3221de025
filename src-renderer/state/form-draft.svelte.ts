import { SvelteMap } from 'svelte/reactivity';
import { mergeList } from '../../shared/domain/merge-list.ts';

type Value = string | number | boolean | null | readonly string[];

const isList = (value: Value): value is readonly string[] => Array.isArray(value);

const isSame = (one: Value, other: Value): boolean =>
  isList(one) && isList(other)
    ? one.length === other.length && one.every((item) => other.includes(item))
    : one === other;

/**
 * A form over stored state that others can change too. It holds only the user's edits; every other field, and every other
 * item of a list, shows what is stored now. Create it while a component initialises.
 */
export class FormDraft<Fields extends Record<keyof Fields, Value>> {
  /** What the form shows. Inputs bind to these. */
  readonly fields = {} as Fields;
  readonly #stored: () => Fields;
  readonly #edits = new SvelteMap<keyof Fields, { readonly base: Value; readonly value: Value }>();

  constructor(stored: () => Fields) {
    this.#stored = stored;
    for (const name of Object.keys(stored()) as (keyof Fields)[])
      Object.defineProperty(this.fields, name, {
        enumerable: true,
        get: () => this.#valueOf(name),
        set: (value: Value) => {
          // Going back to the earlier value is a change if another one has been stored since.
          const base = this.base[name] === value ? stored()[name] : this.base[name];
          this.#edits.set(name, { base, value });
        },
      });
    // An edit that equals the stored value is forgotten, or it would undo a later change.
    $effect(() => {
      for (const name of this.#edits.keys()) if (isSame(this.#valueOf(name), stored()[name])) this.#edits.delete(name);
    });
  }

  /** The stored values from which `fields` differs by exactly the user's edits. */
  get base(): Fields {
    const earlier = [...this.#edits].flatMap(([name, { base }]) => (isList(base) ? [] : [[name, base] as const]));
    return { ...this.#stored(), ...Object.fromEntries(earlier) };
  }

  get isChanged(): boolean {
    return this.#edits.size > 0;
  }

  /** Whether the user has changed any of these fields. */
  has(...names: readonly (keyof Fields)[]): boolean {
    return names.some((name) => this.#edits.has(name));
  }

  discard(): void {
    this.#edits.clear();
  }

  /** Runs `store`, and then forgets the edits, except those made meanwhile. */
  async save(store: () => Promise<unknown>): Promise<void> {
    const sent = [...this.#edits];
    await store();
    for (const [name, edit] of sent) if (this.#edits.get(name) === edit) this.#edits.delete(name);
  }

  #valueOf(name: keyof Fields): Value {
    const stored: Value = this.#stored()[name];
    const { base, value } = this.#edits.get(name) ?? { base: stored, value: stored };
    return isList(base) && isList(value) && isList(stored) ? mergeList(base, value, stored) : value;
  }
}
