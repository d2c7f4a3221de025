import { request as httpRequest } from 'node:http';
import {
  connectTimeoutMs,
  controlPath,
  NoAnswerError,
  notRunning,
  refusalIn,
  refusedStatus,
} from './control-socket-path.ts';

const responseBytesMax = 65_536;

/**
 * Sends one request to the node's process-control endpoints, such as `GET /control/status`, which are outside the API
 * contract.
 */
export async function controlRequest(
  home: string,
  method: 'GET' | 'POST',
  path: string,
): Promise<Readonly<Record<string, unknown>>> {
  const socketPath = await controlPath(home);
  return new Promise((resolve, reject) => {
    const request = httpRequest(
      { socketPath, method, path, timeout: connectTimeoutMs, headers: { host: 'localhost' } },
      (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('data', (part: string) => {
          text += part;
          if (text.length > responseBytesMax) request.destroy(new Error('the answer is too long'));
        });
        response.on('end', () => {
          if (response.statusCode === refusedStatus) return reject(refusalIn(text));
          try {
            resolve(JSON.parse(text) as Record<string, unknown>);
          } catch (error) {
            reject(notRunning(home, error));
          }
        });
      },
    );
    request.on('timeout', () => request.destroy(new NoAnswerError()));
    request.on('error', (error) => reject(notRunning(home, error)));
    request.end();
  });
}
