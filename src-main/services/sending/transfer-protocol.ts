import { fail, isFailure, type Failure } from '../../../shared/domain/failure.ts';
import { contentHash, type ContentHash } from '../../../shared/domain/ids.ts';
import { transferTextCharsMax, type UserTransferState } from '../../../shared/domain/user-transfer.ts';
import { isRecord, malformed } from '../common/stream-messages.ts';

/**
 * The protocol for one transfer. The sender opens a stream, and reopens it if it breaks. It sends one request; the
 * recipient replies with status messages until the transfer ends.
 */
export const sendingService = 'sending';
export const transferRequestBytesMax = 8 * transferTextCharsMax;
export const transferStatusBytesMax = 16 * 1_024;
/** Size limit of the file list; a folder with 100,000 files takes about half of it. */
export const sentFileListBytesMax = 32 * 1_024 * 1_024;
const noteCharsMax = 1_000;

/** `key` is the sender's unique key for the transfer. */
export type TransferRequest = { readonly key: string } & (
  | { readonly type: 'text'; readonly text: string }
  /** `list` is the hash of the blob that lists the files, which is fetched like the files themselves. */
  | { readonly type: 'files'; readonly list: ContentHash }
  | { readonly type: 'withdrawn' }
);

export interface TransferStatus {
  readonly state: Exclude<UserTransferState, 'reading' | 'away'>;
  readonly arrived: number;
  readonly note: string;
  /** Why the request was refused before the user was asked. */
  readonly failure?: Failure;
}

/** Throws `malformed` for an invalid request. */
export function parseTransferRequest(message: unknown): TransferRequest {
  const { key, type, text, list } = isRecord(message) ? message : {};
  if (typeof key !== 'string' || !/^[0-9a-f-]{36}$/.test(key)) throw malformed('an offer without a name');
  if (type === 'withdrawn') return { key, type };
  if (type === 'text' && typeof text === 'string' && text.length <= transferTextCharsMax) return { key, type, text };
  const isList = typeof list === 'string' && /^[0-9a-f]{64}$/.test(list);
  if (type !== 'files' || !isList) throw malformed('an offer of something unknown');
  return { key, type, list: contentHash(list) };
}

/** Throws `malformed` for an invalid status message. */
export function parseTransferStatus(message: unknown): TransferStatus {
  const { state, arrived, note, failure } = isRecord(message) ? message : {};
  const known = wireStates.find((one) => one === state);
  if (known === undefined || !isCount(arrived) || typeof note !== 'string')
    throw malformed('nothing about what was sent');
  const status = { state: known, arrived, note: note.slice(0, noteCharsMax) };
  return isFailure(failure) ? { ...status, failure } : status;
}

const wireStates = ['asked', 'coming', 'done', 'declined', 'cancelled', 'failed'] as const;

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

export const transfersUnsupportedFailure = (name: string): Failure =>
  fail(
    'unsupported-version',
    `${name} runs a version of Skein that takes nothing sent.`,
    'Update Skein there, then send it again.',
  ).failure;
