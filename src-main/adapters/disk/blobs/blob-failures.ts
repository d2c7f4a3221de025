/** The failures that are about one blob. */
import { type Result, fail } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { StoredBlob } from '../../../ports/content-store.ts';

export const absentBlob = (hash: ContentHash): Result<never> => fail('not-found', msg('disk.notStoredHere', { hash }));

export const unexpectedBlob = (what: Text, { bytes }: StoredBlob): Result<never> =>
  fail('corrupt', msg('disk.receivedBytesMismatch', { what, bytes: String(bytes) }), msg('disk.fetchElsewhere'));

export const damagedBlob = (hash: ContentHash): Result<never> =>
  fail('corrupt', msg('disk.storedFileCorrupt', { hash }), msg('disk.fetchAgain'));
