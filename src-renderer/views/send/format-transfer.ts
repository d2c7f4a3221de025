import type { UserTransfer } from '../../../shared/contract/sending.ts';
import { isTransferFinished, describeTransferContent } from '../../../shared/domain/user-transfer.ts';
import { formatBytes } from '../../format/bytes.ts';
import { formatBytesProgress } from '../../format/transfer-progress.ts';
import { t } from '../../../shared/language/words.ts';

/** Whether a transfer belongs in the banner: it is incoming, and is unfinished or has not been seen. */
export const isUnseenTransfer = ({ incoming, seen, state }: UserTransfer): boolean =>
  incoming && !(seen && isTransferFinished(state));

/** Describes what a transfer contains: “photo.jpg”, “photo.jpg and 3 more”, “a text”. */
export function formatTransferContent(parcel: UserTransfer): string {
  if (parcel.text !== null) return t`a text`;
  const first = describeTransferContent({ ...parcel, nameCount: 1 });
  return parcel.nameCount <= 1 ? first : t`${first} and ${parcel.nameCount - 1} more`;
}

/** Describes a transfer's state, from this user's side. */
export function formatTransferState(parcel: UserTransfer): string {
  const { incoming, machine, state, text, paths } = parcel;
  switch (state) {
    case 'reading':
      return t`Reading the files, ${formatBytes(parcel.bytes)}`;
    case 'away':
      return t`${machine.name} is away: it goes on when that machine is back`;
    case 'asked':
      return incoming ? t`Waits for you` : t`${machine.name} is asked`;
    case 'coming':
      return formatBytesProgress(parcel.arrived, parcel.bytes, parcel.bytesPerSecond);
    case 'done':
      if (!incoming) return text === null ? t`QueueDelivery` : t`It is there`;
      return paths[0] === undefined ? t`Came` : t`In ${folderOf(paths[0])}`;
    case 'declined':
      return t`Declined`;
    case 'cancelled':
      return t`Taken back`;
    case 'failed':
      return t`Not sent`;
  }
}

const folderOf = (path: string): string => path.replace(/[/\\][^/\\]*$/, '');
