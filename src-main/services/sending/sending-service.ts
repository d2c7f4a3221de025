import { isAbsolute, resolve } from 'node:path';
import type { Parcel, SendingView } from '../../../shared/contract/sending.ts';
import { readableName } from '../../../shared/domain/file-names.ts';
import { FailureError, fail, valueOf } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import { isOver } from '../../../shared/domain/parcel.ts';
import type { SkeinServices } from '../../api/services.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Changes } from '../common/live-view.ts';
import { memberNamed, nodeRef } from '../common/names.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { selectFiles } from '../files/file-selection.ts';
import type { Uploads } from '../files/uploads.ts';
import { filesMax } from './file-list.ts';
import type { Load } from './outbox.ts';
import type { KeptParcel } from './parcels.ts';
import type { Sending } from './sending.ts';

type Content = Parameters<SkeinServices['sending']['send']>[0]['content'];

export interface SendingDependencies {
  readonly membership: MembershipSet;
  readonly store: ContentStore;
  readonly sending: Sending;
  readonly uploads: Uploads;
}

/** Files and texts that people send each other. */
export function createSendingService(
  holder: PeerHolder<SendingDependencies>,
  changes: Changes,
): SkeinServices['sending'] {
  const view = () => {
    const peer = holder.current;
    // This machine's own truth: no coordinator is asked for it.
    const provenance = { consistency: 'local' as const, ageMs: 0, slot: 0 };
    return { sequence: changes.sequence, provenance, view: peer === null ? nothing : viewOf(peer) };
  };
  return {
    list: async () => {
      requirePeer(holder);
      return view();
    },
    watch: ({ signal }) => changes.watch(view, signal),
    send: async ({ to, content, wait }) => {
      const peer = requirePeer(holder);
      const machine = valueOf(memberNamed(peer.membership, to));
      const { outbox } = peer.sending;
      outbox.check(machine, wait);
      return { id: await outbox.send(machine, await loadOf(peer, content)) };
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
      known(sending.parcels.get(id), id);
      await sending.outbox.cancel(id);
      return { id };
    },
    see: async ({ id }) => {
      const { parcels } = requirePeer(holder).sending;
      known(parcels.get(id), id);
      await parcels.change(id, { seen: true });
      return { id };
    },
    forget: async ({ id }) => {
      const { parcels } = requirePeer(holder).sending;
      if (!isOver(known(parcels.get(id), id).shown.state))
        throw new FailureError(fail('precondition-failed', 'It is not over yet.', 'Cancel or decline it.').failure);
      // The rest is kept for a while: its sender may not know yet that it came.
      await parcels.change(id, { forgotten: true, seen: true, text: null });
      return { id };
    },
    trust: async ({ machine, always }) => {
      const peer = requirePeer(holder);
      await peer.sending.parcels.trust(valueOf(memberNamed(peer.membership, machine)), always);
      return { always: viewOf(peer).always };
    },
  };
}

const nothing: SendingView = { parcels: [], always: [] };

function viewOf({ membership, sending: { parcels } }: SendingDependencies): SendingView {
  const shown = parcels.list().filter(({ forgotten }) => !forgotten);
  return {
    parcels: shown.map(({ shown: parcel }): Parcel => ({
      ...parcel,
      machine: nodeRef(membership, nodeId(parcel.machine.id)),
      names: parcel.names.map(readableName),
      paths: parcel.paths.map(readableName),
    })),
    always: [...parcels.always].map((id) => nodeRef(membership, id)),
  };
}

function known(parcel: KeptParcel | null, id: number): KeptParcel {
  if (parcel !== null && !parcel.forgotten) return parcel;
  throw new FailureError(fail('not-found', `There is nothing with the number ${id}.`, 'See: skein inbox').failure);
}

/** Finds what is to be sent. Throws a FailureError that names what is missing. */
async function loadOf({ store, uploads }: SendingDependencies, content: Content): Promise<Load> {
  if (content.type === 'text') return content;
  const options = { looks: store.looks, foldersWhole: true, filesMax, byName: true };
  if (content.type === 'upload') {
    const cwd = uploads.folderOf(content.upload);
    const selection = valueOf(await selectFiles(await uploads.namesIn(content.upload), { ...options, cwd }));
    return { type: 'files', selection, spare: () => uploads.remove(content.upload) };
  }
  const { paths, name } = content;
  if (!isAbsolute(content.cwd)) throw new FailureError(fail('bad-input', `${content.cwd} is no whole path.`).failure);
  const selection = valueOf(await selectFiles(paths, { ...options, cwd: resolve(content.cwd) }));
  if (name === undefined) return { type: 'files', selection };
  const [only, second] = selection.entries;
  if (only?.type !== 'file' || second !== undefined)
    throw new FailureError(fail('bad-input', 'A name can be given to one file only.').failure);
  return { type: 'files', selection: { ...selection, entries: [{ ...only, path: name }] } };
}
