import { implement, ORPCError, type Router } from '@orpc/server';
import * as z from 'zod/mini';
import englishIssues from 'zod/v4/locales/en.js';
import { contract, type SkeinContract } from '../../shared/contract/contract.ts';
import { ok, unwrapResult } from '../../shared/domain/failure.ts';
import { english, render, type Wording } from '../../shared/language/message.ts';
import type { Caller } from './caller.ts';
import { wordingFor } from './caller-wording.ts';
import { createProcedureTable } from './procedure-table.ts';
import { failureToRpcError, toRpcError, type DefectLog } from './rpc-errors.ts';
import { validationMessage } from './validation-messages.ts';
import { forwardSubscription } from './forward-subscription.ts';
import type { SkeinServices } from './service-interfaces.ts';

// Without a locale, the schema library reports only “Invalid input”.
z.config({ ...englishIssues(), customError: (issue) => english(validationMessage(issue)) });

/** Passed by a host with each call. */
export interface ApiContext {
  readonly caller: Caller;
  /** The call's `windowHeader`. */
  readonly window?: string | undefined;
  readonly warn?: (warning: string) => void;
}

const neverAborted = new AbortController().signal;

/**
 * Builds the contract's router over the given services. It validates inputs and outputs, translates failures, limits
 * each caller's open calls, and ends a subscription when its caller disconnects. It is independent of the host that
 * serves it.
 */
export function createRouter(services: SkeinServices, log: DefectLog) {
  const table = createProcedureTable(services);
  const api = implement(contract)
    .$context<ApiContext>()
    .use(async ({ context, path, signal, next }, input) => {
      const procedure = table.get(path.join('.'));
      // The window must go on showing the jobs, so that they can be cancelled there.
      const waits = context.window === undefined && procedure?.waits?.(input) === true;
      const begun = context.caller.begin(waits ? 'waiting' : 'short');
      if (!begun.ok) throw failureToRpcError(begun.failure);
      const release = begun.value;
      const wording = await wordingFor(context.window);
      const toError = (error: unknown): Error => {
        const converted = toRpcError(error, path.join('.'), signal ?? neverAborted, log);
        return converted instanceof ORPCError
          ? Object.assign(converted, { data: render<unknown>(converted.data, wording) })
          : converted;
      };
      try {
        const warnings = unwrapResult(procedure?.checkFields?.(input) ?? ok([]));
        for (const warning of warnings) context.warn?.(warning);
        const result = await next({ context: { wording } });
        if (!isAsyncIterable(result.output)) {
          release();
          return result;
        }
        const frames = result.output;
        return {
          ...result,
          output: releaseWhenDone(forwardSubscription(frames, signal ?? neverAborted, toError), release),
        };
      } catch (error) {
        release();
        throw toError(error);
      }
    });

  const handlers: Record<string, Record<string, unknown>> = {};
  for (const [path, { call }] of table) {
    const [area = '', name = ''] = path.split('.');
    const procedure = (api as unknown as Readonly<Record<string, Readonly<Record<string, Implementer>>>>)[area]?.[name];
    (handlers[area] ??= {})[name] = procedure?.handler(
      async ({ input, context: { wording }, signal = neverAborted }) => {
        const answer = call(input, { signal });
        // The RPC layer needs an iterator, while services may return any async iterable.
        return isAsyncIterable(answer)
          ? forwardSubscription(answer, signal, asError, (frame) => render(frame, wording))
          : render(await answer, wording);
      },
    );
  }
  return api.router(handlers as unknown as Router<SkeinContract, ApiContext>);
}

/** The part of a procedure builder that is independent of its input and output types. */
interface Implementer {
  handler(
    answer: (call: {
      readonly input: unknown;
      readonly context: { readonly wording: Wording };
      readonly signal?: AbortSignal;
    }) => unknown,
  ): unknown;
}

const asError = (error: unknown): Error => (error instanceof Error ? error : new Error(String(error)));

export type SkeinRouter = ReturnType<typeof createRouter>;

function isAsyncIterable(output: unknown): output is AsyncIterable<unknown> {
  return typeof output === 'object' && output !== null && Symbol.asyncIterator in output;
}

async function* releaseWhenDone<Frame>(
  source: AsyncGenerator<Frame, void, void>,
  release: () => void,
): AsyncGenerator<Frame, void, void> {
  try {
    yield* source;
  } finally {
    release();
  }
}
