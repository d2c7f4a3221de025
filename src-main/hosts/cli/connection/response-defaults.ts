import type { ClientContext, ClientLink } from '@orpc/client';
import type { AnyContractProcedure } from '@orpc/contract';
import { withStatuses } from '../../../../shared/contract/older-nodes.ts';
import { createOutputParser } from '../../../../shared/contract/output-parser.ts';
import { contract } from '../../../../shared/contract/contract.ts';

/** Wraps a link so that fields missing from an older node's responses get the defaults that current commands expect. */
export function withResponseDefaults(link: ClientLink<ClientContext>): ClientLink<ClientContext> {
  return {
    async call(path, input, options) {
      const shape = createOutputParser(procedureAt(path));
      const response = await withStatuses(link).call(path, input, options);
      return isFrames(response) ? mapFrames(response, shape) : shape(response);
    },
  };
}

function procedureAt([area = '', name = '']: readonly string[]): AnyContractProcedure {
  const found: unknown = Reflect.get(Reflect.get(contract, area) as object, name);
  return found as AnyContractProcedure;
}

const isFrames = (response: unknown): response is AsyncIterable<unknown> =>
  typeof response === 'object' && response !== null && Symbol.asyncIterator in response;

async function* mapFrames(frames: AsyncIterable<unknown>, shape: (frame: unknown) => unknown): AsyncGenerator<unknown> {
  for await (const frame of frames) yield shape(frame);
}
