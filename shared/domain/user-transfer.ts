import type { Text } from '../language/message.ts';
import { readableName } from './file-name-encoding.ts';
import { escapeControls } from './escape-controls.ts';
import { msg } from '../language/msg.ts';

/**
 * The states of a transfer of files or text between users. `reading`: the files are being read. `away`: the other
 * machine is unreachable. `asked`: the recipient has not decided yet. `coming`: the recipient has accepted. The other
 * states are final.
 */
export const userTransferStates = [
  'reading',
  'away',
  'asked',
  'coming',
  'done',
  'declined',
  'cancelled',
  'failed',
] as const;
export type UserTransferState = (typeof userTransferStates)[number];

export const isTransferFinished = (state: UserTransferState): boolean =>
  state === 'done' || state === 'declined' || state === 'cancelled' || state === 'failed';

/** The longest text that is sent as a message; longer ones are sent as files. */
export const transferTextCharsMax = 64 * 1_024;

/**
 * Returns “photo.jpg”, “photo.jpg and 3 more” or “a text”. Bidirectional controls, which could make `gpj.exe` look like
 * a picture, are made visible.
 */
export function describeTransferContent({ text, names, nameCount }: TransferContent): Text {
  if (text !== null) return msg('transfer.text');
  const first = escapeControls(readableName(names[0] ?? ''));
  return nameCount <= 1 ? first : msg('transfer.firstAndMore', { first, count: nameCount - 1 });
}

interface TransferContent {
  readonly text: string | null;
  /** The first few files and folders that the sender selected. */
  readonly names: readonly string[];
  readonly nameCount: number;
}

/** Whether an incoming transfer awaits the user's decision or is an unread text. */
export const needsUserAttention = ({ incoming, state, text, seen }: TransferStatus): boolean =>
  incoming && (state === 'asked' || (text !== null && !seen));

interface TransferStatus {
  readonly incoming: boolean;
  readonly state: UserTransferState;
  readonly text: string | null;
  readonly seen: boolean;
}
