import type { IncomingMessage, ServerResponse } from 'node:http';
import { english } from '../../../shared/language/message.ts';
import type { UploadHandler } from '../../api/service-interfaces.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import { failureStatus } from './failure-status.ts';
import { sendFailure, sendJson } from './web-guard.ts';

/** Receives one part of a file uploaded by a page, as fast as the disk can write it. */
export async function receiveUpload(
  take: UploadHandler | undefined,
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
    // Close the connection rather than wait for the rest of the body.
    response.setHeader('connection', 'close');
    sendFailure(response, failureStatus[code], code, english(message), english(hint));
  }
}
