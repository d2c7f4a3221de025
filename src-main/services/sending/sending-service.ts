import { isAbsolute, resolve } from 'node:path';
import type { UserTransfer, SendingView } from '../../../shared/contract/sending.ts';
import { readableName } from '../../../shared/domain/file-name-encoding.ts';
import { unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import { isTransferFinished } from '../../../shared/domain/user-transfer.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { StoredTransfer } from '../../formats/job-records.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { listAndWatch, type ChangeNotifier } from '../common/live-view.ts';
import { knownName, resolveMember, nodeRef } from '../common/name-resolution.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { localProvenance } from '../common/provenance.ts';
import { selectFiles } from '../files/inputs/file-selection.ts';
import type { BrowserUploads } from '../files/inputs/browser-uploads.ts';
import { sentFilesMax } from './file-list.ts';
import type { TransferPayload } from './transfer-outbox.ts';
import type { Sending } from './sending.ts';

type Content = Parameters<SkeinServices['sending']['send']>[0]['content'];

export interface SendingDependencies {
  readonly membership: MembershipSet;
  readonly store: ContentStore;
  readonly sending: Sending;
  readonly browserUploads: BrowserUploads;
}

/** The `sending` API: files and texts that users send each other. */
export function createSendingService(
  holder: PeerHolder<SendingDependencies>,
  changes: ChangeNotifier,
): SkeinServices['sending'] {
  const view = () => {
    const peer = holder.current;
    return changes.frame(localProvenance, peer === null ? emptyView : viewOf(peer));
  };
  return {
    ...listAndWatch(holder, changes, view),
    send: async ({ to, content, wait }) => {
      const peer = requirePeer(holder);
      const machine = unwrapResult(resolveMember(peer.membership, to));
      const { outbox } = peer.sending;
      outbox.check(machine, wait);
      return { id: await outbox.send(machine, await resolvePayload(peer, content)) };
    },
    accept: async ({ id, always }) => {
      await requirePeer(holder).sending.inbox.accept(id, always);
      return { id };
    },
    decline: async ({ id }) => {
      await requirePeer(holder).sending.inbox.decline(id);
      return { id };
    },
    cancel: async ({ id }) => {
      const { sending } = requirePeer(holder);
      requireTransfer(sending.transfers.get(id), id);
      await sending.outbox.cancel(id);
      return { id };
    },
    see: async ({ id }) => {
      const { transfers } = requirePeer(holder).sending;
      requireTransfer(transfers.get(id), id);
      await transfers.change(id, { seen: true });
      return { id };
    },
    forget: async ({ id }) => {
      const { transfers } = requirePeer(holder).sending;
      if (!isTransferFinished(requireTransfer(transfers.get(id), id).shown.state))
        throw failureError('precondition-failed', msg('transfer.unfinished'), msg('transfer.cancelOrDecline'));
      // The rest of the record is retained for a while, because the sender may not know yet that the transfer arrived.
      await transfers.change(id, { forgotten: true, seen: true, text: null });
      return { id };
    },
    trust: async ({ machine, always }) => {
      const peer = requirePeer(holder);
      await peer.sending.transfers.trust(unwrapResult(resolveMember(peer.membership, machine)), always);
      return { always: viewOf(peer).always };
    },
  };
}

const emptyView: Unrendered<SendingView> = { parcels: [], always: [] };

function viewOf({ membership, sending: { transfers } }: SendingDependencies): Unrendered<SendingView> {
  const shown = transfers.list().filter(({ forgotten }) => !forgotten);
  return {
    parcels: shown.map(({ shown: parcel }): Unrendered<UserTransfer> => ({
      ...parcel,
      // The sender of a text may belong to an earlier swarm.
      machine: { ...parcel.machine, name: knownName(membership, nodeId(parcel.machine.id)) ?? parcel.machine.name },
      names: parcel.names.map(readableName),
      paths: parcel.paths.map(readableName),
    })),
    always: [...transfers.always].map((id) => nodeRef(membership, id)),
  };
}

function requireTransfer(parcel: StoredTransfer | null, id: number): StoredTransfer {
  if (parcel !== null && !parcel.forgotten) return parcel;
  throw failureError('not-found', msg('transfer.noSuchTransfer', { id }), msg('transfer.seeInbox'));
}

/** Selects the files to send. Throws a FailureError that names what is missing. */
async function resolvePayload(
  { store, browserUploads }: SendingDependencies,
  content: Content,
): Promise<TransferPayload> {
  if (content.type === 'text') return content;
  const options = { statReader: store.statReader, includesFolderContents: true, filesMax: sentFilesMax, byName: true };
  if (content.type === 'upload') {
    const cwd = browserUploads.folderOf(content.upload);
    const selection = unwrapResult(
      await selectFiles(await browserUploads.namesIn(content.upload), { ...options, cwd }),
    );
    return { type: 'files', selection, spare: () => browserUploads.remove(content.upload) };
  }
  const { paths, name } = content;
  if (!isAbsolute(content.cwd)) throw failureError('bad-input', msg('transfer.notAbsolute', { cwd: content.cwd }));
  const selection = unwrapResult(await selectFiles(paths, { ...options, cwd: resolve(content.cwd) }));
  if (name === undefined) return { type: 'files', selection };
  const [only, second] = selection.entries;
  if (only?.type !== 'file' || second !== undefined) throw failureError('bad-input', msg('transfer.nameNeedsOneFile'));
  return { type: 'files', selection: { ...selection, entries: [{ ...only, path: name }] } };
}
