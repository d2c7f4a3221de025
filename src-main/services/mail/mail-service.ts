import { randomUUID } from 'node:crypto';
import type { Mailbox, MailMessage, MailView, OutgoingMessage } from '../../../shared/contract/mail.ts';
import { unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { watchIfChanged, type ChangeNotifier } from '../common/live-view.ts';
import { knownName, resolveMember, unnamed, whyGone } from '../common/name-resolution.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { localProvenance } from '../common/provenance.ts';
import type { InboxMessage, OutboxMessage } from './mail-state.ts';
import type { MailStore } from './mail-store.ts';
import type { Mail } from './mail.ts';
import { Mailboxes } from './mailboxes.ts';
import { mailKey } from './mail-key.ts';

const previewCharsMax = 200;

export interface MailDependencies {
  readonly membership: MembershipSet;
  readonly mail: Mail;
}

/** This machine's mail, and its peer if it is in a swarm. */
interface MailContext {
  readonly store: MailStore;
  readonly peer: MailDependencies | null;
}

/** The `mail` API: mailboxes for client programs and users. Only sending needs a swarm. */
export function createMailService(
  holder: PeerHolder<MailDependencies>,
  changes: ChangeNotifier,
  store: MailStore,
): SkeinServices['mail'] {
  const mailboxes = new Mailboxes(store);
  const ready = async (): Promise<MailContext> => {
    await store.ready();
    return { store, peer: holder.current };
  };
  const view = async () => changes.frame(localProvenance, viewOf(await ready(), mailboxes));

  async function* read(box: string, signal: AbortSignal) {
    for await (const next of mailboxes.read(box, signal)) {
      yield typeof next === 'string'
        ? { type: next }
        : { type: 'message' as const, ...messageOf({ store, peer: holder.current }, next) };
      // Without a swarm, no further message can arrive.
      if (next === 'empty' && !signal.aborted && holder.current === null) return;
    }
  }

  return {
    list: view,
    watch: ({ signal }) => changes.watch(view, signal),
    send: ({ to, box, body, isLine, wait, key = randomUUID() }, { signal }) => {
      const { membership, mail } = requirePeer(holder);
      const machine = unwrapResult(resolveMember(membership, to));
      return mail.outgoing.send(
        machine,
        { key: mailKey(box, key), box, body, isLine },
        { waitsIndefinitely: wait, signal },
      );
    },
    withdraw: async ({ id }) => {
      const { peer } = await ready();
      if (!store.state.outgoing.has(id))
        throw failureError('not-found', msg('messaging.noPendingMessage', { id }), msg('messaging.mayHaveArrived'));
      await (peer === null ? store.commit({ type: 'sent', id }) : peer.mail.outgoing.withdraw(id));
      return {};
    },
    show: async (input) => messagesOf(await ready(), input),
    watchOne: (input, { signal }) =>
      watchIfChanged(changes, async () => changes.frame(localProvenance, messagesOf(await ready(), input)), signal),
    read: async function* ({ box }, { signal }) {
      if (holder.current === null) yield* read(box, signal);
      if (!signal.aborted) yield* fromEachPeer(holder, signal, (_peer, until) => read(box, until));
    },
    confirm: async ({ id }) => {
      await store.ready();
      const letter = store.state.letters.get(id);
      await mailboxes.remove(letter === undefined ? [] : [letter]);
      return {};
    },
    clear: async ({ box, id }) => {
      await store.ready();
      const letters = [...(store.state.boxes.get(box)?.letters.values() ?? [])];
      return { count: await mailboxes.remove(letters.filter((letter) => id === undefined || letter.id === id)) };
    },
  };
}

function viewOf(context: MailContext, mailboxes: Mailboxes): Unrendered<MailView> {
  const { state } = context.store;
  const boxes = [...state.boxes].map(([name, { messages, bytes, letters, from }]): Mailbox => {
    const [oldest] = letters.values();
    const senders = Array.from(from, ([node, amount]) => ({
      machine: machineOf(context, node),
      messages: amount.messages,
    }));
    return { name, messages, bytes, oldestAt: oldest?.at ?? 0, from: senders, isRead: mailboxes.hasReader(name) };
  });
  const outbox = Array.from(state.outgoing.values(), (letter): Unrendered<OutgoingMessage> => {
    const { id, to, box, body, at } = letter;
    const obstacle = whyUndeliverable(context, letter);
    const reason = obstacle ?? context.peer?.mail.outgoing.reasonFor(letter) ?? '';
    const bytes = Buffer.byteLength(body);
    const preview = body.length > previewCharsMax ? `${body.slice(0, previewCharsMax).toWellFormed()}…` : body;
    return { id, to: machineOf(context, to), box, preview, bytes, at, isGivenUp: obstacle !== null, reason };
  });
  return { boxes: boxes.toSorted((left, right) => (left.name < right.name ? -1 : 1)), outbox };
}

/** Why no delivery is attempted; null if it is. */
function whyUndeliverable(context: MailContext, { to, isGivenUp }: OutboxMessage): Text | null {
  if (isGivenUp) return msg('messaging.givenUpEarlier');
  const membership = context.peer?.membership;
  if (membership?.isMember(to) === true) return null;
  if (membership?.formerMember(to) !== undefined) return whyGone(membership, to).message;
  return msg('messaging.notInSameSwarm', { machine: machineOf(context, to).name });
}

function messagesOf(
  context: MailContext,
  { box, limit, newestFirst }: Parameters<SkeinServices['mail']['show']>[0],
): { messages: MailMessage[] } {
  const letters = [...(context.store.state.boxes.get(box)?.letters.values() ?? [])];
  const ordered = newestFirst ? letters.toReversed() : letters;
  return { messages: ordered.slice(0, limit).map((letter) => messageOf(context, letter)) };
}

const messageOf = (context: MailContext, { id, from, at, body, isLine }: InboxMessage): MailMessage => ({
  id,
  at,
  body,
  ...(isLine === true && { isLine }),
  from: machineOf(context, from),
});

function machineOf({ store, peer }: MailContext, id: NodeId): MailMessage['from'] {
  const current = peer === null ? undefined : knownName(peer.membership, id);
  return { id, name: current ?? store.state.names.get(id) ?? unnamed(id) };
}
