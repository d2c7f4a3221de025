import type { IncomingMessage, ServerResponse } from 'node:http';
import type { TakeUpload } from '../../api/services.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import { failureStatus } from './failure-status.ts';
import { sendFailure, sendJson } from './web-guard.ts';

/** Takes a part of a file from a page, as fast as the disk does. */
export async function takeUpload(
  take: TakeUpload | undefined,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const query = new URL(request.url ?? '', 'http://localhost').searchParams;
  const part = {
    upload: query.get('upload') ?? '',
    path: query.get('path') ?? '',
    offset: Number(query.get('offset')),
    modifiedMs: Number(query.get('modifiedMs')),
  };
  try {
    await take?.(part, request);
    sendJson(response, 200, {});
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    const { code, message, hint } = error.failure;
    // The rest of it is not waited for.
    response.setHeader('connection', 'close');
    sendFailure(response, failureStatus[code], code, message, hint);
  }
}
