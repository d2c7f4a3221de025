import type { Result } from '../../shared/domain/failure.ts';
import type { LoggedRequest, Request } from '../core/state-machine/command.ts';
import { decode, encode } from '../wire/codec.ts';
import { loggedRequest, request } from '../wire/command-codecs.ts';

/** Job logs use the same encoding for entries and requests as the consensus log. */
export const encodeLogEntry = (value: LoggedRequest): Uint8Array => encode(loggedRequest, value);
export const decodeLogEntry = (bytes: Uint8Array): Result<LoggedRequest> => decode(loggedRequest, bytes);
export const encodeLogRequest = (value: Request): Uint8Array => encode(request, value);
export const decodeLogRequest = (bytes: Uint8Array): Result<Request> => decode(request, bytes);
