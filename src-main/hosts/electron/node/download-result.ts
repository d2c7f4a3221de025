import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { resultPath } from '../../../../shared/contract/results.ts';
import { FailureError, failureError } from '../../../../shared/domain/failure.ts';
import { t } from '../../../../shared/language/i18n.ts';
import { controlPath } from '../../cli/connection/control-socket-path.ts';

export async function* downloadResult(home: string, ticket: string): AsyncGenerator<Uint8Array> {
  const request = get({ socketPath: await controlPath(home), path: `${resultPath}${ticket}` });
  // An error after the headers also ends the response.
  request.on('error', () => undefined);
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    // Skein 0.4 lacks the route. An expired ticket has the same status and code.
    if (response.statusCode === 404 && (await text(response)).includes('there is no GET'))
      throw failureError('unsupported-version', t('desktop.savingNeedsUpdate'));
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
    yield* response;
  } catch (cause) {
    if (cause instanceof FailureError) throw cause;
    throw failureError('peer-unreachable', t('desktop.resultUnavailable'), undefined, cause);
  } finally {
    request.destroy();
  }
}
