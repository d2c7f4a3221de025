import * as z from 'zod/mini';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../shared/domain/ids.ts';
import { parseJson } from '../../../shared/domain/json.ts';
import { phrase, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { sourceFileSchema } from '../../formats/job-inputs.ts';
import type { Clock } from '../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import { pause } from '../common/backoff.ts';
import { referenceSource, UnreadableInputError } from '../files/inputs/source-files.ts';
import { listBytesMax } from '../files/manifests/shared-input-lists.ts';

const pollMs = 2_000;

interface Options {
  readonly store: ContentStore;
  readonly clock: Clock;
  readonly hold: BlobPin;
  readonly signal: AbortSignal;
  /** Called with the reason while a disk is missing, and otherwise with an empty string. */
  readonly waits: (reason: Text) => Promise<void>;
}

/**
 * Keeps the files of a transfer that has no copy available, also after a restart or when their disk was plugged in again.
 * Runs until `signal` aborts. Throws a FailureError if a file was changed or deleted.
 */
export async function serveInPlace(list: ContentHash, { store, clock, waits, ...options }: Options): Promise<void> {
  options.hold.keep([list]);
  const text = Buffer.from(unwrapResult(await store.read(list, listBytesMax))).toString();
  const sources = z.array(sourceFileSchema).parse(parseJson(text));
  do {
    try {
      for (const source of sources) {
        if (options.signal.aborted) return;
        await referenceSource(source, store, options);
      }
      await waits('');
    } catch (error) {
      if (options.signal.aborted) return;
      if (!(error instanceof UnreadableInputError && error.isTemporary)) throw error;
      await waits(phrase`${error.failure.message}. ${msg('files.reconnectDisk')}`);
    }
    // A millisecond per file keeps the checks of a long list from taking much of the time.
  } while (await pause(clock, pollMs + sources.length, options.signal));
}
