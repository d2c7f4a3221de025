import type { MailRecord, MailState } from './mail-state.ts';
import type { MailStore } from './mail-store.ts';

/** Adds the messages of another journal under new numbers. Repeating this after a crash adds none twice. */
export async function importMail(store: MailStore, { letters, outgoing }: MailState): Promise<void> {
  const { state } = store;
  const inInbox = new Set(state.letters.values().map(({ from, key }) => `${from} ${key}`));
  const inOutbox = new Set(state.outgoing.values().map(({ to, key }) => `${to} ${key}`));
  const received = [...letters.values()].filter(({ from, key }) => !inInbox.has(`${from} ${key}`));
  const unsent = [...outgoing.values()].filter(({ to, key, isGivenUp }) => !isGivenUp && !inOutbox.has(`${to} ${key}`));
  let id = state.nextId;
  await store.commit(
    ...received.map((letter): MailRecord => ({ ...letter, type: 'came', id: id++ })),
    ...unsent.map((letter): MailRecord => ({ ...letter, type: 'sending', id: id++ })),
  );
}
