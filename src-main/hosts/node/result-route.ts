import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { resultPath } from '../../../shared/contract/results.ts';
import { english } from '../../../shared/language/message.ts';
import type { ResultDownload } from '../../api/service-interfaces.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import { failureStatus } from './failure-status.ts';
import { sendFailure } from './web-guard.ts';

/** Sends a result as a download. Other machines produced it, so it must never be rendered as a page of this origin. */
export async function sendResult(
  download: ResultDownload | undefined,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  try {
    const result = (await download?.((request.url ?? '').slice(resultPath.length))) ?? null;
    if (result === null) {
      sendFailure(response, 404, 'not-found', 'this download is too old, or none', 'Start it again on the page.');
      return;
    }
    const { name, bytes, type, chunks } = result;
    response.writeHead(200, {
      'content-type': type,
      ...(bytes === null ? {} : { 'content-length': bytes }),
      'content-disposition': `attachment; filename*=UTF-8''${encodeURIComponent(name).replace(/['()*]/g, escaped)}`,
      'content-security-policy': "default-src 'none'; sandbox",
      'cache-control': 'no-store',
    });
    await pipeline(chunks, response);
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    const { code, message, hint } = error.failure;
    sendFailure(response, failureStatus[code], code, english(message), english(hint));
  }
}

/** Percent-encodes a character that `encodeURIComponent` leaves alone but RFC 8187 does not allow. */
const escaped = (character: string): string => `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
