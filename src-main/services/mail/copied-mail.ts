import { dirname, join } from 'node:path';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { records } from '../../formats/records.ts';
import { StoredRecord } from '../../store/record.ts';
import type { InboxMessage, MailRecord } from './mail-state.ts';
import type { MailStore } from './mail-store.ts';

/**
 * Moves the mail of a cloned machine into a file, since its original reads and sends the same messages. Returns a notice
 * that names the file; empty if there was no mail. Throws a FailureError on disk errors.
 */
export async function setCopiedMailAside(store: MailStore, home: string, at: number): Promise<Text> {
  await store.ready();
  const { letters, outgoing, names } = store.state;
  const unread = [...letters.values()];
  const undelivered = [...outgoing.values()];
  if (unread.length + undelivered.length === 0) return '';

  const describe = (node: NodeId, letter: Omit<InboxMessage, 'from'>) => ({
    machine: names.get(node) ?? node,
    box: letter.box,
    at: new Date(letter.at).toISOString(),
    body: letter.body,
  });
  const folder = join(home, dirname(records.copiedMail.file));
  const file = new StoredRecord(records.copiedMail, folder, { key: String(at) });
  await file.write({
    unread: unread.map((letter) => describe(letter.from, letter)),
    undelivered: undelivered.map((letter) => describe(letter.to, letter)),
  });
  await store.commit(...unread.map(({ id }): MailRecord => ({ type: 'gone', id })));
  await store.commit(...undelivered.map(({ id }): MailRecord => ({ type: 'sent', id })));
  return msg('messaging.copiedMailSetAside', { path: file.path });
}
