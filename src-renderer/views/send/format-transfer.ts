import type { Peer } from '../../../shared/contract/peers.ts';
import type { UserTransfer } from '../../../shared/contract/sending.ts';
import { isTransferFinished, describeTransferContent } from '../../../shared/domain/user-transfer.ts';
import { formatBytes } from '../../format/bytes.ts';
import { formatBytesProgress } from '../../format/transfer-progress.ts';
import { t, translated } from '../../../shared/language/i18n.ts';

/** Whether a transfer belongs in the banner: it is incoming, and is unfinished or has not been seen. */
const isUnseenTransfer = ({ incoming, seen, state }: UserTransfer): boolean =>
  incoming && !(seen && isTransferFinished(state));

const bannerTransfersMax = 3;

/**
 * The transfers that the banner shows, and how many it has no room for. Those that wait for an answer come first, the
 * oldest on top. Of the others, the newest are shown.
 */
export function bannerTransfers(parcels: readonly UserTransfer[]): { shown: readonly UserTransfer[]; more: number } {
  const unseen = parcels.filter(isUnseenTransfer);
  const shown = [
    ...unseen.filter(({ state }) => state === 'asked').toReversed(),
    ...unseen.filter(({ state }) => state !== 'asked'),
  ].slice(0, bannerTransfersMax);
  return { shown, more: unseen.length - shown.length };
}

const recentTransfersMax = 50;

/** The transfers that the Send page lists: recent ones, and all that are unseen, except those in the banner. */
export function listedTransfers(parcels: readonly UserTransfer[]): readonly UserTransfer[] {
  const { shown } = bannerTransfers(parcels);
  return parcels
    .filter((parcel) => !shown.includes(parcel))
    .filter((parcel, at) => at < recentTransfersMax || isUnseenTransfer(parcel));
}

/** Describes what a transfer contains: “photo.jpg”, “photo.jpg and 3 more”, “a text”. */
export function formatTransferContent(parcel: UserTransfer): string {
  if (parcel.text !== null) return t('send.aText');
  const first = translated(describeTransferContent({ ...parcel, nameCount: 1 }));
  return parcel.nameCount <= 1 ? first : t('common.listWithMore', { shown: first, count: parcel.nameCount - 1 });
}

/** Names all that a request offers, as far as the node lists it. Empty if `formatTransferContent` says as much. */
export function formatOfferedNames(parcel: UserTransfer): string {
  const { incoming, state, names, nameCount } = parcel;
  if (!incoming || state !== 'asked' || nameCount <= 1) return '';
  const shown = names.map((name) => formatTransferContent({ ...parcel, names: [name], nameCount: 1 })).join(', ');
  return nameCount === names.length ? shown : t('common.listWithMore', { shown, count: nameCount - names.length });
}

/** What follows the sender's name in the banner. A request that lists its names below only counts its files. */
export function formatArrival(parcel: UserTransfer): string {
  const { state, text, fileCount, bytes } = parcel;
  const isCounted = formatOfferedNames(parcel) !== '' && fileCount > 0;
  const content = isCounted ? t('common.fileCount', { count: fileCount }) : formatTransferContent(parcel);
  const size = text === null ? `, ${formatBytes(bytes)}` : '';
  if (state === 'asked') return t('send.wantsToSend', { content }) + size;
  return (state === 'done' ? t('send.sent', { content }) : t('send.sends', { content })) + size;
}

/** Describes a transfer's state, from this user's side. */
export function formatTransferState(parcel: UserTransfer, peers: readonly Pick<Peer, 'id' | 'state'>[]): string {
  const { incoming, machine, state, text, paths } = parcel;
  switch (state) {
    case 'reading':
      return t('send.readingFiles', { size: formatBytes(parcel.bytes) });
    case 'away':
      return t('send.peerAway', { name: machine.name });
    case 'asked':
      return incoming ? t('send.waitsForYou') : t('send.awaitingAcceptance', { name: machine.name });
    case 'coming':
      return peers.some((peer) => peer.id === machine.id && peer.state !== 'online')
        ? t('send.senderAway', { name: machine.name, progress: formatBytesProgress(parcel.arrived, parcel.bytes, 0) })
        : formatBytesProgress(parcel.arrived, parcel.bytes, parcel.bytesPerSecond);
    case 'done':
      if (!incoming) return text === null ? t('send.taken') : t('send.itIsThere');
      return paths[0] === undefined ? t('send.came') : t('send.savedIn', { folder: folderOf(paths[0]) });
    case 'declined':
      return t('send.declined');
    case 'cancelled':
      return t('send.takenBack');
    case 'failed':
      return t('send.notSent');
  }
}

const folderOf = (path: string): string => path.replace(/[/\\][^/\\]*$/, '');
