import { StoredValue } from './stored-value.svelte.ts';

export interface MessageDraft {
  /** The queue, topic, mailbox, record or path that the text is for. */
  readonly name: string;
  /** The id of the machine that it is for; empty if the form has no such choice. */
  readonly machine: string;
  readonly text: string;
  /** An idempotency key: it stays the same while the draft does. */
  readonly key: string;
  /** The name that was open on the page when the draft was last edited. */
  readonly editedAt: string | null;
}

/** The drafts of one message form, until each is sent or cancelled. */
export class MessageDrafts {
  static readonly #byForm = new Map<string, MessageDrafts>();
  readonly #stored: StoredValue<readonly MessageDraft[]>;

  private constructor(form: string) {
    this.#stored = new StoredValue('sessionStorage', 'messages', form);
  }

  /** A form that is opened again shares its drafts with the earlier one, whose message may still be on its way. */
  static of(swarm: string, form: string): MessageDrafts {
    const key = `${swarm}.${form}`;
    const drafts = MessageDrafts.#byForm.get(key) ?? new MessageDrafts(key);
    MessageDrafts.#byForm.set(key, drafts);
    return drafts;
  }

  /** The latest draft that belongs to the name that is open, or the latest of all if none is. */
  at(opened: string | null): MessageDraft | undefined {
    return this.#stored.value?.findLast(
      ({ name, editedAt }) => opened === null || editedAt === opened || name === opened,
    );
  }

  edit(draft: MessageDraft, change: Partial<MessageDraft>): MessageDraft {
    const edited = { ...draft, ...change, key: crypto.randomUUID() };
    this.#stored.value = [...this.#without(draft), edited];
    return edited;
  }

  /** Does nothing if the draft has been edited since: that is the next message. */
  remove(draft: MessageDraft): void {
    this.#stored.value = this.#without(draft);
  }

  #without({ key }: MessageDraft): readonly MessageDraft[] {
    return (this.#stored.value ?? []).filter((other) => other.key !== key);
  }
}
