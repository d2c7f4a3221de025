import { callHeaders } from '../../../shared/contract/service-calls.ts';
import type { CallSlots } from '../call-slots.ts';
import type { Skein } from './skein.ts';

/** How calls are answered in this program, however they come. */
export interface Answering {
  readonly handler: Parameters<Skein['offer']>[1];
  readonly onError: (error: unknown) => void;
  readonly slots: CallSlots;
}

/** What a caller hears of a call that no handler has answered. */
export const refusals = {
  busy: { status: 503, headers: { [callHeaders.busy]: '1' }, text: 'busy\n' },
  failed: { status: 500, headers: {}, text: 'the service failed\n' },
} as const;

/** Whether this is what a handler, or its answer, meets when the caller has gone; that is no failure of either. */
export const isAboutLeaving = (error: unknown): boolean =>
  error instanceof Error &&
  (error.name === 'AbortError' || ('code' in error && error.code === 'ERR_STREAM_PREMATURE_CLOSE'));
