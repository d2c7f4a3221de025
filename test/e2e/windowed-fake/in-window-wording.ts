import { getEventIteratorSchemaDetails, ORPCError } from '@orpc/contract';
import { failureSchema } from '../../../shared/contract/common-schemas.ts';
import { contract } from '../../../shared/contract/contract.ts';
import { translated } from '../../../shared/language/i18n.ts';
import { mapMessages, mapValues } from '../../../shared/language/message.ts';
import { markTexts } from '../../../src-main/formats/texts.ts';
import type { FakeHandlers } from '../../renderer/fake/fake-transport.ts';

const rendered = (schema: unknown, value: unknown) => mapMessages(markTexts(schema as never, value), translated);

/** Renders the demo's English texts as a node does, and only in the fields that the contract declares as texts. */
export const inWindowWording = (handlers: FakeHandlers): FakeHandlers =>
  mapValues(handlers, (handler, path) => async (input, signal) => {
    const [area = '', name = ''] = path.split('.');
    const schema = Reflect.get(contract, area)[name]['~orpc'].outputSchema;
    const frameSchema = getEventIteratorSchemaDetails(schema)?.yields;
    try {
      const output = await handler(input, signal);
      if (frameSchema === undefined) return rendered(schema, output);
      return (async function* () {
        for await (const frame of output as AsyncIterable<unknown>) yield rendered(frameSchema, frame);
      })();
    } catch (error) {
      throw error instanceof ORPCError ? Object.assign(error, { data: rendered(failureSchema, error.data) }) : error;
    }
  });
