import { mapEventIterator, ORPCError, type ClientContext, type ClientLink } from '@orpc/client';
import { failureError } from '../../shared/domain/failure.ts';
import { t } from '../../shared/language/i18n.ts';

const isStream = (value: unknown): value is AsyncIterator<unknown> =>
  typeof value === 'object' && value !== null && Symbol.asyncIterator in value;

/** An error that the node did not send, and the caller did not cause, is the link's own account of a closed connection. */
export const explainingLoss = (link: ClientLink<ClientContext>): ClientLink<ClientContext> => ({
  async call(path, input, options) {
    const explain = async (cause: unknown): Promise<unknown> =>
      cause instanceof ORPCError || options.signal?.aborted === true
        ? cause
        : failureError('not-running', t('app.connectionLost'), undefined, cause);
    try {
      const response = await link.call(path, input, options);
      return isStream(response)
        ? mapEventIterator(response, { value: async (value) => value, error: explain })
        : response;
    } catch (cause) {
      throw await explain(cause);
    }
  },
});
