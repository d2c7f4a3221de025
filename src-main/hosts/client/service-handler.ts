import { serviceCallHeaders } from '../../../shared/contract/service-calls.ts';
import type { CallSlots } from '../call-slots.ts';
import type { Skein } from './skein.ts';

/** How this process handles service calls, whichever transport they arrive on. */
export interface ServiceHandlerConfig {
  readonly handler: Parameters<Skein['offer']>[1];
  readonly onError: (error: unknown) => void;
  readonly slots: CallSlots;
}

/** The responses sent when the handler is busy or has failed. */
export const errorResponses = {
  busy: { status: 503, headers: { [serviceCallHeaders.busy]: '1' }, text: 'busy\n' },
  failed: { status: 500, headers: {}, text: 'the service failed\n' },
} as const;

/** Whether an error only means that the caller disconnected, which is not a failure of the handler. */
export const isCallerDisconnect = (error: unknown): boolean =>
  error instanceof Error &&
  (error.name === 'AbortError' || ('code' in error && error.code === 'ERR_STREAM_PREMATURE_CLOSE'));
