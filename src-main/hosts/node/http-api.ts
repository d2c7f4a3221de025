import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { OpenAPIGenerator, toOpenAPISchema } from '@orpc/openapi';
import { OpenAPIHandler } from '@orpc/openapi/node';
import { ORPCError } from '@orpc/server';
import { BodyLimitPlugin, RPCHandler } from '@orpc/server/node';
import { ZodToJsonSchemaConverter } from '@orpc/zod/zod4';
import * as z from 'zod/mini';
import type { Caller } from '../../api/caller.ts';
import type { ApiContext, SkeinRouter } from '../../api/router.ts';
import { failureSchema } from '../../../shared/contract/common-schemas.ts';
import { contract } from '../../../shared/contract/contract.ts';
import { contractVersion } from '../../../shared/contract/version.ts';
import { isFailure } from '../../../shared/domain/failure.ts';
import descriptions from './api-descriptions.json' with { type: 'json' };
import { failureStatus } from './failure-status.ts';
import { requestBytesMax } from './rpc-socket.ts';

/** The paths of the plain HTTP API. */
export const httpPaths = { rpc: '/api/rpc', rest: '/api/v1', openApi: '/api/openapi.json' } as const;

/**
 * The API over plain HTTP for scripts, both in oRPC's format and as ordinary JSON. The caller must authenticate
 * requests first.
 */
export interface HttpApi {
  /** Handles the request and returns true, or returns false if the path names no procedure. */
  handle(request: IncomingMessage, response: ServerResponse, caller: Caller): Promise<boolean>;
  /** The OpenAPI document of `/api/v1`. */
  document(): Promise<string>;
}

export function createHttpApi(router: SkeinRouter): HttpApi {
  const limits = (): BodyLimitPlugin<ApiContext> => new BodyLimitPlugin({ maxBodySize: requestBytesMax });
  const rpc = new RPCHandler<ApiContext>(router, { plugins: [limits()], interceptors: [withFailureStatus] });
  const rest = new OpenAPIHandler<ApiContext>(router, {
    plugins: [limits()],
    interceptors: [withFailureStatus],
    clientInterceptors: [({ next }) => next().then(throwEarlyFailure)],
  });
  let documentText: string | null = null;
  return {
    async handle(request, response, caller) {
      const warn = (text: string): void => void response.appendHeader('skein-warning', toHeaderValue(text));
      const context: ApiContext = { caller, warn };
      const path = request.url ?? '';
      const result = path.startsWith(`${httpPaths.rest}/`)
        ? await rest.handle(request, response, { prefix: httpPaths.rest, context })
        : await rpc.handle(request, response, { prefix: httpPaths.rpc, context });
      return result.matched;
    },
    async document() {
      documentText ??= JSON.stringify(await describeApi());
      return documentText;
    },
  };
}

const toHeaderValue = (text: string): string => text.replaceAll(/[“”]/g, '"').replaceAll(/[^ -~]/g, '?');

/** Gives each failure its own HTTP status. The contract has one error for all failures, which oRPC would send as 500. */
async function withFailureStatus<Result>(call: {
  readonly request: { readonly url: URL };
  next(): Promise<Result>;
}): Promise<Result> {
  try {
    return await call.next();
  } catch (error) {
    if (!(error instanceof ORPCError) || error.code !== 'FAILURE' || !isFailure(error.data)) throw error;
    const { defined, message, data } = error;
    // A lock that someone else holds is a refusal, not a fault of the swarm.
    const isLocked = data.code === 'timed-out' && call.request.url.pathname.includes('/locks/');
    throw new ORPCError('FAILURE', { defined, message, data, status: isLocked ? 423 : failureStatus[data.code] });
  }
}

const errorBodySchema = z.object({
  defined: z.boolean(),
  code: z.string(),
  status: z.number(),
  message: z.string(),
  data: z.optional(failureSchema),
});

async function describeApi(): Promise<object> {
  const converter = new ZodToJsonSchemaConverter();
  const generator = new OpenAPIGenerator({ schemaConverters: [converter] });
  const [, errorBody] = converter.convert(errorBodySchema, { strategy: 'output' });
  const document = await generator.generate(contract, {
    info: { title: 'Skein', version: String(contractVersion) },
    servers: [{ url: httpPaths.rest }],
    security: [{ bearer: [] }],
    components: {
      securitySchemes: { bearer: { type: 'http', scheme: 'bearer' } },
      responses: {
        Failure: {
          description: 'A refusal (4xx), or something that the node or the swarm could not do (5xx).',
          content: { 'application/json': { schema: toOpenAPISchema(errorBody) } },
        },
      },
    },
  });
  for (const path of Object.values(document.paths ?? {})) {
    const operation = path?.post;
    if (operation?.responses === undefined) continue;
    operation.responses['default'] = { $ref: '#/components/responses/Failure' };
    delete operation.responses['500'];
    Object.assign(operation, documentationOf(operation.operationId ?? ''));
  }
  return document;
}

/** `npm run reference` copies the descriptions from the contract's comments. The first sentence is the summary. */
function documentationOf(operationId: string): object {
  const text = (descriptions as Record<string, string>)[operationId] ?? '';
  const [summary, ...rest] = text.split(/(?<=\.) /);
  return { tags: operationId.split('.', 1), summary, ...(rest.length > 0 && { description: rest.join(' ') }) };
}

/** How long a subscription's HTTP status is held back while waiting for its first frame or a failure. */
const refusalWithinMs = 250;

/**
 * Throws if a subscription fails before its first frame; the failure would otherwise arrive as an event after status
 * 200. Any other output is returned intact.
 */
async function throwEarlyFailure(output: unknown): Promise<unknown> {
  if (typeof output !== 'object' || output === null || !(Symbol.asyncIterator in output)) return output;
  const frames = (output as AsyncIterable<unknown>)[Symbol.asyncIterator]();
  const peeked = [frames.next()];
  await Promise.race([...peeked, sleep(refusalWithinMs, undefined, { ref: false })]);
  const resumed: AsyncIterableIterator<unknown> = {
    next: () => peeked.pop() ?? frames.next(),
    return: async () => (await frames.return?.()) ?? { done: true, value: undefined },
    [Symbol.asyncIterator]: () => resumed,
  };
  return resumed;
}
